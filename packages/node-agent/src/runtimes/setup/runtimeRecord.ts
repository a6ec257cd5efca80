/** Records what `up` did for each runtime, so that `doctor` can tell a removed network from a skipped or a new runtime. */
import type { Result } from '@hedgerow/core';
import type { Host } from '../../cli/system/host.ts';
import { writeOwnFiles } from '../../cli/system/ownFiles.ts';
import type { Runtime } from './runtime.ts';

/** Records what `up` did for each runtime. Each line has `configured` or `skipped`, and the runtime's id. */
const runtimeRecordFile = '/etc/hedgerow/up.runtimes';

/** Stores which runtimes `up` configured and which it skipped, in place of the earlier list. Code: `install`. */
export function recordRuntimes(
  host: Host,
  runtimes: readonly Runtime[],
  skip: readonly string[],
): Result<void> {
  const lines = [
    ...runtimes.flatMap(({ id, obstacle }) => (obstacle ? [] : `configured ${id}\n`)),
    ...skip.map((id) => `skipped ${id}\n`),
  ];
  return writeOwnFiles(host, { [runtimeRecordFile]: lines.join('') });
}

/**
 * Returns the ids of the runtimes that the last `up` configured, or skipped. Releases up to 0.2.1 did not store them.
 */
export function recordedRuntimes(host: Host, outcome: 'configured' | 'skipped'): readonly string[] {
  const lines = host.read(runtimeRecordFile).split('\n');
  return lines.flatMap((line) => (line.startsWith(`${outcome} `) ? line.split(' ').slice(1) : []));
}
