/** Connects the durable addresses to the member's database, reducer and journal. */
import { hasSelfDeparted } from '@hedgerow/core/internal/cluster';
import type { Parts } from '../../member/runtime/parts.ts';
import { runLocation } from '../locations.ts';
import { DurableAddresses } from '../rundir/durable.ts';
import { nodeFiles } from '../rundir/nodeFiles.ts';
import type { WatchedHost } from '../watchers.ts';

/** Creates this node's durable addresses. They have claims only once `currentHost` returns a host. */
export function openDurableAddresses(
  { state, shell, env, journal, log }: Parts,
  currentHost: () => WatchedHost | undefined,
  wake: () => void,
): DurableAddresses {
  return new DurableAddresses({
    get runDir() {
      const host = currentHost();
      return host && { files: nodeFiles, place: runLocation(host) };
    },
    wake,
    notes: state.store,
    state: shell.state,
    dispatch: (input) => shell.dispatch(input),
    onLost: (message) =>
      journal.write({ level: 'error', code: 'alarm', cause: 'durable-lost', message }),
    onDuplicate: (message) =>
      journal.write({ level: 'warn', code: 'alarm', cause: 'durable-duplicate', message }),
    nowMs: () => performance.now(),
    log: (fields, message) => log.info(fields, message),
    hasEnded: () => hasSelfDeparted(shell.state, env),
  });
}
