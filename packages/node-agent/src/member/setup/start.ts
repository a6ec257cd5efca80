/** The input that starts the reducer, and the notes that one start of the agent leaves for the next. */
import { randomBytes } from 'node:crypto';
import { ok, type Result } from '@hedgerow/core';
import type { OfflineMarks } from '@hedgerow/core/internal/cluster';
import { maxOfflineBlocks } from '@hedgerow/core/internal/cluster/contract';
import * as z from 'zod';
import type { MachineIds } from '../../contract/agent.ts';
import type { StartInput } from '../feature.ts';
import { readMachineIds } from '../machine/machine.ts';
import { recordCheckFailure } from '../runtime/failedChecks.ts';
import type { Parts } from '../runtime/parts.ts';
import { machinePools } from '../runtime/poolKinds.ts';
import { loadClones, repeatedRecoveryFlags, type Store } from '../store/index.ts';

/**
 * Builds the reducer's first input. Stores the new boot nonce first, because the register may contain it from now on.
 */
export function buildStartInput(parts: Parts): Result<StartInput> {
  const { options, register, state } = parts;
  const { alone = false, machine = readMachineIds() } = options;
  // Accept changed machine ids on a node that has neither containers nor ranges, because it may move to another machine
  // with its volume. The node still stores the ids, because it may gain a pool for containers while it runs.
  const adopt = options.adopt === true || parts.blocks.pools().length === 0;
  const acceptors = state.store.loadAcceptors();
  if (!acceptors.ok) return acceptors;
  const durable = parts.blocks.durable?.load(register.estate);
  if (durable?.ok === false) return durable;
  const ofFeatures = startInputOfFeatures(parts);
  if (!ofFeatures.ok) return ofFeatures;
  const offlineBlocks = loadOfflineBlocks(state.store);
  if (!offlineBlocks.ok) return offlineBlocks;
  const clones = loadClones(state.store);
  if (!clones.ok) return clones;
  const repeatedDiskFlags = repeatedRecoveryFlags(state.store, options);
  if (!repeatedDiskFlags.ok) return repeatedDiskFlags;
  for (const name of repeatedDiskFlags.value)
    parts.log.warn(
      {},
      `the previous start had \`${name}\` too, so it overrides no check for a copied state directory or a disowned clone. Remove it. To use it again, start once without it first`,
    );
  const earlierStarts = loadBootNonces(state.store);
  if (!earlierStarts.ok) return earlierStarts;
  const bootNonce = randomBytes(16).toString('hex');
  const registeredNonce = register.estate.bootNonce;
  const noteResult = recordStart(state.store, { registeredNonce, next: bootNonce, machine, adopt });
  if (!noteResult.ok) return noteResult;
  const offlineSettings = { ...offlineInput(parts), ...ofFeatures.value };
  if (options.pinBlocks === 'on' && !offlineSettings.pinsBlocks)
    parts.log.warn({}, 'this host pins no blocks, because it has `forgetAfterMs` or no hold-down');
  const missingIdReason = missingIdWarning(state.store, machine, offlineSettings.offlineBlocks);
  if (missingIdReason !== undefined && machinePools(parts).length > 0)
    recordCheckFailure(parts, 'machine', missingIdReason);
  const isUnconfirmed = parts.isCopied || clones.value.isUnconfirmed || clones.value.isClone;
  return ok({
    type: 'start',
    register,
    bootNonce,
    acceptors: acceptors.value,
    ...noteResult.value,
    earlierStarts: earlierStarts.value,
    clones: clones.value,
    isAdopted: options.adopt === true && !repeatedDiskFlags.value.includes('adopt'),
    isCopied: parts.isCopied,
    ...offlineSettings,
    ...(offlineBlocks.value === undefined ? {} : { offlineMarks: offlineBlocks.value }),
    ...(alone && !(isUnconfirmed && repeatedDiskFlags.value.includes('alone'))
      ? { isAlone: true }
      : {}),
  });
}

function startInputOfFeatures({ features }: Parts): Result<Partial<StartInput>> {
  const fields: Partial<StartInput> = {};
  for (const feature of features) {
    const input = feature.startInput?.();
    if (input?.ok === false) return input;
    Object.assign(fields, input?.value);
  }
  return ok(fields);
}

function offlineInput({
  options,
}: Parts): Pick<StartInput, 'offlineBlocks' | 'fitsOfflineBlocks' | 'pinsBlocks'> {
  const { offlineBlocks, autoOfflineBlocks, forgetAfterMs, tuning } = options;
  const hasHoldDown = tuning?.forgetRestMs !== 0;
  if (forgetAfterMs || !hasHoldDown) return { offlineBlocks: offlineBlocks ?? 0 };
  const pinsBlocksField = options.pinBlocks === 'on' && { pinsBlocks: true };
  if ((autoOfflineBlocks || pinsBlocksField) && offlineBlocks === undefined)
    return { offlineBlocks: maxOfflineBlocks, fitsOfflineBlocks: true, ...pinsBlocksField };
  return { offlineBlocks: offlineBlocks ?? 0, ...pinsBlocksField };
}

