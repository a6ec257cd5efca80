// The faults that strike a replica.

import { mustRun } from '../support/run.ts';
import type { Replica } from './cluster.ts';

/** Impairs the replica until `outage` resolves. */
export type Fault = (victim: Replica, outage: () => Promise<unknown>) => Promise<void>;

export const kill: Fault = async (victim, outage) => {
  await victim.kill();
  await outage();
  await victim.start();
};

/** Calls queue up meanwhile, and the replica may handle them before it learns of a takeover. */
export const pause: Fault = async (victim, outage) => {
  process.kill(victim.remote().pid, 'SIGSTOP');
  await outage();
  process.kill(victim.remote().pid, 'SIGCONT');
};

/** Drops all of the replica's packets. Its callers still reach it. */
export const partition: Fault = async ({ host }, outage) => {
  const nft = (input: string) =>
    mustRun('ip', ['netns', 'exec', host.name, 'nft', '-f', '-'], { input });
  const chain = (hook: string): string =>
    `chain ${hook} { type filter hook ${hook} priority 0; policy drop; }\n`;
  await nft(`table ip cut { ${chain('input')} ${chain('output')} }\n`);
  await outage();
  await nft('delete table ip cut\n');
};
