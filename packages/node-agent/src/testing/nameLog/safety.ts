/**
 * S23: the replicas of the name log have one history, and a confirmed name keeps its address. The checks end at a loss
 * that the guarantees permit: after a majority of the voters was lost, after a lost half has continued alone, or while a
 * copied disk is undetected.
 */
import { NameLogLoader, type NameLogStatus } from '@hedgerow/core/internal/nameLog';
import type { Machine, World } from '@hedgerow/core/testing';
import { devicePool } from './pool.ts';
import type { NameReplica } from './replica.ts';

/** The table after one entry. */
interface TableState {
  readonly voters: readonly string[];
  readonly bindings: readonly string[];
}

function tableText({ voters, bindings }: TableState): string {
  return [...voters, ...bindings].join(' ');
}

/** The voters that a replica's undecided entry appoints, with that entry's index, if its disk has such a vote. */
export function proposedVoters(
  rows: NameReplica['rows'],
): readonly [number, readonly string[]] | undefined {
  const head = rows.get('head');
  if (head === undefined) return undefined;
  const loader = new NameLogLoader();
  loader.add('head', head);
  const entry = loader.head.accepted?.entry;
  const row = entry?.rows.find((each) => each.kind === 'voters');
  return entry && row && [entry.index, row.voters.map(({ member }) => member)];
}

/** Checks S23 in one run. */
export class NameLogSafetyChecker {
  readonly #cluster: World;
  /** The voters and names after each entry. */
  readonly #tables = new Map<number, TableState>();
  /** The status of each machine's replica when it last changed. */
  readonly #statuses = new Map<Machine, NameLogStatus>();
  /** For each index, the lists of voters that replicas have voted for, by their text. */
  readonly #proposedVoters = new Map<number, Map<string, readonly string[]>>();
  /** The members whose disks have lost votes, or are copies that may have. */
  readonly #restoredMembers = new Set<string>();
  #highestIndex = 0;
  /** The highest entry for which an undetected copy or restore may have lost a vote. */
  #lastUncertainIndex = -1;
  /** The latest entry that a survivor had when it lost half of the voters together with another member. */
  #halfLossIndex: number | undefined;
  #isExcused = false;

  constructor(cluster: World) {
    this.#cluster = cluster;
  }