// Each start stores its boot nonce and the machine's ids before it does anything else. A later start can then
// distinguish this store's earlier starts from those of a clone.

/** The methods of the store that read and write notes. */
export type Notes = Pick<Store, 'note' | 'putNotes'>;

/** What the store knows about earlier starts. */
export interface LastStart {
  /** The boot nonces of earlier starts, which guardians may still remember. The one in the register comes first. */
  readonly nonces: readonly string[];
  /** Evidence that this store was copied or rolled back. */
  readonly suspicion?: string;
}

const noncesNote = 'boot nonces';
const machineNotes = { machine: 'machine id', generation: 'vm generation id' } as const;

/** The nonces of this many starts are kept. */
const maxNonces = 1000;

/** Loads the boot nonces of this store's starts, oldest first. */
export function loadBootNonces(notes: Notes): Result<readonly string[]> {
  const note = notes.note(noncesNote);
  return note.ok ? ok((note.value ?? '').split(' ').filter((each) => each !== '')) : note;
}

/**
 * Reads the notes of earlier starts, and writes those of this one. `registeredNonce` is the nonce in the stored register,
 * and `next` is this start's. With `adopt`, the operator confirms that the store belongs on this machine, so changed
 * machine ids are stored and raise no suspicion.
 */
export function recordStart(
  notes: Notes,
  start: {
    readonly registeredNonce: string;
    readonly next: string;
    readonly machine: MachineIds;
    readonly adopt: boolean;
  },
): Result<LastStart> {
  const { registeredNonce, next, machine, adopt } = start;
  const storedNonces = loadBootNonces(notes);
  if (!storedNonces.ok) return storedNonces;
  const earlierNonces = storedNonces.value;
  const changes: Record<string, string> = {
    [noncesNote]: [...earlierNonces, next].slice(-maxNonces).join(' '),
  };
  const reasons: string[] = [];
  for (const kind of ['machine', 'generation'] as const) {
    const currentId = machine[kind];
    const noteResult = notes.note(machineNotes[kind]);
    if (!noteResult.ok) return noteResult;
    if (currentId === undefined || currentId === noteResult.value) continue;
    if (noteResult.value === undefined || adopt) changes[machineNotes[kind]] = currentId;
    else reasons.push(`the ${machineNotes[kind]} was ${noteResult.value} and is ${currentId}`);
  }
  const stored = notes.putNotes(changes);
  if (!stored.ok) return stored;
  const nonces = [registeredNonce, ...earlierNonces.filter((each) => each !== registeredNonce)];
  return ok(reasons.length === 0 ? { nonces } : { nonces, suspicion: reasons.join(', and ') });
}

/** Removes the stored machine id, so that the next start stores its own without suspicion. */
export function dropMachineId(notes: Notes): Result<void> {
  return notes.putNotes({ [machineNotes.machine]: undefined });
}

/**
 * Returns the reason to warn that this machine has no machine id, or undefined if no warning is needed. The id is
 * usually not needed: guardians detect a clone without it, unless the clone allocates from offline blocks.
 */
export function missingIdWarning(
  notes: Notes,
  { machine }: MachineIds,
  offlineBlocks = 0,
): string | undefined {
  if (machine !== undefined) return undefined;
  const noteResult = notes.note(machineNotes.machine);
  if (noteResult.ok && noteResult.value !== undefined)
    return `an earlier start had the id ${noteResult.value}`;
  return offlineBlocks > 0 ? 'a copy would allocate from the same offline blocks' : undefined;
}

const offlineBlocksNote = 'offline blocks';

const blocksShape = z.array(z.object({ pool: z.string(), prefix: z.string() }));
const offlineBlocksSchema = z.object({
  blocks: blocksShape,
  pinned: blocksShape.exactOptional(),
  start: z.string(),
  confirmedAtMs: z.number().exactOptional(),
  seenAtMs: z.number(),
});

/** Loads the list of offline blocks. A damaged note counts as no list, so no block opens without a quorum. */
function loadOfflineBlocks(notes: Notes): Result<OfflineMarks | undefined> {
  const note = notes.note(offlineBlocksNote);
  if (!note.ok) return note;
  try {
    return ok(
      note.value === undefined ? undefined : offlineBlocksSchema.parse(JSON.parse(note.value)),
    );
  } catch {
    return ok(undefined);
  }
}

/** Stores the list of offline blocks. With the lifetime `boot`, only the next synced write makes it durable. */
export function storeOfflineBlocks(
  notes: Notes,
  offlineBlocks: OfflineMarks,
  lifetime?: 'boot',
): Result<void> {
  const text = offlineBlocks.blocks.length === 0 ? undefined : JSON.stringify(offlineBlocks);
  return notes.putNotes({ [offlineBlocksNote]: text }, lifetime);
}
