/** The last phase of a run with `fillsPools`: containers use up the pools, half of them stop, and as many start on other nodes. Then all stop, and nodes request single addresses. */

import { bitsOf, formatPrefix, prefixOf } from '../../address/index.ts';
import { Random } from '../chance/index.ts';
import type { Machine, World } from '../contract/index.ts';
import { waitForAddress } from '../events/index.ts';

/** Longer than a container's wait, and than a cooldown. Milliseconds. */
const waitMs = 5_500;
const cooldownMs = 31_000;
/** Enough for pools of a few hundred addresses. */
const maxWaves = 60;

/** Plays that phase. The checkers judge each wait. */
export function fillPools(cluster: World, maxSteps: number): void {
  const random = new Random(cluster.seed, 21);
  const pass = (ms: number): boolean => cluster.runUntil(cluster.nowMs + ms, maxSteps);
  const nodes = cluster.nodes.filter(({ isUp }) => isUp);
  const running = (): number =>
    nodes.reduce((sum, { containers }) => sum + containers.running.length, 0);
  const fill = (): void => {
    for (let waves = 0, before = -1; waves < maxWaves && running() > before; waves += 1) {
      before = running();
      for (let count = 1 + random.below(12); count > 0; count -= 1)
        nodes[random.below(nodes.length)]?.containers.add();
      if (!pass(waitMs)) return;
    }
  };
  fill();
  for (let count = running() / 2; count > 0; count -= 1)
    nodes[random.below(nodes.length)]?.containers.del(random.below(1024));
  if (!pass(cooldownMs)) return;
  fill();
  for (const { containers } of nodes) while (containers.del(0) !== undefined);
  for (let count = 0; count < 8 && pass(count === 0 ? cooldownMs : waitMs); count += 1)
    request(nodes, random);
  pass(waitMs);
}

/** One node requests the first address of a holding of another. */
function request(nodes: readonly Machine[], random: Random): void {
  const [node, owner] = [nodes[random.below(nodes.length)], nodes[random.below(nodes.length)]];
  const { holdings = [] } = owner?.disk.register.estate ?? {};
  const holding = holdings[random.below(Math.max(1, holdings.length))];
  if (node === undefined || holding === undefined) return;
  const { family, value } = prefixOf(holding.prefix);
  waitForAddress(node, holding.pool, formatPrefix({ family, value, length: bitsOf(family) }));
}
