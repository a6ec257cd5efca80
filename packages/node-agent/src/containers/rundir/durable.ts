/**
 * Keeps the run directory in line with the durable addresses in this node's register.
 *
 * An allocation first claims its address, and then binds it in the register. A release removes the binding first. A
 * block opens with the claims of its bindings already in it, so a bound address never looks free. A claim without a
 * binding is dropped only when this start has confirmed its register, and no write that could bind it is pending.
 *
 * The database stores the durable names, so that they can be listed. The register stores their hashes and, from feature
 * level 4, also the names, so that an heir learns them. A name is stored before its claim is made, and removed after
 * the claim. A claim without a name therefore proves that the database was rolled back.
 */
import { ok, type Result } from '@hedgerow/core';
import {
  addressOf,
  clearPreparedBlock,
  dropClaims,
  durableId,
  durableNetwork,
  ensureClaim,
  type FileError,
  holderAt,
  locateBinding,
  namesIn,
  networkPath,
  onlyInterface,
  prepareClaim,
  readClaim,
} from '@hedgerow/core/internal/claims';
import type { Input, NodeState } from '@hedgerow/core/internal/cluster';
import { isWritingDurable, mayChangeDurable } from '@hedgerow/core/internal/cluster';
import type { Estate, Holding } from '@hedgerow/core/internal/estate';
import {
  applyDurableChange,
  bindingsOf,
  type DurableBinding,
  type DurableChange,
  durableKey,
  escapeName,
  estateWeight,
  maxEstateWeightForNames,
  nameHashOf,
  namesOf,
} from '@hedgerow/core/internal/estate';
import type { AddressReport } from '../../contract/addresses.ts';
import { checkHolderName, labelToName, nameToLabel } from '../../support/holderNames.ts';
import { stepsPerTurn } from '../../support/turns.ts';
import type { NoteStore } from './blockJournal.ts';
import type { BlockContext, BlockRef } from './blocks.ts';
import { VacatedBlocks } from './vacatedBlocks.ts';

const notePrefix = 'durable ';

type ClaimDirectory = Pick<BlockContext, 'files' | 'place'>;

interface Context {
  /** Where the claims are. Only a host has any. */
  readonly runDir: ClaimDirectory | undefined;
  readonly notes: NoteStore;
  readonly state: NodeState;
  readonly dispatch: (input: Input) => void;
  /** True once this member has left or was forgotten. */
  readonly hasEnded: () => boolean;
  /** A monotonic clock, in milliseconds. */
  readonly nowMs: () => number;
  /** Requests a call of `reconcileSlice`. */
  readonly wake?: () => void;
  readonly onDuplicate?: (message: string) => void;
  readonly log?: (fields: object, message: string) => void;
  readonly onLost?: (message: string) => void;
}

/**
 * Tracks this node's durable addresses during one start of the agent. The keys of its maps come from `durableId`,
 * except that `blocks` is keyed by prefix.
 */
export class DurableAddresses {
  /** The ids of the durable allocations for which a call is claiming addresses right now. `reconcileSlice` skips them. */
  readonly claimingIds: Set<string> = new Set();
  readonly #context: Context;
  readonly #bindings = new Map<string, DurableBinding>();
  readonly #pending = new Map<string, DurableChange>();
  readonly #names = new Map<string, string>();
  /**
   * The ids of the durable allocations whose claims must still be compared with the register. Each maps to its previous
   * binding, if any.
   */
  readonly #toReconcile = new Map<string, DurableBinding | undefined>();
  /**
   * The bindings that the register may have lost although no caller released them, as after a rollback. `reconcile`
   * reports those that are really lost.
   */
  readonly #possiblyLost = new Map<string, [DurableBinding, label: string | undefined]>();
  readonly #contestedIds = new Set<string>();
  /** Bindings whose name the register lacks. */
  readonly #unnamedIds = new Set<string>();
  /** Inherited bindings of names that this node already had. */
  readonly #duplicates = new Set<string>();
  readonly #vacated: VacatedBlocks;
  /** The blocks that have bindings. Each write of the register replaces the map. */
  blocks: ReadonlyMap<string, Holding> = new Map();

  constructor(context: Context) {
    this.#context = context;
    this.#vacated = new VacatedBlocks(context);
  }

