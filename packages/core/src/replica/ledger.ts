// The ledger is the state derived from the replicated set: the ownership view, the registers' guardians, the members,
// the pools and the dispute resolutions. Each depends only on which entries the set has. The view relies on the
// register book to verify certificates, and applies the dispute resolutions.
import { type Checkpoint, Proposals, voteEnvelopeOwner } from '../checkpoint/index.ts';
import type { Verify } from '../crypto/index.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import type {
  MembershipEntry,
  RecordBody,
  SignedEntry,
  SignedRecord,
  SignedRegister,
} from '../entries/index.ts';
import { Fences, isFenceStatementEntry } from '../fence/index.ts';
import { Admissions, type TrustRoots } from '../membership/admissions.ts';
import { FeatureLevels, isLevelEntry } from '../membership/levels.ts';
import { isPinEntry, Pins } from '../membership/pins.ts';
import { Pools } from '../membership/pools.ts';
import { Rulings } from '../membership/resolutions.ts';
import type { Genesis } from '../membership/types.ts';
import { createView, type OwnershipView, type ViewChange } from '../ownership/index.ts';
import { createRegisterBook, decodeProof, type RegisterBook } from '../register/index.ts';

/** The state derived from the replicated set, such as the owners of addresses, the guardians, members and pools. */
export interface Ledger {
  readonly view: OwnershipView;
  readonly registers: RegisterBook;
  readonly admissions: Admissions;
  readonly pools: Pools;
  readonly rulings: Rulings;
  readonly fences: Fences;
  readonly levels: FeatureLevels;
  readonly pins: Pins;
  readonly network: NetworkId;
  readonly checkpoint?: Checkpoint | undefined;
  readonly proposals: Proposals;
  /**
   * Creates a new ledger of the same cluster, which starts from the checkpoint or, without one, from the genesis. The
   * caller must then add the entries of the checkpoint's base.
   */
  readonly restart: (checkpoint: Checkpoint | undefined) => Ledger;
}

/** Options of `createLedger`. */
export interface LedgerOptions {
  readonly network: NetworkId;
  /** The root records, which the genesis implies. They are active from the start. */
  readonly roots: readonly RecordBody[];
  readonly verify: Verify;
  /** The founders, authorities and pools that the genesis names. */
  readonly trust: TrustRoots & Pick<Genesis, 'pools'>;
}

const noChange: ViewChange = { changed: [], disputes: [] };

/** Creates a ledger with only the genesis. Throws if root records overlap or belong to another cluster. */
export function createLedger(options: LedgerOptions): Ledger {
  return ledgerFrom(options, undefined);
}

/** True for a member of which only the tombstone is left. */
export function isRetiredIn({ checkpoint }: Ledger, member: MemberId): boolean {
  return checkpoint?.base.tombstones.has(member) === true;
}

function ledgerFrom(options: LedgerOptions, checkpoint: Checkpoint | undefined): Ledger {
  const { network, roots, verify, trust } = options;
  const base = checkpoint?.base;
  const admissions = new Admissions(trust);
  const { ever: authorities } = admissions.authorities;
  const registers = createRegisterBook(network, { authorities, verify }, base);
  const certifierOf = registers.vouchedBy.bind(registers);
  const view = createView({
    network,
    roots,
    certified: certifierOf,
    registerOf: registerOwnerOf,
    authorities,
    base,
  });
  const pools = new Pools(trust.pools, admissions.authorities, view);
  const rulings = new Rulings(admissions.authorities);
  const fences = new Fences(admissions, registers, pools, verify);
  const levels = new FeatureLevels(trust.pools, verify);
  const pins = new Pins({ admissions, registers, verify });
  const proposals = new Proposals((base?.generation ?? 0) + 1, verify);
  const ledgerFromCheckpoint = (next: Checkpoint | undefined): Ledger => ledgerFrom(options, next);
  const checkpointFields = { network, checkpoint, proposals, restart: ledgerFromCheckpoint };
  return { view, registers, admissions, pools, rulings, fences, levels, pins, ...checkpointFields };
}

function registerOwnerOf({ certificate }: SignedRecord): MemberId | undefined {
  const proof = certificate && decodeProof(certificate);
  return proof?.ok ? proof.value.owner : undefined;
}

/**
 * Adds a verified entry, and returns the change of the view, including that from records which waited for this entry.
 * `position.entry` must stay readable for the ledger's lifetime.
 */
export function addToLedger(
  ledger: Ledger,
  entry: SignedEntry,
  position: Readonly<{ entry: SignedEntry }> = { entry },
): ViewChange {
  const { view, pools, rulings } = ledger;
  ledger.levels.add(entry);
  switch (entry.type) {
    case 'ownership':
      return view.add(entry);
    case 'register':
      return isLevelEntry(entry) ? noChange : addProof(ledger, entry, position);
    case 'member':
      return noChange;
    case 'properties':
    case 'addition':
      pools.add(entry);
      return noChange;
    case 'ruling':
      rulings.add(entry);
      view.uphold(rulings.standing);
      return noChange;
    default:
      return addMembership(ledger, entry);
  }
}

/** Adds a register proof, or a checkpoint vote, fence statement or pin statement that is encoded as one. */
function addProof(
  { view, registers, fences, pins, proposals }: Ledger,
  entry: SignedRegister,
  position: Readonly<{ entry: SignedEntry }>,
): ViewChange {
  if (entry.body.owner === voteEnvelopeOwner) {
    proposals.add(entry);
    return noChange;
  }
  if (isFenceStatementEntry(entry)) {
    fences.add(entry);
    return noChange;
  }
  if (isPinEntry(entry)) {
    pins.add(entry);
    return noChange;
  }
  if (!registers.add(entry, position)) return noChange;
  if (registers.isGone(entry.body.owner)) fences.recheck();
  return view.recheck(entry.body.owner);
}

/** Adds a membership entry, and re-evaluates the fences, dispute resolutions and orders that depend on membership. */
function addMembership(ledger: Ledger, entry: MembershipEntry): ViewChange {
  const { view, registers, admissions, rulings } = ledger;
  if (entry.type === 'admission' && isRetiredIn(ledger, entry.body.member)) return noChange;
  const { ever } = admissions.authorities;
  const authorityCount = ever.size;
  admissions.add(entry);
  ledger.fences.recheck();
  view.uphold(rulings.standing);
  if (ever.size === authorityCount) return noChange;
  registers.recheck();
  return view.recheck();
}
