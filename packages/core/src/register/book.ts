/**
 * Derives each register's guardians, and whether it has ended, from the proofs in the replicated set.
 *
 * Guarantees: the result only grows, and does not depend on the order or repetition of proofs. A certificate counts if
 * a quorum of a proven guardian set of its epoch voted for it. In epoch 1 the owner is the only guardian, so its vote
 * suffices. Each later set is named by the previous epoch's reconfiguration.
 *
 * If a register has lost its quorum, an override ordered by an authority replaces the certificate. The override waits
 * until its ordering key is known to be an authority. A Byzantine owner can prove several sets for one epoch: all are
 * kept, and any of them can back a certificate.
 */

import type { MemberId, NetworkId } from '../crypto/types.ts';
import type { GiveUpOrder, GiveUpTrust } from '../entries/order.ts';
import type { SignedEntry, SignedRecord, SignedRegister } from '../entries/types.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';
import { internString } from '../intern.ts';
import { appendItem } from '../shortLists.ts';
import {
  type Certificate,
  certifiedDigest,
  decodeCertificate,
  decodeProof,
  isCertified,
  vouchesFor,
} from './certificate.ts';
import { ProvenGuardianSets } from './knownSets.ts';
import { isOverrideValid, type Override, overrideVouches } from './override.ts';
import { guardianSetText } from './quorum.ts';
import type { RegisterBook, StopProof } from './types.ts';

/** A certificate, and a reference to the entry that contains it. */
interface CertificateEntry {
  readonly certificate: Certificate;
  readonly place: Readonly<{ entry: SignedEntry }>;
}

/** A reconfiguration, and a reference to the entry from which its votes can be decoded. */
interface KnownReconfiguration {
  readonly epoch: number;
  /** The first digits of the reconfiguration's digest. */
  readonly digestPrefix: string;
  readonly place: CertificateEntry['place'];
}

/** How many epochs before the latest keep their reconfigurations in memory. */
const retainedEpochs = 2;

/**
 * Hex digits that tell the reconfigurations of one epoch apart. In V8, a longer slice would keep the whole digest in
 * memory.
 */
const digestPrefixLength = 12;

/**
 * Keeps the reconfigurations of each register's last few epochs, to seed guardians that missed one. No guardian asks
 * about older epochs. The methods' parameter `latest` is the register's latest known epoch.
 */
class KnownReconfigurations {
  private readonly network: NetworkId;
  private readonly reconfigurations = new Map<MemberId, readonly KnownReconfiguration[]>();

  constructor(network: NetworkId) {
    this.network = network;
  }

  add({ certificate, place }: CertificateEntry, latest: number): void {
    const { owner, epoch } = certificate;
    if (isOldEpoch(epoch, latest)) return;
    const known = this.reconfigurations.get(owner) ?? [];
    const digestPrefix = certifiedDigest(this.network, certificate).slice(0, digestPrefixLength);
    if (known.some((each) => each.epoch === epoch && each.digestPrefix === digestPrefix)) return;
    // Drop old reconfigurations to bound memory: a long-lived member changes guardians often, and each reconfiguration
    // has several votes.
    const others = known.filter((each) => !isOldEpoch(each.epoch, latest));
    this.reconfigurations.set(
      internString(owner),
      appendItem(others, { epoch, digestPrefix, place }),
    );
  }

  of(owner: MemberId, epoch: number, latest: number): readonly StopProof[] {
    if (isOldEpoch(epoch, latest)) return [];
    const known = (this.reconfigurations.get(owner) ?? []).filter((each) => each.epoch === epoch);
    return known.flatMap(({ place: { entry } }) => {
      const decoded =
        entry.type === 'register' ? decodeCertificate(entry.body.certificate) : undefined;
      if (!decoded?.ok) return [];
      const { ballot, votes, head } = decoded.value;
      const digest = certifiedDigest(this.network, decoded.value);
      return head.next === undefined ? [] : [{ ballot, digest, votes, next: head.next }];
    });
  }
}

function isOldEpoch(epoch: number, latest: number): boolean {
  return latest > epoch + retainedEpochs;
}

/**
 * Creates a `RegisterBook`, empty or from a checkpoint (`base`). Proofs are untrusted input, so the book ignores
 * invalid ones and never throws. `trust.authorities` may grow: see `RegisterBook.recheck`.
 */
export function createRegisterBook(
  network: NetworkId,
  trust: GiveUpTrust,
  base?: CheckpointedRegisters,
): RegisterBook {
  return new ProofIndex(network, trust, base);
}

