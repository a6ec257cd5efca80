/** L9: every node learns which sticky name each address is bound to, and whether its container runs. */
import { bindingsOf, isClusterSticky } from '../../cluster/names/index.ts';
import { blockKey } from '../../cluster/state/index.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { knownPool } from './poolRules.ts';

/**
 * Compares the nodes' tables of sticky names with each other and with the running containers, at the end of the run.
 */
export function stickyNameChecker(): Checker {
  return {
    invariant: 'L9',
    says: 'all nodes know the addresses of sticky names, and which of them are in use',
    settled({ nodes }) {
      const healthyNodes = nodes.filter(isHealthy);
      const [first] = healthyNodes;
      const other = healthyNodes.find(
        (node) => first !== undefined && tableFingerprint(node) !== tableFingerprint(first),
      );
      if (other !== undefined) return `${first?.name} and ${other.name} know different names`;
      return healthyNodes.map(checkNamesInUse).find((problem) => problem !== undefined);
    },
  };
}

function isHealthy({ state, run, cluster, member, isLeaving }: Machine): boolean {
  if (state?.names === undefined || run.seenNames === undefined) return false;
  return state.booted && !state.quarantined && !isLeaving && !cluster.liars.has(member);
}

function tableFingerprint({ state }: Machine): string {
  const rows = (state ? bindingsOf(state) : []).map(
    ({ prefix, version, key, releasedAtMs }) => `${prefix} ${version} ${key} ${releasedAtMs}`,
  );
  return rows.sort().join();
}

/**
 * Checks that this node's table of sticky names marks as used exactly the addresses of its named containers. A node
 * that has borrowed a VM's address does not own it until the holder grants it, which a dead holder never does.
 */
function checkNamesInUse(node: Machine): string | undefined {
  const { state, replica, containers, cluster, name, member } = node;
  if (state === undefined) return undefined;
  const { space } = cluster;
  const liveStickyAddresses = containers.running
    .flatMap((each) => (each.name === undefined ? [] : each.addresses))
    .filter((address) => isClusterSticky(knownPool(node, address)))
    .map((address) => space.prefixOf(address >> 8));
  const boundAddresses = bindingsOf(state)
    .filter(({ releasedAtMs, isHeldDown }) => releasedAtMs === undefined && !isHeldDown)
    .filter(
      ({ pool, prefix }) =>
        replica?.view.lookup(pool, prefix)?.owner === member ||
        state.blocks.get(blockKey(pool, prefix))?.phase === 'borrowed',
    )
    .map(({ prefix }) => prefix);
  if (liveStickyAddresses.sort().join() === boundAddresses.sort().join()) return undefined;
  return `named containers on ${name} have [${liveStickyAddresses}], but its table has [${boundAddresses}] in use`;
}
