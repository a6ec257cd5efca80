/**
 * Keeps a restored host from choosing durable addresses. Without guardians, only its own disk knew those that it allocated
 * after the backup, so no other host can confirm that an address is free. Only an operator can.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Condition, warning, warningText } from '@hedgerow/core/internal/diagnostics';
import type { Parts } from '../../member/runtime/parts.ts';
import { rangePools } from '../../member/runtime/poolKinds.ts';
import { repeatedRecoveryFlags } from '../../member/store/index.ts';

const noteName = 'durable-unverified';

/** Whether this host's durable addresses may be incomplete. */
export class RestoreCheck {
  readonly #parts: Parts;
  #isUnverified = false;
  #hasRefused = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /**
   * Reads the verdict of earlier starts, and updates it. Call it before the copy's marker is renewed, because later starts
   * no longer recognize the copy. Codes: `storage-...`.
   */
  load(): Result<void> {
    const { state, env, options, shell, isCopied } = this.#parts;
    const { store } = state;
    const note = store.note(noteName);
    if (!note.ok) return note;
    const repeated = repeatedRecoveryFlags(store, options);
    if (!repeated.ok) return repeated;
    const wasUnverified = note.value !== undefined;
    const isConfirmed = options.alone === true && !repeated.value.includes('alone');
    // The reducer has not started yet, so only the stored set knows the guardians.
    const { member } = shell.state;
    const hasGuardians = env.replica.registers
      .latest(member)
      ?.members.some((each) => each.member !== member);
    const mayLackBindings = isCopied && !hasGuardians && rangePools({ env }).length > 0;
    this.#isUnverified = !isConfirmed && (wasUnverified || mayLackBindings);
    if (this.#isUnverified === wasUnverified) return ok(undefined);
    return store.putNotes({ [noteName]: this.#isUnverified ? 'true' : undefined });
  }

  /** Refuses with `restored` if this host must not choose an address. A request for a specific one needs no check. */
  checkChoice(): Result<void> {
    if (!this.#isUnverified) return ok(undefined);
    this.#hasRefused = true;
    return refuse('restored', `Nothing was allocated: ${warningText(this.#warning())}.`);
  }

  /** A host that shows no use of durable addresses gets no warning. */
  warnings(hasBindings: boolean): readonly Condition[] {
    return this.#isUnverified && (hasBindings || this.#hasRefused) ? [this.#warning()] : [];
  }

  #warning(): Condition {
    const { remedy = '', ...rest } = warning('durable-unverified', 'restored', {});
    return { ...rest, remedy: this.#parts.options.reword?.(remedy) ?? remedy };
  }
}