/** The state of the registers according to a checkpoint. It is trusted without proofs. */
interface CheckpointedRegisters {
  readonly guardians: ReadonlyMap<MemberId, readonly GuardianSet[]>;
  readonly ended: ReadonlyMap<MemberId, unknown>;
  readonly tombstones: { has(member: MemberId): boolean };
}

class ProofIndex implements RegisterBook {
  private readonly network: NetworkId;
  private readonly trust: GiveUpTrust;
  private readonly sets = new ProvenGuardianSets();
  private readonly reconfigurations: KnownReconfigurations;
  private readonly departed = new Set<MemberId>();
  readonly overridden = new Map<MemberId, GiveUpOrder>();
  /** The members that each census force-forgot, by its heir and Merkle root. */
  private readonly censuses = new Map<string, Set<MemberId>>();
  private readonly restoredSets = new Map<MemberId, GuardianSet>();
  /** Certificates that no proven guardian set backs yet, by owner and epoch. */
  private readonly waiting = new Map<string, CertificateEntry[]>();
  /** Overrides whose ordering key is not known to be an authority yet, by that key. */
  private readonly pendingOverrides = new Map<MemberId, Override[]>();

  private readonly retired: CheckpointedRegisters['tombstones'] | undefined;

  constructor(network: NetworkId, trust: GiveUpTrust, base: CheckpointedRegisters | undefined) {
    this.network = network;
    this.trust = trust;
    this.reconfigurations = new KnownReconfigurations(network);
    this.retired = base?.tombstones;
    for (const [owner, sets] of base?.guardians ?? [])
      for (const set of sets) this.sets.add(owner, set);
    for (const owner of base?.ended.keys() ?? []) this.markDeparted(owner);
  }

  add(entry: SignedRegister, place: CertificateEntry['place'] = { entry }): boolean {
    const { body } = entry;
    if (body.network !== this.network || this.retired?.has(body.owner)) return false;
    const decoded = decodeProof(body.certificate);
    if (!decoded.ok || decoded.value.owner !== body.owner) return false;
    const proof = decoded.value;
    return 'kind' in proof
      ? this.applyOverride(proof)
      : this.applyCertificates([{ certificate: proof, place }]);
  }

  recheck(): void {
    for (const [by, overrides] of this.pendingOverrides) {
      if (!this.trust.authorities.has(by)) continue;
      this.pendingOverrides.delete(by);
      for (const override of overrides) this.applyOverride(override);
    }
  }

  latest(owner: MemberId): GuardianSet | undefined {
    return this.sets.latest(owner);
  }

  setOf(owner: MemberId, epoch: number): GuardianSet | undefined {
    return this.sets.of(owner, epoch)[0];
  }

  stopsOf(owner: MemberId, epoch: number): readonly StopProof[] {
    return this.reconfigurations.of(owner, epoch, this.sets.latestEpoch(owner));
  }

  hasKept(member: MemberId, owner: MemberId): boolean {
    return this.sets.wasGuardian(owner, member);
  }

  keptBy(guardian: Guardian): number {
    return this.sets.registerCount(guardian);
  }

  isGone(member: MemberId): boolean {
    return this.departed.has(member) || this.retired?.has(member) === true;
  }

  isOverridden(member: MemberId): boolean {
    return this.overridden.has(member);
  }

  overriddenWith(member: MemberId): readonly MemberId[] {
    const members = [...this.censuses.values()].flatMap((each) =>
      each.has(member) ? [...each] : [],
    );
    return [...new Set(members)].filter((each) => each !== member).sort();
  }

  givenBack(owner: MemberId): GuardianSet | undefined {
    return this.restoredSets.get(owner);
  }

  vouchedBy({ body, certificate: bytes }: SignedRecord): MemberId | undefined {
    const decoded = bytes === undefined ? undefined : decodeProof(bytes);
    if (decoded === undefined || !decoded.ok) return undefined;
    const proof = decoded.value;
    const isProven =
      'kind' in proof
        ? overrideVouches(proof, body) && this.isSigned(proof)
        : vouchesFor(proof, body) && this.certifyingSet(proof) !== undefined;
    return isProven ? proof.owner : undefined;
  }

  private isSigned(override: Override): boolean {
    return isOverrideValid(this.network, this.trust, override);
  }

