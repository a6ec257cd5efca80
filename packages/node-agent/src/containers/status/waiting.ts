/** What a host waits for, beyond what the reducer knows. */
import type { Waiting } from '@hedgerow/core/internal/cluster';
import { type WaitingArguments, waiting } from '@hedgerow/core/internal/diagnostics';
import type { Parts } from '../../member/runtime/parts.ts';
import { rangePools } from '../../member/runtime/poolKinds.ts';
import { removalAdvice } from '../../member/status/recovery.ts';
import { effectiveHeldAddresses } from '../../member/status/unavailable.ts';
import type { Host } from '../host.ts';
import { withBridgeName } from './hostRanges.ts';

/** The problems of the run directory, and the addresses that are live without a claim. */
export function waitingOfHost(host: Host): readonly Waiting[] {
  return [...host.runDirectory.problems(), ...waitingForHeldAddresses(host)];
}

/** Reports the pools for containers that a member without a run directory does not serve. */
export function waitingForRunDirectory(parts: Pick<Parts, 'env'>): readonly Waiting[] {
  return rangePools(parts).map(({ name }) => waiting('run-directory', 'absent', { pool: name }));
}

function waitingForHeldAddresses({ env, findings, pools }: Host): readonly Waiting[] {
  const all = effectiveHeldAddresses(env, findings.held);
  return pools.flatMap(({ name: pool }) => {
    const addresses = all
      .filter((each) => each.pool === pool)
      .map(({ text, where }) => ({ address: text, where }));
    return addresses.length === 0 ? [] : [waiting('held', 'no-claim', { pool, addresses })];
  });
}

/** Adds what the reducer does not know to an entry: the command that removes a host, or the name of a bridge. */
export function withLocalFacts(parts: Host, entry: Waiting): Waiting {
  const { code, cause } = entry;
  if (!parts.audience.readsHostFacts || parts.pools.length === 0) return entry;
  if (code === 'start' && cause === 'confirmation') {
    const { members } = entry.args as WaitingArguments['start']['confirmation'];
    if (members.length === 0) return entry;
    return waiting(code, cause, { members, removal: removalAdvice(parts, members) });
  }
  if (code !== 'space') return entry;
  if (cause === 'range-full') return withBridgeName(parts, entry);
  if (cause === 'hold-down' || cause === 'pinned' || cause === 'range-pinned') {
    if (parts.env.replica.admissions.mayOrder(parts.shell.state.member)) return entry;
    const args = entry.args as WaitingArguments['space'][typeof cause];
    return waiting(code, cause, { ...args, needsKey: true });
  }
  if (cause !== 'owners-unreachable') return entry;
  const args = entry.args as WaitingArguments['space']['owners-unreachable'];
  return waiting(code, cause, { ...args, removal: removalAdvice(parts, args.members) });
}
