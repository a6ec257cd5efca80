/** Creates the replicas of one cluster. They share one validator, so that each entry is validated only once. */

import { readCheckpoint } from '../../checkpoint/index.ts';
import { fakeDigest, fakeSigner, fakeVerify } from '../../crypto/index.ts';
import type { MemberId, NetworkId, Signer } from '../../crypto/types.ts';
import {
  signAddition,
  signAdmission,
  signProperties,
  signRevocation,
  signRuling,
} from '../../entries/index.ts';
import { type GiveUpOrder, type Order, signGiveUp, signOrder } from '../../entries/order.ts';
import type {
  ClusterEntry,
  MembershipEntry,
  RecordBody,
  RecordId,
  Role,
  RulingBody,
  SignedEntry,
} from '../../entries/types.ts';
import { genesisRecords, networkIdOf } from '../../membership/genesis.ts';
import { Admissions } from '../../membership/index.ts';
import type { Genesis } from '../../membership/types.ts';
import type { Pool, Properties } from '../../pool/types.ts';
import { adoptCheckpoint } from '../../replica/checkpoints.ts';
import { UnsharedContent } from '../../replica/content.ts';
import {
  createEntryCheck,
  createLedger,
  createPlainReplica,
  type Encoding,
  type EntryCheck,
  type Ledger,
  plainEncoding,
} from '../../replica/index.ts';
import type { Replica, Update, Vector } from '../../replica/types.ts';
import { must } from '../../result.ts';
import type { ClusterOptions, Disk, Machine, Replicas } from '../contract/index.ts';
import { DiskMemory, type Handover, ReplicaMemory, SharedMemory } from '../machine/index.ts';
import { SharedReplica, Shelf } from '../shelf/index.ts';
import { authorityName, memberIdAt } from './genesis.ts';
import { sharedRules } from './sharedRules.ts';

/**
 * All admissions and revocations of a simulated cluster, whose authority is not a node. Unless a sponsor is given, the
 * authority admits every third node as a sponsor, which admits the next two. The founder acts as the first sponsor, so
 * a cluster has every kind of membership proof.
 */
class SimAdmissions {
  private readonly network: NetworkId;
  private readonly nonce: string;
  private readonly pools: readonly Pool[];
  private readonly admissions: Admissions;
  /** The proof of membership with which each member first starts. */
  private readonly proofs = new Map<MemberId, readonly MembershipEntry[]>();

  constructor(genesis: Genesis, network: NetworkId) {
    this.nonce = genesis.nonce;
    this.pools = genesis.pools;
    this.network = network;
    this.admissions = new Admissions(genesis);
  }

  /** A member's proof of membership. Empty for founders and non-members. */
  proofOf(member: MemberId): readonly MembershipEntry[] {
    return this.proofs.get(member) ?? [];
  }

  /**
   * Admits the node with this index, through `sponsor` or else its default sponsor. The founder replaces a default
   * sponsor for which `isOut` is true.
   */
  admit(
    index: number,
    sponsor?: Machine,
    isOut: (member: MemberId) => boolean = () => false,
    isEphemeral = false,
  ): void {
    const member = memberIdAt(this.pools, index);
    if (this.admissions.isAdmitted(member)) return;
    if (index % 3 === 0 && sponsor === undefined)
      this.sign(authorityName, member, 'sponsor', isEphemeral);
    else
      this.sign(
        sponsor?.member ?? this.defaultSponsor(index, isOut),
        member,
        'member',
        isEphemeral,
      );
    const proof = sponsor?.replica?.admissions.proofOf(sponsor.member);
    // The sponsor may have been promoted during the run.
    for (const entry of proof ?? []) this.admissions.add(entry);
    const memberProof = this.admissions.proofOf(member) ?? [];
    this.proofs.set(
      member,
      proof === undefined ? memberProof : [...proof, ...memberProof.slice(-1)],
    );
  }

  /** The authority's entries that readmit the members that this one sponsored, and then revoke it. */
  revoke(member: MemberId): readonly MembershipEntry[] {
    const { network } = this;
    const authority = fakeSigner(authorityName);
    const readmissions = this.admissions
      .signedBy(member)
      .flatMap(({ type, body }) =>
        type === 'admission' ? [signAdmission(authority, { ...body, sequence: 2 })] : [],
      );
    const entries = [...readmissions, signRevocation(authority, { network, member, sequence: 1 })];
    for (const entry of entries) this.admissions.add(entry);
    return entries;
  }

  private defaultSponsor(index: number, isUnavailable: (member: MemberId) => boolean): MemberId {
    const sponsor = memberIdAt(this.pools, index - (index % 3));
    return this.admissions.mayAdmit(sponsor) && !isUnavailable(sponsor)
      ? sponsor
      : memberIdAt(this.pools, 0);
  }

  private sign(writer: MemberId, member: MemberId, role: Role, isEphemeral: boolean): void {
    const { network, nonce: salt } = this;
    const signer: Signer = fakeSigner(writer);
    const body = { network, member, sequence: 1, role, salt };
    this.admissions.add(signAdmission(signer, isEphemeral ? { ...body, ephemeral: true } : body));
  }
}