  private markDeparted(owner: MemberId): void {
    if (!this.departed.has(owner)) this.sets.markDeparted(owner);
    this.departed.add(internString(owner));
  }

  /** Applies an override, which ends a register or makes its owner its only guardian. True if that is new. */
  private applyOverride(override: Override): boolean {
    const { owner, next, order } = override;
    if (!this.trust.authorities.has(order.by)) {
      this.pendingOverrides.getOrInsertComputed(order.by, () => []).push(override);
      return false;
    }
    if (!this.isSigned(override)) return false;
    if (next !== undefined) {
      if (supersedesGuardianSet(next, this.restoredSets.get(owner)))
        this.restoredSets.set(owner, next);
      if (!this.sets.add(owner, next)) return false;
      this.applyCertificates(this.takeDeferred(owner, next.epoch));
      return true;
    }
    this.censuses
      .getOrInsertComputed(`${override.heir} ${override.records}`, () => new Set())
      .add(owner);
    const known = this.overridden.get(owner);
    if (known === undefined || orderSortKey(order) < orderSortKey(known))
      this.overridden.set(owner, order);
    this.markDeparted(owner);
    return known === undefined;
  }

  /**
   * Applies each certificate whose votes come from a proven set of guardians. If a certificate proves the next set, the
   * certificates that waited for that set are applied too, without recursion because chains can be long. Returns true
   * if a new set or seal was learned.
   */
  private applyCertificates(first: readonly CertificateEntry[]): boolean {
    let hasAddedProof = false;
    const entriesToProcess = [...first];
    for (let next = entriesToProcess.pop(); next !== undefined; next = entriesToProcess.pop()) {
      const { certificate } = next;
      const set = this.certifyingSet(certificate);
      if (set === undefined) {
        this.defer(next);
        continue;
      }
      const { owner, epoch, head } = certificate;
      // Store the guardian set of epoch 1, which only `setOf` needs. The set of a later epoch is already known from the
      // previous epoch's reconfiguration.
      if (epoch === 1) this.sets.add(owner, set);
      if (head.sealed && !this.departed.has(owner)) {
        this.markDeparted(owner);
        hasAddedProof = true;
      }
      if (head.next?.epoch !== epoch + 1) continue;
      this.reconfigurations.add(next, this.sets.latestEpoch(owner));
      if (!this.sets.add(owner, head.next)) continue;
      hasAddedProof = true;
      entriesToProcess.push(...this.takeDeferred(owner, epoch + 1));
    }
    return hasAddedProof;
  }

  /**
   * Returns the set of guardians of which a quorum signed the certificate's votes, or undefined if no known set fits.
   */
  private certifyingSet(certificate: Certificate): GuardianSet | undefined {
    const { owner, epoch } = certificate;
    const sets = epoch === 1 ? ownerOnlySets(certificate) : this.sets.of(owner, epoch);
    return sets.find((set) => isCertified(this.network, this.trust.verify, certificate, set));
  }

  private defer(item: CertificateEntry): void {
    const { owner, epoch } = item.certificate;
    this.waiting.getOrInsertComputed(ownerEpochKey(owner, epoch), () => []).push(item);
  }

  private takeDeferred(owner: MemberId, epoch: number): readonly CertificateEntry[] {
    const key = ownerEpochKey(owner, epoch);
    const deferred = this.waiting.get(key) ?? [];
    this.waiting.delete(key);
    return deferred;
  }
}

/**
 * Returns the possible guardian sets of epoch 1, in which the owner is its own only guardian. There is one set for each
 * store id under which the owner voted in this certificate.
 */
function ownerOnlySets({ owner, votes }: Certificate): readonly GuardianSet[] {
  return votes
    .filter(({ guardian }) => guardian.member === owner)
    .map(({ guardian }) => ({ epoch: 1, members: [guardian] }));
}

/** Sort key of orders to force-forget one member. Every node picks the order with the smallest heir id. */
function orderSortKey({ heir, by }: GiveUpOrder): string {
  return `${heir} ${by}`;
}

/** True if `set` replaces `known`. The higher epoch wins, then the smaller `guardianSetText`, so all nodes agree. */
function supersedesGuardianSet(set: GuardianSet, known: GuardianSet | undefined): boolean {
  if (known?.epoch !== set.epoch) return set.epoch > (known?.epoch ?? 0);
  return guardianSetText(set) < guardianSetText(known);
}

function ownerEpochKey(owner: MemberId, epoch: number): string {
  return `${owner} ${epoch}`;
}