  /** Loads the durable allocations that earlier starts left. Call it once, with the stored register. */
  load(estate: Estate): Result<void> {
    const { runDir, notes } = this.#context;
    const names = notes.notes(notePrefix);
    if (!names.ok) return names;
    for (const [note, text] of names.value)
      this.#names.set(note.slice(notePrefix.length), [JSON.parse(text)].flat()[0]);
    for (const id of this.#names.keys()) this.recheck(id);
    this.onRegisterStored(estate, false);
    if (runDir === undefined) return ok(undefined);
    for (const entry of namesIn(runDir.files, networkPath(runDir.place, durableNetwork)))
      this.#recover(runDir, entry.replace(/:.*/, ''));
    return ok(undefined);
  }

  /** Restores a durable allocation to the register if its claim is newer than the database, as after a rollback. */
  #recover(runDir: ClaimDirectory, id: string): void {
    this.recheck(id);
    const isInterrupted = this.#names.has(id) && !this.#bindings.has(id);
    const [binding, label = ''] = isInterrupted ? [] : readClaim(runDir, id);
    if (!binding || (this.#names.has(id) && isSameAddress(binding, this.#bindings.get(id)))) return;
    this.#possiblyLost.set(id, [binding, label]);
    if (!this.#bindings.has(id)) this.queueChange('bindDurable', binding);
  }

  /** The bindings that are on this node's disk. */
  get bound(): ReadonlyMap<string, DurableBinding> {
    return this.#bindings;
  }

  /** The changes that are not on disk yet. Each is retried until it is stored or has become impossible. */
  get pending(): ReadonlyMap<string, DurableChange> {
    return this.#pending;
  }

  /** True until the claims that this start found have been compared with the register. */
  get isRecovering(): boolean {
    return this.#possiblyLost.size > 0;
  }

  /** The name of each allocation. After a restore of the disk, newer names may be missing. */
  get names(): ReadonlyMap<string, string> {
    return this.#names;
  }

  /** True while a leaving node must still wait before it removes the durable claims from a closed block. */
  get isWaiting(): boolean {
    return this.#vacated.isWaiting;
  }

  /** Returns a durable name's bindings in one pool. It has several only if this node inherited some as an heir. */
  bindingsForName(name: Pick<DurableBinding, 'key' | 'pool'>): readonly DurableBinding[] {
    const inheritedIds = [...this.#duplicates].filter((id) => id.startsWith(name.key)).sort();
    return [durableId(name), ...inheritedIds]
      .flatMap((id) => this.#bindings.get(id) ?? [])
      .filter(({ pool }) => pool === name.pool);
  }

  /** When an allocation was made, in ISO 8601. */
  allocatedAt(id: string): string | undefined {
    const notes = this.#context.notes.notes(notePrefix + id);
    return notes.ok ? [JSON.parse(notes.value.get(notePrefix + id) ?? '[]')].flat()[1] : undefined;
  }

  /** The stored allocations of a block by address, whether or not they have claims. */
  reportsForBlock(block: string): ReadonlyMap<bigint, AddressReport> {
    const bindings = [this.blocks.get(block) ?? []].flat().flatMap(bindingsOf);
    return new Map(
      bindings.map((each) => [locateBinding(each).address.value, this.#addressReport(each)]),
    );
  }

  /** Updates the known bindings from the blocks that changed. Call it after each write of the register to the disk. */
  onRegisterStored({ holdings }: Pick<Estate, 'holdings'>, isLogged = true): void {
    const before = this.blocks;
    this.blocks = new Map(
      holdings.filter((each) => each.durableKeys).map((each) => [each.prefix, each]),
    );
    const oldBindings = changedBindings(before, this.blocks);
    const newBindings = changedBindings(this.blocks, before);
    const { state } = this.#context;
    this.#learnNames(before);
    for (const id of new Set([...oldBindings.keys(), ...newBindings.keys()])) {
      const [oldBinding, newBinding] = [oldBindings.get(id), newBindings.get(id)];
      if (isSameAddress(oldBinding, newBinding)) continue;
      if (newBinding === undefined) this.#bindings.delete(id);
      else this.#bindings.set(id, newBinding);
      this.#toReconcile.set(id, oldBinding);
      if (isLogged && oldBinding) this.#log('released', this.#addressReport(oldBinding));
      if (isLogged && newBinding) this.#log('allocated', this.#addressReport(newBinding));
      this.#trackDuplicate(id, isLogged);
      if (oldBinding && !this.#pending.has(id) && mayChangeDurable(state) && !state.isLeaving)
        this.#possiblyLost.set(id, [oldBinding, this.#label(oldBinding)]);
    }
  }

  /**
   * Stores the durable names that only the register has, as after an inheritance. Also remembers the bindings whose
   * names the register lacks.
   */
  #learnNames(before: ReadonlyMap<string, Holding>): void {
    const notes: Record<string, string> = {};
    for (const holding of this.blocks.values()) {
      const { durableKeys, durableNames } = before.get(holding.prefix) ?? {};
      if (holding.durableKeys === durableKeys && holding.durableNames === durableNames) continue;
      const names = namesOf(holding);
      for (const [index, binding] of bindingsOf(holding).entries()) {
        const id = durableId(binding);
        const name = names[index];
        if (!name) this.#unnamedIds.add(id);
        if (!name || this.#names.has(id) || !nameMatchesKey(binding, name)) continue;
        this.#names.set(id, name);
        notes[notePrefix + id] = JSON.stringify([name]);
      }
    }
    // Ignore a failed write, because the next start reads the names from the register again.
    if (Object.keys(notes).length > 0) this.#context.notes.putNotes(notes);
  }

  #trackDuplicate(id: string, isReported: boolean): void {
    const binding = this.#bindings.get(id);
    this.#duplicates.delete(id);
    if (binding === undefined || binding.key === nameHashOf(binding.key)) return;
    this.#duplicates.add(id);
    if (!isReported) return;
    this.#context.onDuplicate?.(
      `this host inherited ${addressOf(binding)} for ${this.#label(binding) ?? 'a name'}, which already had an address in pool ${binding.pool}. It keeps both. Release the unused one by its address`,
    );
  }

  /**
   * Restores the durable claims that this node removed from a closed block in order to leave the cluster. Returns true
   * if the block may open again.
   */
  restore({ prefix }: BlockRef): boolean {
    const { runDir } = this.#context;
    if (runDir === undefined) return false;
    const holding = this.blocks.get(prefix);
    this.#vacated.reset(prefix);
    return (holding ? bindingsOf(holding) : []).every(
      (binding) =>
        ensureClaim(runDir, binding, this.#label(binding)) ||
        holderAt(runDir.files, runDir.place, locateBinding(binding)) !== undefined,
    );
  }

  /** Writes the claims of a block into its directory, before that is moved into place. */
  prepare({ prefix }: BlockRef, directory: string): FileError {
    const { runDir } = this.#context;
    if (runDir === undefined) return undefined;
    const holding = this.blocks.get(prefix);
    const pending = [...this.#pending.values()].filter(({ block }) => block === prefix);
    this.#vacated.reset(prefix);
    clearPreparedBlock(runDir.files, directory);
    let error: FileError;
    for (const binding of [...(holding ? bindingsOf(holding) : []), ...pending])
      error ??= prepareClaim(runDir, directory, binding, this.#label(binding));
    return error;
  }

  /** Stores the durable name of these allocations in the database. For new ones, it also stores the current time. */
  storeName(ids: readonly string[], name: string): Result<void> {
    const idsToName = ids.filter((id) => !this.#names.has(id) || !this.#bindings.has(id));
    const allocatedAtField = idsToName.some((id) => this.#bindings.has(id))
      ? []
      : [new Date().toISOString()];
    const stored = this.#putNames(idsToName, JSON.stringify([name, ...allocatedAtField]));
    if (stored.ok) for (const id of idsToName) this.#names.set(id, name);
    for (const id of idsToName) if (this.#bindings.has(id)) this.#unnamedIds.add(id);
    return stored;
  }

  /** Queues a change of a binding for the register. The address of a new binding must be claimed already. */
  queueChange(kind: DurableChange['kind'], binding: DurableBinding): void {
    if (kind === 'unbindDurable') this.#possiblyLost.delete(durableId(binding));
    this.#pending.set(durableId(binding), { ...binding, kind });
  }

  /** Queues the release of every binding. */
  releaseAll(): void {
    for (const binding of this.#bindings.values()) this.queueChange('unbindDurable', binding);
    this.#context.wake?.();
  }

  /** Schedules a comparison of an allocation's claims with the register, which the next call of `reconcileSlice` begins. */
  recheck(id: string): void {
    if (!this.#toReconcile.has(id)) this.#toReconcile.set(id, undefined);
  }

  /** Makes an allocation's claims match the register. False if that fails, such as while a container has the bound address. */
  reconcile(id: string): boolean {
    const binding = this.#bindings.get(id);
    const [former, label] = this.#possiblyLost.get(id) ?? [];
    this.#possiblyLost.delete(id);
    if (former && !isSameAddress(former, binding))
      this.#reportLost(former, label, 'is no longer stored');
    else if (label) this.storeName([id], labelToName(label));
    const { runDir } = this.#context;
    if (runDir === undefined) return true;
    if (binding && this.#vacated.has(binding))
      return dropClaims(runDir, id, undefined, binding) === undefined;
    if (dropClaims(runDir, id, binding, this.#toReconcile.get(id)) !== undefined) return false;
    if (!binding || ensureClaim(runDir, binding, this.#label(binding))) return true;
    if (!this.#contestedIds.has(id))
      this.#reportLost(binding, this.#label(binding), 'cannot be claimed');
    this.#contestedIds.add(id);
    return false;
  }

  #reportLost(binding: DurableBinding, label: string | undefined, what: string): void {
    this.#context.onLost?.(
      `the durable address ${addressOf(binding)} of ${label ?? 'an unknown name'} ${what}, so another holder may have it. Request it again with "hedgerow addr add", or stop using it`,
    );
  }

  /**
   * Does one slice of the work that keeps durable claims and the register in agreement. Returns true if it should be
   * called again at once. Do not call it within a step of the reducer.
   */
  reconcileSlice(): boolean {
    const { state, hasEnded } = this.#context;
    if (hasEnded()) {
      this.#pending.clear();
      this.onRegisterStored({ holdings: [] }, false);
    } else if (!mayChangeDurable(state)) return false;
    if (!isWritingDurable(state)) this.#write();
    for (const binding of this.#vacated.advance(this.blocks).flatMap(bindingsOf))
      this.recheck(durableId(binding));
    const reconciledIds: string[] = [];
    for (const id of this.#toReconcile.keys()) {
      if (this.claimingIds.has(id) || this.#pending.has(id) || !this.reconcile(id)) continue;
      this.#toReconcile.delete(id);
      if (reconciledIds.push(id) === stepsPerTurn) break;
    }
    // Remove the stored names that have no binding. If that fails, the next start removes them.
    this.#putNames(reconciledIds.filter((id) => !this.#bindings.has(id) && this.#names.delete(id)));
    return reconciledIds.length === stepsPerTurn;
  }

  /** Submits all changes that were queued since the last register write, as one write. */
  #write(): void {
    const { state, dispatch } = this.#context;
    if (this.#pending.size + this.#unnamedIds.size === 0) return;
    const changes = this.#missingNames();
    for (const [id, change] of this.#pending) {
      const applied = applyDurableChange(state.register.value.estate, change);
      const isNew = change.kind === 'bindDurable';
      const isStored = isNew
        ? this.#bindings.has(id)
        : !isSameAddress(this.#bindings.get(id), change);
      if (applied.ok) changes.push(isNew ? this.#withName(change) : change);
      else if (isStored || applied.error.code !== 'nothing') this.#pending.delete(id);
      this.recheck(id);
    }
    if (changes.length > 0) dispatch({ type: 'durable', changes });
  }

  /**
   * Returns the next batch of changes that add durable names to bindings for which the register has none. Bindings from
   * before feature level 4 lack their names, for example.
   */
  #missingNames(): DurableChange[] {
    const { estate } = this.#context.state.register.value;
    if (estateWeight(estate) >= maxEstateWeightForNames) return [];
    const changes: DurableChange[] = [];
    for (const id of this.#unnamedIds) {
      const binding = this.#names.has(id) ? this.#bindings.get(id) : undefined;
      const change = binding && this.#withName({ ...binding, kind: 'nameDurable' });
      if (!change || !applyDurableChange(estate, change).ok) this.#unnamedIds.delete(id);
      else if (changes.push(change) === stepsPerTurn) break;
    }
    return changes;
  }

  #withName(change: DurableChange): DurableChange {
    const name = this.#names.get(durableId(change));
    return name === undefined ? change : { ...change, durableName: escapeName(name) };
  }

  #putNames(ids: readonly string[], text?: string): Result<void> {
    if (ids.length === 0) return ok(undefined);
    const notes = Object.fromEntries(ids.map((id) => [notePrefix + id, text]));
    return this.#context.notes.putNotes(notes);
  }

  #log(code: string, { pod: name, ...row }: AddressReport): void {
    this.#context.log?.({ code, at: new Date().toISOString(), name, ...row }, `address ${code}`);
  }

  #addressReport(binding: DurableBinding): AddressReport {
    const [{ pool, block }, pod] = [binding, this.#label(binding)];
    const holder = {
      network: durableNetwork,
      container: durableId(binding),
      interface: onlyInterface,
    };
    return {
      address: addressOf(binding),
      pool,
      block,
      ...holder,
      ...(pod && { pod }),
      durable: true,
    };
  }

  #label(binding: DurableBinding): string | undefined {
    const name = this.#names.get(durableId(binding));
    return name && nameToLabel(name);
  }
}

/** True if the name is valid and hashes to the binding's key. Another member may have written a false name. */
function nameMatchesKey({ key }: DurableBinding, name: string): boolean {
  return checkHolderName(name).ok && durableKey(name) === nameHashOf(key);
}

function isSameAddress(one?: DurableBinding, other?: DurableBinding): boolean {
  return one?.block === other?.block && one?.offset === other?.offset;
}

/**
 * Compares two versions of this node's blocks. For each block whose durable bindings differ, it returns all the
 * bindings that the block has in `blocks`.
 */
function changedBindings(
  blocks: ReadonlyMap<string, Holding>,
  others: ReadonlyMap<string, Holding>,
): ReadonlyMap<string, DurableBinding> {
  const changed = [...blocks.values()].filter(
    (each) => each.durableKeys !== others.get(each.prefix)?.durableKeys,
  );
  return new Map(changed.flatMap(bindingsOf).map((binding) => [durableId(binding), binding]));
}
