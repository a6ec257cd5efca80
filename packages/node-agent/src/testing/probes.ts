/** Hold-down probes that get an answer. Random faults seldom keep a forgotten node running until its hold-down ends. */
import {
  type Action,
  action,
  type Checker,
  type Machine,
  type Random,
} from '@hedgerow/core/testing';

/** The hold-down of such runs, in milliseconds. It ends before the faults do. */
export const probedHoldDownMs: number = 90_000;

/** One node starts containers, is cut off from the other agents, and is forgotten. Its index is odd, and the commands run on nodes 0 and 2. */
export function forgetRunningNode(random: Random, nodes: number): readonly Action[] {
  const node = 1 + 2 * random.below(Math.floor(nodes / 2));
  const atMs = 15_000 + random.below(45_000);
  return [
    action(atMs - 6_000, 'add', { node, count: 3 }),
    action(atMs, 'partition', { apart: [node], lastsMs: 300_000 + random.below(200_000) }),
    // Other faults often make one attempt fail.
    ...[0, 2, 0, 2].map((heir, at) =>
      action(atMs + (at + 1) * 35_000, 'wrongForget', { node: heir, other: node }),
    ),
  ];
}

/** S1: a block that has answered every probe of its heir stays in hold-down. */
export function answeredStaysHeld(): Checker {
  /** By member and block. False after one silent probe, because the release that it allows may be written later. */
  const hasAlwaysAnswered = new Map<string, boolean>();
  return {
    invariant: 'S1',
    says: 'no heir releases a block whose addresses answer its probes',
    stepped(node, input) {
      if (input.type !== 'probed') return undefined;
      const { space } = node.cluster;
      const live = input.answered.map((text) => keyOf(node, space.numberOf(input.pool, text) >> 8));
      for (const key of keysOf(node, input.pool, input.prefix))
        hasAlwaysAnswered.set(key, live.includes(key) && hasAlwaysAnswered.get(key) !== false);
      return undefined;
    },
    register(node, before, after) {
      const held = (before?.holdings ?? [])
        .filter(({ use }) => use === 'resting')
        .flatMap(({ pool, prefix }) => keysOf(node, pool, prefix))
        .filter((key) => hasAlwaysAnswered.get(key));
      if (held.length === 0) return undefined;
      const released = after.holdings.find(
        ({ use, pool, prefix }) =>
          use === 'reserve' && keysOf(node, pool, prefix).some((key) => held.includes(key)),
      );
      return released && `${node.name} releases ${released.prefix}, which answered its probes`;
    },
  };
}

function keyOf({ member }: Machine, block: number): string {
  return `${member} ${block}`;
}

function keysOf(node: Machine, pool: string, prefix: string): readonly string[] {
  const { from, to } = node.cluster.space.range(pool, prefix);
  return Array.from({ length: to - from }, (_, at) => keyOf(node, from + at));
}