  /** Reports a contradiction, unless a documented limit explains it. */
  reportContradiction(message: string): void {
    if (this.#isExcused) return;
    if (this.#mayFork()) this.#excuse('an undetected copy or restore has voted', message);
    else if (this.#didDepartedAdvance())
      this.#excuse('the lost half of the voters continued alone', message);
    else this.#cluster.violated('S23', message);
  }

  /**
   * Notes whether an agent has started on a disk that was rolled back. A restore that it recognizes excuses no fork,
   * unless `--alone` skips the confirmation.
   */
  onReplicaStarted(replica: NameReplica, earlier: NameReplica | undefined): void {
    if (earlier === undefined) return;
    const { member, disk } = replica.node;
    const isRestored = earlier.rows.size > 0 && earlier.rows !== replica.rows;
    const wasUnconfirmed = Boolean(earlier.names.status()?.unconfirmedBy.length);
    if (isRestored || disk.isCopied) this.#restoredMembers.add(member);
    if ((isRestored || wasUnconfirmed) && !disk.isCopied)
      this.#lastUncertainIndex = this.#highestIndex + 1;
  }

  /** Checks that a replica may take part in the log. */
  checkMaySend({ node }: NameReplica): void {
    if (node.state?.isInDoubt)
      this.#cluster.violated('S23', `${node.name} takes part in the name log while it is in doubt`);
    if (this.#cluster.nodesOf(node.member)[0] === node) return;
    // Once this clone is off, its original lacks the clone's votes, as after a restore.
    this.#restoredMembers.add(node.member);
    this.#lastUncertainIndex = this.#highestIndex + 1;
  }

  /** Compares a replica's table with those that other replicas had at the same index. */
  observe({ node, names, rows }: NameReplica): void {
    const status = names.status();
    if (status === undefined) return;
    this.#recordProposal(rows);
    const { index, voters, isUnverified, invalidEntry, rivals } = status;
    if (invalidEntry)
      this.reportContradiction(`${node.name} refuses an entry: ${invalidEntry.detail}`);
    if (rivals.length > 0) this.reportContradiction(`${node.name} reports a fork with ${rivals}`);
    if (isUnverified) this.#checkLoss(node);
    if (this.#statuses.get(node)?.index === index) return;
    const bindings = names.table
      .list(devicePool.name)
      .map(({ name, address }) => `${name}=${address}`);
    const table = { voters, bindings: bindings.sort() };
    const agreedTable = this.#tables.get(index) ?? table;
    const text = tableText(table);
    this.#cluster.say(() => `${node.name} has applied entry ${index} of the name log: ${text}`);
    const expected = this.#allowsCensus(index) ? { ...agreedTable, voters } : agreedTable;
    const contradiction = `entry ${index} gave both [${tableText(agreedTable)}] and [${text}]`;
    if (tableText(expected) !== text) this.reportContradiction(contradiction);
    else if (tableText(agreedTable) !== text)
      this.#cluster.excuse('S23', 'half of the voters were lost', contradiction);
    this.#tables.set(index, table);
    this.#statuses.set(node, status);
    this.#highestIndex = Math.max(this.#highestIndex, index);
  }

  #recordProposal(rows: NameReplica['rows']): void {
    const proposal = proposedVoters(rows);
    if (proposal === undefined) return;
    const [index, voters] = proposal;
    const proposals = this.#proposedVoters.get(index) ?? new Map();
    this.#proposedVoters.set(index, proposals.set(voters.join(), voters));
  }

  /**
   * True if a census may decide this entry again, with the same names but new voters: half of the entry's voters have
   * departed, and all remaining members are behind it. That includes one that had stored only its vote before a crash.
   */
  #allowsCensus(index: number): boolean {
    const isLost = (member: string): boolean => hasDeparted(this.#cluster, member);
    const voters = this.#tables.get(index - 1)?.voters;
    if (voters === undefined || voters.filter(isLost).length * 2 < voters.length) return false;
    return [...this.#statuses].every(
      ([{ member }, status]) => status.index < index || isLost(member),
    );
  }

  /** True until every machine that can still run has applied an entry after the doubted one. */
  #mayFork(): boolean {
    return [...this.#statuses].some(
      ([node, { index }]) => !node.isGone && index <= this.#lastUncertainIndex,
    );
  }

  /**
   * A table may become unverified only if a majority of its voters was lost, or a founder before the table had voters,
   * or half of the voters together with a member that did not vote. The last loses no name by itself, so the checks go on.
   */
  #checkLoss({ name }: Machine): void {
    if (this.#isExcused) return;
    const cluster = this.#cluster;
    const isLost = (member: string): boolean =>
      this.#restoredMembers.has(member) || hasDeparted(cluster, member);
    const isExplained = [...this.#statuses].some(([node, { voters }]) => {
      if (node.isGone) return false;
      if (voters.length === 0) return cluster.genesis.founders.some(({ member }) => isLost(member));
      return voters.filter(isLost).length * 2 > voters.length;
    });
    const message = `the table of ${name} is unverified`;
    if (isExplained) return this.#excuse('a majority of the voters was lost', message);
    this.#halfLossIndex ??= this.#indexOfHalfLoss(isLost);
    if (this.#halfLossIndex === undefined)
      this.reportContradiction(`${message}, although a majority of the voters survived`);
    else cluster.excuse('S23', 'half of the voters were lost');
  }

  /**
   * The entry of a survivor that has lost half of its voters, together with a member that did not vote: one that was
   * force-forgotten or revoked, or one that the next, undecided entry adds, so that a majority of its voters is lost.
   */
  #indexOfHalfLoss(isLost: (member: string) => boolean): number | undefined {
    for (const [{ isGone, replica }, { voters, index }] of this.#statuses) {
      const lost = voters.filter(isLost);
      if (isGone || replica === undefined || lost.length * 2 < voters.length) continue;
      const others = lost.flatMap((voter) => this.#lostGuardians(replica, voter));
      if (others.some((member) => !voters.includes(member))) return index;
      const proposals = [...(this.#proposedVoters.get(index + 1)?.values() ?? [])];
      if (proposals.some((next) => next.filter(isLost).length * 2 > next.length)) return index;
    }
    return undefined;
  }

  /** The force-forgotten or revoked members among a voter's last guardians or, if it had none, its fellow guardians. */
  #lostGuardians(
    { registers, admissions }: NonNullable<Machine['replica']>,
    voter: string,
  ): readonly string[] {
    const members = this.#cluster.nodes.map(({ member }) => member);
    const guardedOwners = members.filter((owner) => registers.hasKept(voter, owner));
    const relatedGuardians =
      registers.latest(voter)?.members.map(({ member }) => member) ??
      members.filter((member) => guardedOwners.some((owner) => registers.hasKept(member, owner)));
    return relatedGuardians.filter(
      (member) => registers.isOverridden(member) || admissions.isRevoked(member),
    );
  }

  /** True if a departed member has applied a later entry, after which the departed voters were a majority. */
  #didDepartedAdvance(): boolean {
    const lostAtIndex = this.#halfLossIndex;
    if (lostAtIndex === undefined) return false;
    const isLost = (member: string): boolean => hasDeparted(this.#cluster, member);
    return [...this.#statuses].some(
      ([{ member }, { index, voters }]) =>
        isLost(member) && index > lostAtIndex && voters.filter(isLost).length * 2 > voters.length,
    );
  }

  #excuse(limit: string, message: string): void {
    this.#isExcused = true;
    this.#cluster.excuse('S23', limit, message);
  }
}

/** True if any running node knows that the member has left, was forgotten or was revoked. */
export function hasDeparted({ nodes }: World, member: string): boolean {
  return nodes.some(
    ({ replica }) => replica?.registers.isGone(member) || replica?.admissions.isRevoked(member),
  );
}
