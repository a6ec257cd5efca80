/**
 * Learns the kinds of the connected members, so that hosts and peers can warn if a peer's `list()` omits hosts. That
 * concerns replicas of `openIpam` that serve containers, and clusters that were mixed before 0.8.0.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Condition } from '@hedgerow/core/internal/diagnostics';
import { announcesRanges } from '@hedgerow/core/internal/ranges';
import type { Parts } from '../member/runtime/parts.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import type { Task } from '../member/runtime/tasks.ts';
import { type KnownKind, queryKind } from '../member/status/memberKind.ts';
import { intervalTask, skipIfRunning } from '../member/tasks/schedule.ts';
import { shortId } from '../support/text.ts';

const maxIntervalMs = 2_000;

/** How one kind of member warns of a mix. */
interface KindWarnings {
  /** False for a member whose kind does not matter. By default, the watcher asks all. */
  isCandidate?(member: MemberId): boolean;
  find(): readonly Condition[];
  /** Called once for each warning that is new. */
  report(warning: Condition): void;
}

/** What a member knows about the kinds in its cluster. */
export class KindWatcher {
  readonly parts: Parts;
  /** The warnings of the last check. */
  warnings: readonly Condition[] = [];
  readonly #kinds = new Map<MemberId, KnownKind>();
  /** The announcement that each connected member had when it answered. An upgrade ends the connection or changes that. */
  readonly #answeredAt = new Map<MemberId, object>();

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** True if this member, or another that it knows, is of this kind. */
  has(kind: 'host' | 'peer'): boolean {
    const { blocks, env } = this.parts;
    if (blocks.kind === kind) return true;
    return [...env.replica.present.keys()].some(
      (member) =>
        this.#kinds.get(member)?.kind === kind ||
        (kind === 'host' && announcesRanges(env.replica, member)),
    );
  }

  /** The sorted names of the members whose answer matches. */
  namesOf(matches: (known: KnownKind) => boolean): readonly string[] {
    return [...this.#kinds]
      .filter(([, known]) => matches(known))
      .map(([member]) => this.parts.env.replica.present.get(member)?.name || shortId(member))
      .sort();
  }

  /** Creates the task that asks the members and renews `warnings`. */
  task({ isCandidate = () => true, find, report }: KindWarnings): Task {
    const check = async (): Promise<void> => {
      if (rangePools(this.parts).length === 0) return;
      await this.#learn(isCandidate);
      const reportedCodes = this.warnings.map(({ code }) => code);
      this.warnings = find();
      for (const each of this.warnings) if (!reportedCodes.includes(each.code)) report(each);
    };
    const intervalMs = Math.min(maxIntervalMs, this.parts.shell.state.tuning.heartbeatMs);
    return intervalTask(intervalMs, skipIfRunning(check));
  }

  async #learn(isCandidate: (member: MemberId) => boolean): Promise<void> {
    const [kinds, answeredAt] = [this.#kinds, this.#answeredAt];
    const { present } = this.parts.env.replica;
    const connected = new Set(this.parts.transport.connected());
    for (const member of kinds.keys()) if (!present.has(member)) kinds.delete(member);
    for (const member of answeredAt.keys()) if (!connected.has(member)) answeredAt.delete(member);
    for (const member of connected) {
      const announcement = present.get(member);
      if (!isCandidate(member) || !announcement || answeredAt.get(member) === announcement)
        continue;
      const kind = await queryKind(this.parts, member);
      if (kind === undefined) continue;
      kinds.set(member, kind);
      answeredAt.set(member, announcement);
    }
  }
}
