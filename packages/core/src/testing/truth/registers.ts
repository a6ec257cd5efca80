/**
 * The true estate of each member, derived only from durable writes. Without guardians it is what the member's database
 * stores, and with them what a quorum has accepted.
 *
 * This also checks that no version of a register is decided with two values, that a higher ballot never decides an
 * older version, and that an owner with guardians stores only decided values.
 */
import type { Estate, GuardianSet } from '../../estate/types.ts';
import type { AcceptorRecord } from '../../register/acceptorAnswers.ts';
import { compareBallots, guardianKey, quorumOf } from '../../register/index.ts';
import type { Accepted } from '../../register/messages.ts';
import type { Ballot, Versioned } from '../../register/types.ts';
import type { Machine, Registers, World } from '../contract/index.ts';

/** One decided value of a register. */
interface DecidedValue {
  readonly epoch: number;
  readonly ballot: Ballot;
  readonly version: number;
  readonly estate: Estate;
  /** The current guardians and, if this value ends the epoch, the next ones. */
  readonly sets: readonly GuardianSet[];
}

/** The register of one member that guardians keep. */
interface GuardedRegister {
  /** The guardians that have accepted each proposal, keyed by epoch, ballot and digest. */
  readonly votes: Map<string, Set<string>>;
  /** Digests of what is decided, by version. */
  readonly digests: Map<number, string>;
  /** The epochs and ballots in which a value was decided. */
  readonly ballots: Set<string>;
  latest: DecidedValue | undefined;
  /** The id of the owner's database that stored the register before it had guardians. */
  initialStoreId: string | undefined;
}

/** Tracks the true value of each register in one cluster. */
export class SimRegisters implements Registers<Machine> {
  private readonly cluster: World;
  private readonly unguardedEstates = new Map<Machine, Estate>();
  private readonly guardedRegisters = new Map<string, GuardedRegister>();
  /** The member and ballot of each write to a register that had no guardians yet. */
  private readonly unguardedWrites = new Set<string>();

  constructor(cluster: World) {
    this.cluster = cluster;
  }

  stored(node: Machine, { ballot, estate }: Versioned, isFault = false): void {
    const register = this.guardedRegisters.get(node.member);
    const writeKey = `${node.member} ${ballotText(1, ballot)}`;
    if (register === undefined) {
      this.unguardedWrites.add(writeKey);
      return this.setEstate(node, estate);
    }
    // Allow the new register with which a member starts after it lost its database, as long as that register owns
    // nothing.
    const hasNewStore =
      register.initialStoreId !== undefined && register.initialStoreId !== node.disk.storeId;
    if (hasNewStore && estate.guardians.epoch <= 1 && estate.holdings.length === 0) return;
    // An owner may read back, and store again, a value that it wrote before it had guardians.
    if (estate.guardians.epoch <= 1 && this.unguardedWrites.has(writeKey)) return;
    if (isFault || register.ballots.has(ballotText(estate.guardians.epoch, ballot))) return;
    this.cluster.violated(
      'linearizable',
      `${node.name} stores ${ballotText(estate.guardians.epoch, ballot)} as its register, which its guardians never decided`,
    );
  }

  accepted(record: AcceptorRecord<Estate>, accepted: Accepted<Estate>): void {
    const { owner, set, guardian } = record;
    const { ballot, digest } = accepted;
    const register = this.getOrCreate(owner);
    if (set.epoch === 1 && guardian.member === owner) register.initialStoreId = guardian.store;
    const key = `${ballotText(set.epoch, ballot)} ${digest}`;
    const votes = register.votes.get(key) ?? new Set();
    register.votes.set(key, votes.add(guardianKey(guardian)));
    if (votes.size === quorumOf(set)) this.onDecided(register, record, accepted);
  }

  all(): readonly Estate[] {
    const guardedEstates = [...this.guardedRegisters.values()].flatMap(
      ({ latest }) => latest?.estate ?? [],
    );
    return [...this.unguardedEstates.values(), ...guardedEstates];
  }

