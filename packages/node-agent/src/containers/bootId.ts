/**
 * Decides whether an agent is a host, with a run directory. An agent that last ran without one may start without one again, even if
 * the cluster has since gained a pool for containers. An agent that may have served containers never starts without a
 * run directory.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { AgentOptions } from '../contract/agent.ts';
import type { StoredNode } from '../member/runtime/parts.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import { checkPrivate } from '../member/store/index.ts';
import { fileErrorText } from '../support/fileErrorText.ts';
import { readBootId } from './rundir/prepareRoot.ts';

/** The note that is set if the latest start had no run directory. */
const noRunDirNoteName = 'no run directory';

/** Returns the boot id of a host's run directory, or undefined for another kind. Codes: `run-directory`, `state-...`, `storage-...`. */
export function chooseBootId(
  node: StoredNode,
  { hasRun, isBesideAgent }: { readonly hasRun: boolean; readonly isBesideAgent: boolean },
): Result<string | undefined> {
  const {
    options,
    state: { store },
  } = node;
  const noteResult = store.note(noRunDirNoteName);
  if (!noteResult.ok) return noteResult;
  const wasAbsent = noteResult.value !== undefined;
  const permissionCheck = checkPrivate(options.stateDir);
  const hasContainerPools = rangePools(node).length > 0;
  // A new member of `openIpam` never takes the default run directory, which belongs to the machine's own agent.
  const mayUseDefault = !isBesideAgent || hasRun || options.runDir !== undefined;
  if (hasContainerPools && !wasAbsent && mayUseDefault)
    return permissionCheck.ok ? requiredBootId(options) : permissionCheck;
  // `openIpam` takes `runDir` for its socket, so that option alone does not make it a host.
  const mayBeHost = permissionCheck.ok && (hasContainerPools || !isBesideAgent);
  const bootId = mayBeHost ? optionalBootId(options) : undefined;
  const isAbsent = bootId === undefined;
  if (isAbsent === wasAbsent) return ok(bootId);
  const stored = store.putNotes({ [noRunDirNoteName]: isAbsent ? 'yes' : undefined });
  return stored.ok ? ok(bootId) : stored;
}

function requiredBootId({ bootId }: AgentOptions): Result<string> {
  try {
    return ok(bootId ?? readBootId());
  } catch (error) {
    return refuse(
      'run-directory',
      `Cannot read the boot id from /proc/sys/kernel/random/boot_id: ${fileErrorText(error)}. An agent for containers needs it to detect a reboot. Mount /proc.`,
    );
  }
}

function optionalBootId(options: AgentOptions): string | undefined {
  if (options.runDir === undefined) return undefined;
  const bootId = requiredBootId(options);
  return bootId.ok ? bootId.value : undefined;
}
