/**
 * The agent's part in stopping clones and confirming copied state directories.
 *
 * Guarantees: a copy keeps its foreign marker until the registers and the name log have both confirmed it, so a restart
 * skips no check. A clone disconnects, because its connections would take messages away from the original.
 */
import type { Result } from '@hedgerow/core';
import type { CloneRecord } from '@hedgerow/core/internal/cluster';
import {
  currentMembers,
  isClone,
  isUnconfirmedCopy,
  lacksVoucher,
  membersAwaitedToConfirmCopy,
} from '@hedgerow/core/internal/cluster';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { detach } from '../../support/bugs.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { withMemberNames } from '../status/reports.ts';
import { renewMarker, storeClones, storeRecoveryFlags } from '../store/index.ts';
import { voteOf } from '../vote.ts';
import { intervalTask } from './schedule.ts';

/** The interval at which the task checks an unconfirmed copy, and retries failed writes. */
const retryMs = 250;

/** Creates the task. Start it after the reducer. */
export function watchClonesAndCopies(parts: Parts): Tasks['copies'] {
  return new CloneAndCopyWatcher(parts);
}

class CloneAndCopyWatcher {
  readonly #parts: Parts;
  readonly #timer = intervalTask(retryMs, () => this.#advance());
  #isRunning = false;
  #isConfirmed: boolean;
  #isMarkerRenewed = false;
  #areOverridesStored = false;
  #pendingRecord: CloneRecord | undefined;
  #hasFailed = false;
  #warnings: readonly Condition[] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#isConfirmed = !parts.isCopied;
  }

  start(): void {
    const { isCopied, shell, log } = this.#parts;
    if (isUnconfirmedCopy(shell.state) && !shell.state.isInDoubt) this.#isConfirmed = false;
    if (isCopied) log.info({}, 'the state directory is a copy, which must be confirmed');
    this.#isRunning = true;
    this.#advance();
  }

  stop(): void {
    this.#isRunning = false;
    // Replace the marker, so that backups of this run become recognizable.
    this.#isMarkerRenewed = false;
    this.#advance();
  }

  store(record: CloneRecord): void {
    this.#pendingRecord = record;
    this.#advance();
  }

  check(): void {
    const { shell, transport } = this.#parts;
    if (isClone(shell.state)) detach(transport.stop());
    if (this.#isRunning && !this.#isConfirmed) this.#advance();
  }

  warnings(): readonly Condition[] {
    return this.#warnings;
  }

  #advance(): void {
    const { state, options } = this.#parts;
    if (this.#pendingRecord && this.#checkWrite(storeClones(state.store, this.#pendingRecord)))
      this.#pendingRecord = undefined;
    this.#isConfirmed ||= this.#checkPeers();
    if (this.#isConfirmed)
      this.#isMarkerRenewed ||= this.#checkWrite(renewMarker(options.stateDir, state.store));
    // An override counts as used only once its effect is stored, so that a failed start can be repeated.
    if (!this.#pendingRecord && (this.#isMarkerRenewed || !this.#isConfirmed))
      this.#areOverridesStored ||= this.#checkWrite(storeRecoveryFlags(state.store, options));
    const isDone = !this.#pendingRecord && this.#isMarkerRenewed && this.#areOverridesStored;
    if (this.#isRunning && !isDone) this.#timer.start();
    else this.#timer.stop();
  }

  /** Returns true if the peers have confirmed the copy. Otherwise it reports whom a booted node still waits for. */
  #checkPeers(): boolean {
    const { shell, env } = this.#parts;
    const { state } = shell;
    const awaitedMembers = new Set([
      ...membersAwaitedToConfirmCopy({ state, env }),
      ...voteOf(this.#parts).unconfirmedBy(),
    ]);
    // The vote lists this node itself until it has stored the confirmation.
    const others = [...awaitedMembers].filter((member) => member !== state.member);
    const members = others.map((member) => withMemberNames(this.#parts, member));
    const isWaiting = state.booted && !state.isInDoubt && members.length > 0;
    this.#warnings = isWaiting ? [warning('state-copied', 'unconfirmed', { members })] : [];
    if (awaitedMembers.size > 0 || lacksVoucher(state)) return false;
    // A sole member need not wait for its boot. A program that confirms and closes at once would have to confirm again.
    const isSole = !state.isInDoubt && currentMembers({ state, env }).length === 1;
    return isSole || !isUnconfirmedCopy(state);
  }

  /** Logs the first failed write only, because the task retries several times a second. */
  #checkWrite(written: Result<void>): boolean {
    if (written.ok || this.#hasFailed) return written.ok;
    this.#hasFailed = true;
    const problem = written.error.message;
    this.#parts.log.warn({ problem }, 'cannot record whether the state directory is a copy');
    return false;
  }
}
