/** Inspects the losses of a wiped run directory while the agent is stopped, using its state directory. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultRestMs } from '@hedgerow/core/internal/book';
import { defaultRunDir, openPlace, runPlace } from '@hedgerow/core/internal/claims';
import type { AgentOptions } from '../contract/agent.ts';
import { type OpenedState, openState } from '../member/store/index.ts';
import { machineNamespaces, scanAddresses } from './leaks/index.ts';
import {
  createLossHandler,
  type LossHandler,
  nodeFiles,
  prepareRoot,
  readBlockJournal,
  readBootId,
} from './rundir/index.ts';

/** A state directory that is open for inspecting a wipe. No agent can start on it until `close` is called. */
export interface OpenedLossHandler {
  readonly loss: LossHandler;
  readonly close: () => void;
}

/**
 * Opens the state directory to report or accept a loss. Refusals: those of the state directory, `storage-busy` while an
 * agent runs on it, and `run-directory`.
 */
export function openLossHandler(
  options: Pick<AgentOptions, 'stateDir' | 'runDir' | 'bootId'>,
): Result<OpenedLossHandler> {
  const state = openState(options.stateDir);
  if (!state.ok) return state;
  const lossHandler = lossHandlerFromState(options, state.value);
  const close = (): void => state.value.store.close();
  if (lossHandler.ok) return ok({ loss: lossHandler.value, close });
  close();
  return lossHandler;
}

function lossHandlerFromState(
  { runDir = defaultRunDir, bootId = readBootId() }: Pick<AgentOptions, 'runDir' | 'bootId'>,
  { store }: OpenedState,
): Result<LossHandler> {
  const place = runPlace(runDir, bootId);
  if (place === undefined) return refuse('run-directory', `"${bootId}" is not a boot id.`);
  const files = nodeFiles;
  const prepared = prepareRoot(files, runDir);
  if (!prepared.ok) return prepared;
  const error = openPlace(files, place);
  if (error !== undefined) {
    return refuse('run-directory', `Cannot write to the run directory ${runDir}: ${error}.`);
  }
  const register = store.loadRegister();
  if (!register.ok) return register;
  const blockJournal = readBlockJournal(store, bootId, files, place);
  if (!blockJournal.ok) return blockJournal;
  const { holdings } = register.value.estate;
  return ok(
    createLossHandler({
      context: {
        files,
        place,
        notes: blockJournal.value,
        poolCooldowns: new Map(),
        restMs: defaultRestMs,
        wallMs: Date.now,
      },
      namespaces: machineNamespaces,
      inUse: scanAddresses,
      trackedBlocks: () => holdings.filter(({ use }) => use === 'committed'),
      // There is no agent to notify. The next start reads the acceptance from the notes.
      onAccepted: () => undefined,
    }),
  );
}
