/** Takes the place of the run directory in an agent that serves only `durable=only` pools. It touches no file, and opens no block. */
import { ok, refuse } from '@hedgerow/core';
import { waiting } from '@hedgerow/core/internal/diagnostics';
import type { RunDirectory, RunEvent } from './runDirectory.ts';

/** The boot id of an agent without a run directory. No machine has it, so it selects no files of another agent. */
export const noBootId = '00000000-0000-0000-0000-000000000000';

const noop = (): undefined => undefined;

/**
 * Creates the substitute for a run directory. `unservedPools` lists the pools for containers that the cluster has gained,
 * which this agent cannot serve.
 */
export function absentRunDirectory(
  unservedPools: () => readonly string[],
  onEvent: (event: RunEvent) => void,
): RunDirectory {
  return {
    discoverBlocks: () => ok([]),
    publish: noop,
    reopen: noop,
    defer: () => noop,
    close: noop,
    withdraw: ({ pool, prefix }) => onEvent({ type: 'withdrawn', pool, prefix }),
    countFree: () => [],
    setReadiness: noop,
    setPrevious: noop,
    hasExpired: () => false,
    setPools: () => true,
    collect: async (dryRun) => ({ dryRun, leaks: [], swept: { entries: 0, leftovers: 0 } }),
    loss: { report: async () => ({ lost: [] }), accept: async () => ok({ lost: [] }) },
    problems: () => unservedPools().map((pool) => waiting('run-directory', 'absent', { pool })),
    onNamesChanged: noop,
    poll: noop,
    countUsage: noop,
    stop: noop,
    addresses: () => [],
    listAddresses: async () => [],
    podUse: async () => [],
    claims: async () => [],
    holder: noop,
    isAllocated: () => false,
    release: () => refuse('free', 'This agent serves no containers.'),
    setOwners: noop,
  };
}
