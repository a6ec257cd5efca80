/**
 * The file in which the Docker driver tells the agent of networks with `--internal` or `enable_icc=false`. It is in the
 * state directory, so that their rules exist before Docker starts. Each line has a bridge, a subnet and a restriction.
 *
 * While the agent manages forwarding, a file of the same name in the run directory lists those that it has enforced.
 */
import { existsSync, watch } from 'node:fs';
import { join } from 'node:path';
import { parsePrefix } from '@hedgerow/core/address';
import { writeDurably } from '../../support/disk.ts';
import { textOrEmpty } from '../../support/files.ts';

/** One restriction on one subnet of a Docker bridge. */
export interface BridgeRestriction {
  readonly device: string;
  readonly subnet: string;
  readonly restriction: 'internal' | 'no-icc';
}

/** The name of the file, in the state directory and in the run directory. */
export const restrictionsFileName = 'docker-closed';

/** Reads the file, and skips damaged lines. */
export function readBridgeRestrictions(stateDir: string): readonly BridgeRestriction[] {
  const lines = textOrEmpty(join(stateDir, restrictionsFileName)).matchAll(
    /^([^\s"]{1,15}) (\S+) (internal|no-icc)$/gm,
  );
  return [...lines].flatMap(([, device = '', subnet = '', restriction]) =>
    parsePrefix(subnet).ok ? ({ device, subnet, restriction } as BridgeRestriction) : [],
  );
}

/** Replaces the file if it differs. Throws if it cannot. */
export function writeBridgeRestrictions(
  stateDir: string,
  bridges: readonly BridgeRestriction[],
): void {
  const path = join(stateDir, restrictionsFileName);
  const text = restrictionsText(bridges);
  if (text !== textOrEmpty(path)) writeDurably(path, text, 0o600);
}

/** Returns the content of the file. */
export function restrictionsText(bridges: readonly BridgeRestriction[]): string {
  const lines = bridges.map(
    ({ device, subnet, restriction }) => `${device} ${subnet} ${restriction}\n`,
  );
  return lines.sort().join('');
}

/** Reads the restrictions that the kernel has. Undefined if no rule of the agent overrides Docker's own. */
export function readEnforcedRestrictions(runDir: string): readonly BridgeRestriction[] | undefined {
  const hasFile = existsSync(join(runDir, restrictionsFileName));
  return hasFile ? readBridgeRestrictions(runDir) : undefined;
}

/** Calls `onChange` when the file changes. Never throws: without inotify, the agent's next round reads the file. */
export function watchBridgeRestrictions(stateDir: string, onChange: () => void): { close(): void } {
  try {
    const watcher = watch(stateDir, { persistent: false }, (_event, name) => {
      if (name === restrictionsFileName) onChange();
    });
    return watcher.on('error', () => watcher.close());
  } catch {
    return { close: () => undefined };
  }
}
