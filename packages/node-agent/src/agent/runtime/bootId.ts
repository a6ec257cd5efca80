/**
 * Decides whether an agent has a run directory. An agent that last ran without one may start without one again, even if
 * the cluster has since gained a pool for containers. An agent that may have served containers never starts without a
 * run directory.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { AgentOptions } from '../../contract/agent.ts';
import { noBootId, readBootId } from '../../rundir/index.ts';
import { checkPrivate, type Store } from '../../store/index.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { isOpenedByOpenRanges } from './ownRanges.ts';

/** The note that is set if the latest start had no run directory. */
const noRunDirNoteName = 'no run directory';

/** Returns the boot id of the run directory, or `noBootId` for none. Codes: `run-directory`, `state-...`, `storage-...`. */
export function chooseBootId(
  options: AgentOptions,
  store: Pick<Store, 'note' | 'putNotes'>,
  hasContainerPools: boolean,
): Result<string> {
  if (isOpenedByOpenRanges(options)) return ok(noBootId);
  const noteResult = store.note(noRunDirNoteName);
  if (!noteResult.ok) return noteResult;
  const wasAbsent = noteResult.value !== undefined;
  const permissionCheck = checkPrivate(options.stateDir);
  if (hasContainerPools && !wasAbsent)
    return permissionCheck.ok ? requiredBootId(options) : permissionCheck;
  const bootId = permissionCheck.ok ? optionalBootId(options) : noBootId;
  const isAbsent = bootId === noBootId;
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

function optionalBootId(options: AgentOptions): string {
  if (options.runDir === undefined) return noBootId;
  const bootId = requiredBootId(options);
  return bootId.ok ? bootId.value : noBootId;
}