type ReplicaOptions = Pick<
  ClusterOptions,
  'replica' | 'encoding' | 'areReplicasShared' | 'checkpoints'
>;

/** Creates the replicas of one cluster, and signs entries as its authority. */
export class SimReplicas implements Replicas {
  private readonly network: NetworkId;
  private readonly roots: readonly RecordBody[];
  private readonly genesis: Genesis;
  private readonly check: EntryCheck;
  private readonly createReplica: ClusterOptions['replica'];
  private readonly encoding: Encoding;
  private readonly hasCheckpoints: boolean;
  /** The cache of shared replicas, with `areReplicasShared`. */
  readonly shelf: Shelf | undefined;
  /** The sequence number of the authority's latest entry about pools. */
  private poolSequence = 0;
  /** The cluster's admissions and revocations. */
  readonly admissions: SimAdmissions;
  /** Creates the register rules of the node with a given signer. */
  readonly rules: ReturnType<typeof sharedRules>;

  /** The option `replica` replaces the plain replica with another kind, and `encoding` must match it. */
  constructor(
    genesis: Genesis,
    { replica, encoding, areReplicasShared, checkpoints }: ReplicaOptions,
  ) {
    this.hasCheckpoints = checkpoints !== undefined;
    this.network = networkIdOf(genesis);
    this.roots = genesisRecords(genesis);
    this.genesis = genesis;
    this.admissions = new SimAdmissions(genesis, this.network);
    this.check = createEntryCheck(this.network, fakeVerify);
    this.createReplica = replica;
    this.rules = sharedRules(this.network, fakeVerify);
    this.encoding = encoding ?? plainEncoding;
    if (areReplicasShared)
      this.shelf = new Shelf(() => UnsharedContent.empty(this.ledger(), fakeDigest));
  }

  load(signer: Signer, disk: Disk): Replica {
    const replica = this.empty(signer, disk.storeId, disk.checkpoint);
    for (const update of disk.updates) replica.receive(update);
    return replica;
  }

  birth(signer: Signer, storeId: string): readonly Update[] {
    const proof = this.empty(signer, storeId).prepare(this.admissions.proofOf(signer.member));
    return proof === undefined ? [] : [proof];
  }

  revoke(member: MemberId): readonly MembershipEntry[] {
    return this.admissions.revoke(member);
  }

  change(
    pool: string,
    properties: Properties,
    sequence: number = this.poolSequence + 1,
  ): ClusterEntry {
    this.poolSequence = Math.max(this.poolSequence, sequence);
    const body = { network: this.network, pool, sequence, properties };
    return signProperties(fakeSigner(authorityName), body);
  }

  want(pool: Pool, grows?: string, sequence: number = this.poolSequence + 1): ClusterEntry {
    this.poolSequence = Math.max(this.poolSequence, sequence);
    const body = { network: this.network, sequence, pool, ...(grows && { grows }) };
    return signAddition(fakeSigner(authorityName), body);
  }

  rule(body: RulingBody): ClusterEntry {
    return signRuling(fakeSigner(authorityName), body);
  }

  order(member: MemberId): Order {
    return signOrder(this.network, fakeSigner(authorityName), member);
  }

  giveUp(member: MemberId, heir: MemberId): GiveUpOrder {
    return signGiveUp(this.network, fakeSigner(authorityName), { member, heir });
  }

  /** Creates the cache that carries a node's replica across restarts. */
  memory(signer: Signer): Handover {
    const { shelf, check } = this;
    if (shelf !== undefined)
      return new SharedMemory(({ storeId }) => new SharedReplica(shelf, signer, storeId, check));
    if (this.hasCheckpoints) return new DiskMemory((disk) => this.load(signer, disk));
    return new ReplicaMemory({
      ledger: () => this.ledger(),
      load: (disk) => this.load(signer, disk),
    });
  }

  published(signer: Signer, storeId: string, id: RecordId, entry: SignedEntry): Update {
    const proof = this.admissions.proofOf(signer.member);
    return this.encoding.update({ network: this.network, signer, storeId, proof, id, entry });
  }

  vectorOf(next: ReadonlyMap<number, number>): Vector {
    return this.encoding.vector(next);
  }

  private ledger(): Ledger {
    const { network, roots, genesis } = this;
    return createLedger({ network, roots, trust: genesis, verify: fakeVerify });
  }

  empty(signer: Signer, storeId: string, checkpoint?: Uint8Array): Replica {
    const replica = this.create(signer, storeId);
    if (checkpoint !== undefined) adoptCheckpoint(replica, must(readCheckpoint(checkpoint)));
    return replica;
  }

  private create(signer: Signer, storeId: string): Replica {
    const { network, check } = this;
    const parts = { network, storeId, verify: fakeVerify, ledger: this.ledger() };
    if (this.createReplica !== undefined) return this.createReplica({ ...parts, signer });
    return createPlainReplica({ ...parts, member: signer.member, check, digest: fakeDigest });
  }
}
