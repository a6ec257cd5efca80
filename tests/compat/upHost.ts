// The host on which the files of `hedgerow up` are recorded and put back.

import { dirname, join } from 'node:path';
import { mustRun, type RunResult } from '../support/run.ts';

/** Has a `StoredTree` of the root directory for each release whose `up` wrote other files than the one before. */
export const upRecordingsDir: string = join(import.meta.dirname, 'upFiles');

/** Docker and Podman keep their networks in stores of their own. */
export const upFlags = '--yes --timeout 5m --skip docker,podman,nomad';

/** Runs a Bash script on a new host that has this `hedgerow`. Rejects if a command fails. Needs root. */
export function onUpHost(hedgerow: string, script: string): Promise<RunResult> {
  const namespaces = ['--mount', '--net', '--pid', '--mount-proc', '--kill-child'];
  const host = ['bash', join(import.meta.dirname, 'upHost.sh'), dirname(hedgerow), script];
  return mustRun('unshare', [...namespaces, ...host], { timeoutMs: 500_000 });
}
