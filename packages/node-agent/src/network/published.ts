/**
 * The agent publishes its desired state in the run directory, so that `doctor` and `up` can compare it with the kernel,
 * even while the agent is down. The file's format may change between releases, because only the same version reads it,
 * in the same network namespace.
 */
import { existsSync, readlinkSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { textOrEmpty } from '../support/files.ts';
import { version } from '../support/version.ts';
import {
  type BridgeRestriction,
  restrictionsFileName,
  restrictionsText,
} from './firewall/closedBridges.ts';
import { type KernelAccess, outputOf, realKernel } from './kernel/access.ts';
import { differencesFrom, type FailuresByPart, type KernelDifference } from './reconcile.ts';
import type { KernelState } from './state.ts';

/** The desired kernel state as the run directory stores it, with what the agent could not write to the kernel. */
interface PublishedState {
  readonly state: KernelState;
  readonly failures: FailuresByPart;
}

function stateFilePath(runDir: string): string {
  return join(runDir, 'kernel.json');
}

function writerId(): string {
  return `${version} ${readlinkSync('/proc/self/ns/net')}`;
}

/**
 * Writes the desired kernel state to the run directory or, given undefined, removes it. Never throws, because the agent
 * reports an unwritable run directory elsewhere.
 */
export function publishState(runDir: string, published: PublishedState | undefined): void {
  const text = published && JSON.stringify({ writer: writerId(), ...published });
  publishText(stateFilePath(runDir), text);
}

/** Tells the Docker driver which restrictions the kernel has or, given undefined, that Docker's own rules apply. Never throws. */
export function publishEnforcedRestrictions(
  runDir: string,
  bridges: readonly BridgeRestriction[] | undefined,
): void {
  publishText(join(runDir, restrictionsFileName), bridges && restrictionsText(bridges));
}

function publishText(path: string, text: string | undefined): void {
  try {
    if (text === undefined) rmSync(path, { force: true });
    else if (text !== textOrEmpty(path) || !existsSync(path)) {
      writeFileSync(`${path}.new`, text, { mode: 0o600 });
      renameSync(`${path}.new`, path);
    }
  } catch {
    // Ignore the failure, because the next round of `KernelLoop` writes the file again.
  }
}

/**
 * Reads the agent's desired kernel state from the run directory. Undefined if there is none that this process can use.
 */
export function publishedState(runDir: string): PublishedState | undefined {
  try {
    const { writer, ...published } = JSON.parse(textOrEmpty(stateFilePath(runDir)));
    return writer === writerId() ? published : undefined;
  } catch {
    return undefined;
  }
}

/** Rejects a read that this process has no right to, as in the manager's pod. Its empty output would look like missing rules. */
const strictKernel: KernelAccess = {
  ...realKernel,
  async run(program, args, input) {
    const output = await realKernel.run(program, args, input);
    if (/not permitted|permission denied/i.test(output.stderr)) outputOf(program, output);
    return output;
  },
};

/**
 * Compares the kernel with the desired state in the run directory, and adds the agent's reason to each difference.
 * Undefined if no usable state is stored there.
 */
export async function kernelDifferences(
  runDir: string,
): Promise<readonly KernelDifference[] | undefined> {
  const published = publishedState(runDir);
  if (published === undefined) return undefined;
  const differences = await differencesFrom(published.state, strictKernel);
  return differences.map((each) => ({ failure: published.failures[each.part], ...each }));
}
