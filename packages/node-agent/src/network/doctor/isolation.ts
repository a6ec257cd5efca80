/** Checks that the pools with `isolated=true` are as separate as their user expects. */
import type { Facts } from '../../cli/doctor/facts.ts';
import { type Finding, okFinding } from '../../cli/doctor/findings.ts';
import { networkFault } from './messages.ts';

/** Reports each network that joins an isolated pool with an open one. */
export function checkIsolation(facts: Facts): readonly Finding[] {
  const { pools, kernel, cni, runtimes = [] } = facts;
  const isolated = pools.filter((pool) => pool.isolated).map(({ name }) => name);
  if (isolated.length === 0) return [];
  const networks = [
    ...runtimes.flatMap((runtime) => runtime.networks ?? []),
    ...cni.networks.map(({ file, pools: names }) => ({ label: file, pools: names })),
  ];
  const faults = networks.flatMap(({ label: network, pools: names }) => {
    const isolatedPool = names.find((name) => isolated.includes(name));
    const unisolatedPool = pools.find(
      ({ name }) => names.includes(name) && !isolated.includes(name),
    )?.name;
    return isolatedPool && unisolatedPool
      ? networkFault('isolation', 'open-pool', {
          network,
          closed: isolatedPool,
          open: unisolatedPool,
        })
      : [];
  });
  // `checkKernel` and the agent's warnings report missing rules.
  const hasRules = kernel?.every(
    ({ part }) => part !== 'rules between pools' && part !== 'packet filter',
  );
  if (faults.length > 0 || !hasRules) return faults;
  return isolated.map((name) => okFinding(`this host separates pool ${name} from the other pools`));
}