  of(member: string): readonly Estate[] {
    const latest = this.guardedRegisters.get(member)?.latest;
    if (latest !== undefined) return [latest.estate];
    return this.cluster.nodesOf(member).flatMap((node) => this.unguardedEstates.get(node) ?? []);
  }

  setsOf(member: string): readonly GuardianSet[] {
    return this.guardedRegisters.get(member)?.latest?.sets ?? [];
  }

  private getOrCreate(owner: string): GuardedRegister {
    const known = this.guardedRegisters.get(owner);
    if (known !== undefined) return known;
    const register = {
      votes: new Map(),
      digests: new Map(),
      ballots: new Set<string>(),
      latest: undefined,
      initialStoreId: undefined,
    };
    this.guardedRegisters.set(owner, register);
    return register;
  }

  private onDecided(
    register: GuardedRegister,
    { owner, set }: AcceptorRecord<Estate>,
    { ballot, digest, cell }: Accepted<Estate>,
  ): void {
    const { version, value, next } = cell;
    const { latest, digests, ballots } = register;
    const earlierDigest = digests.get(version);
    ballots.add(ballotText(set.epoch, ballot));
    digests.set(version, digest);
    if (earlierDigest !== undefined && earlierDigest !== digest) {
      return this.cluster.violated(
        'linearizable',
        `two values of version ${version} of the register of ${owner} are decided: S2 and S3 require exactly one`,
      );
    }
    const ballotOrder =
      latest && (set.epoch - latest.epoch || compareBallots(ballot, latest.ballot));
    if (
      latest !== undefined &&
      ballotOrder !== undefined &&
      !this.isReplacedByCensus(owner, set, latest)
    ) {
      const isOlder = version < latest.version;
      if (ballotOrder > 0 ? isOlder : version > latest.version) {
        return this.cluster.violated(
          'linearizable',
          `the register of ${owner} decided version ${version} in ${ballotText(set.epoch, ballot)} and ${latest.version} in ${ballotText(latest.epoch, latest.ballot)}: one of the two decisions was lost`,
        );
      }
      if (ballotOrder <= 0) return;
    }
    const sets = next === undefined ? [set] : [set, next];
    register.latest = { epoch: set.epoch, ballot, version, estate: value, sets };
    const [node] = this.cluster.nodesOf(owner);
    if (node !== undefined) this.setEstate(node, value, latest?.estate);
  }

  /**
   * True if a census made the owner its own only guardian (`set`), in an epoch that the register had already reached.
   * That is excused if force-forgotten guardians had reached the epoch without the owner's knowledge.
   */
  private isReplacedByCensus(
    owner: string,
    set: GuardianSet,
    { epoch, sets: [lostSet] }: DecidedValue,
  ): boolean {
    if (set.epoch > epoch || lostSet === undefined || set.members.length > 1) return false;
    const { cluster } = this;
    const restoredSet = cluster.nodesOf(owner)[0]?.replica?.registers.givenBack(owner);
    const survivors = lostSet.members.filter(({ member }) => !cluster.givenUp.members.has(member));
    if (restoredSet?.epoch !== set.epoch || survivors.length >= quorumOf(lostSet)) return false;
    cluster.excuse('linearizable', 'a change that only force-forgotten members knew');
    return true;
  }

  /** Records a new true estate for this node's member, and tells the checkers. */
  private setEstate(node: Machine, after: Estate, before = this.unguardedEstates.get(node)): void {
    if (this.guardedRegisters.has(node.member)) this.unguardedEstates.delete(node);
    else this.unguardedEstates.set(node, after);
    if (before !== after) this.cluster.registered(node, before, after);
  }
}

function ballotText(epoch: number, { counter, proposer, bootNonce }: Ballot): string {
  return `epoch ${epoch} ballot ${counter}/${proposer}/${bootNonce}`;
}
