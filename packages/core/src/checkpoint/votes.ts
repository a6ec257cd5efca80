/**
 * Proposals for the next checkpoint, and the support and votes for them. They travel in envelopes: see
 * `entries/envelope.ts`.
 */

import { encode } from 'cborg';
import * as z from 'zod';
import {
  concat,
  type MemberId,
  type NetworkId,
  type Signer,
  signatureLength,
  type Verify,
} from '../crypto/index.ts';
import { bytesField, type Envelope, readEnvelope, signEnvelope } from '../entries/envelope.ts';
import type { SignedRegister } from '../entries/index.ts';
import { idShape } from '../entries/shapeFields.ts';
import type { Work } from '../work.ts';
import type { Checkpoint } from './types.ts';

/** The placeholder `owner` that marks a register entry as a checkpoint proposal, support or vote. */
export const voteEnvelopeOwner = 'checkpoint-vote';

/** Bytes per part of an encoded cut. Each part must fit into one entry. */
const cutPartBytes = 15_000;

/** Maximum parts of one cut: enough for the longest state vector. */
const maxCutParts = 128;

/** A cluster with fewer living members makes no checkpoints. */
export const minVoters = 3;

/** What members vote on: the id of a proposed base, in one round of one generation. */
export interface ProposalRef {
  readonly generation: number;
  readonly round: number;
  readonly id: string;
}

/** A proposed checkpoint, with the support, votes and cuts that the replicated set has for it. */
export interface Proposal extends ProposalRef {
  readonly supporters: ReadonlySet<MemberId>;
  readonly votes: ReadonlyMap<MemberId, Uint8Array>;
  /** The encoded cut, by proposer. A faulty member can attach a wrong cut to any choice. */
  readonly cuts: ReadonlyMap<MemberId, Uint8Array>;
}

/**
 * The number of votes that decide a checkpoint. From four voters up, any two quorums share two members, so one
 * Byzantine or rolled-back member cannot cause two checkpoints to be decided.
 */
export function checkpointQuorum(voters: number): number {
  return voters <= minVoters ? 2 : Math.floor((voters + 1) / 2) + 1;
}

type CutPart = readonly [index: number, count: number, bytes: Uint8Array];

/** A member's statement about a proposed checkpoint: one part of the encoded cut, its support, or its vote (null). */
type VoteStatement = CutPart | 'support' | null;

function signingBytes(
  network: NetworkId,
  choice: ProposalRef,
  statement: VoteStatement,
): Uint8Array {
  const { generation, round, id } = choice;
  return encode(['hedgerow/checkpoint-vote/1', network, generation, round, id, statement]);
}

/** Returns the bytes that a member signs to vote for a proposed checkpoint. */
export function voteBytes(network: NetworkId, choice: ProposalRef): Uint8Array {
  return signingBytes(network, choice, null);
}

function signStatement(
  signer: Signer,
  network: NetworkId,
  choice: ProposalRef,
  statement: VoteStatement,
): SignedRegister {
  const { generation, round, id } = choice;
  const bytesToSign = signingBytes(network, choice, statement);
  return signEnvelope(
    signer,
    { network, owner: voteEnvelopeOwner },
    [generation, round, id, statement],
    bytesToSign,
  );
}

/** Signs support for a proposed checkpoint. Support is the first phase of a round, and votes are the second. */
export function signSupport(
  signer: Signer,
  network: NetworkId,
  choice: ProposalRef,
): SignedRegister {
  return signStatement(signer, network, choice, 'support');
}

/** Signs a vote for a proposed checkpoint. */
export function signVote(signer: Signer, network: NetworkId, choice: ProposalRef): SignedRegister {
  return signStatement(signer, network, choice, null);
}

/** Signs the entries that tell other members from which cut to compute this proposed checkpoint. */
export function signCut(
  signer: Signer,
  network: NetworkId,
  choice: ProposalRef,
  cut: Uint8Array,
): readonly SignedRegister[] {
  const count = Math.ceil(cut.length / cutPartBytes);
  return Array.from({ length: count }, (_, index) => {
    const bytes = cut.subarray(index * cutPartBytes, (index + 1) * cutPartBytes);
    return signStatement(signer, network, choice, [index, count, bytes]);
  });
}

/** The voters of a checkpoint whose votes are valid, if they are a quorum. */
export function* verifyQuorum(
  checkpoint: Checkpoint,
  verify: Verify,
): Work<readonly MemberId[] | undefined> {
  const { network, voters } = checkpoint.base;
  const bytes = voteBytes(network, checkpoint);
  const signers: MemberId[] = [];
  for (const member of new Set(voters)) {
    const signature = checkpoint.votes.get(member);
    if (signature?.length === signatureLength && verify(member, bytes, signature))
      signers.push(member);
    yield 1;
  }
  const isDecided = voters.length >= minVoters && signers.length >= checkpointQuorum(voters.length);
  return isDecided ? signers : undefined;
}

type StatementFields = readonly [
  generation: number,
  round: number,
  id: string,
  said: VoteStatement,
];

let cachedStatementSchema: z.ZodType<StatementFields> | undefined;

function statementSchema(): z.ZodType<StatementFields> {
  const part = z.tuple([z.int().min(0), z.int().min(1).max(maxCutParts), bytesField]);
  const statement = z.union([part, z.literal('support'), z.null()]);
  return z.tuple([z.int(), z.int().min(1), z.string().regex(idShape), statement]);
}

function readStatement(certificate: Uint8Array): Envelope<StatementFields> | undefined {
  cachedStatementSchema ??= statementSchema();
  return readEnvelope(certificate, cachedStatementSchema);
}

/** Cache of decoded statements. Evaluating a proposed checkpoint reads the same entries again. */
const statementCache = new WeakMap<Uint8Array, ReturnType<typeof readStatement>>();

interface MutableProposal extends ProposalRef {
  readonly supporters: Set<MemberId>;
  readonly votes: Map<MemberId, Uint8Array>;
  readonly cuts: Map<MemberId, Uint8Array>;
  readonly parts: Map<MemberId, Map<number, Uint8Array>>;
}

/** The proposals for one generation. */
export class Proposals {
  readonly #generation: number;
  readonly #verify: Verify;
  readonly #proposals = new Map<string, MutableProposal>();
  readonly #latestVotes = new Map<MemberId, Proposal>();
  readonly #rounds = new Map<MemberId, number>();

  constructor(generation: number, verify: Verify) {
    this.#generation = generation;
    this.#verify = verify;
  }

  get size(): number {
    return this.#proposals.size;
  }

  /** Lists all proposals, with the highest round first and, within a round, the lowest id first. */
  all(): readonly Proposal[] {
    return [...this.#proposals.values()].sort(
      (a, b) => b.round - a.round || (a.id < b.id ? -1 : 1),
    );
  }

  /** The proposed checkpoint that a member voted for in its highest round. */
  latestOf(member: MemberId): Proposal | undefined {
    return this.#latestVotes.get(member);
  }

  /** The highest round in which a member has supported or voted; 0 if none. */
  roundOf(member: MemberId): number {
    return this.#rounds.get(member) ?? 0;
  }

  /**
   * Adds an entry that carries a proposal, support or a vote. Ignores it if it is malformed, forged or for another
   * generation.
   */
  add({ body }: SignedRegister): void {
    const envelope = statementCache.getOrInsertComputed(body.certificate, readStatement);
    if (envelope?.fields[0] !== this.#generation) return;
    const { member, signature } = envelope;
    const [generation, round, id, statement] = envelope.fields;
    const proposalRef = { generation, round, id };
    if (!this.#verify(member, signingBytes(body.network, proposalRef, statement), signature))
      return;
    const proposal = this.#ensureProposal(proposalRef);
    if (statement !== null && statement !== 'support')
      return addCutPart(proposal, member, statement);
    this.#rounds.set(member, Math.max(round, this.roundOf(member)));
    if (statement === 'support') return void proposal.supporters.add(member);
    proposal.votes.set(member, signature);
    if (round > (this.#latestVotes.get(member)?.round ?? 0))
      this.#latestVotes.set(member, proposal);
  }

  #ensureProposal(choice: ProposalRef): MutableProposal {
    const key = `${choice.round} ${choice.id}`;
    const proposal = this.#proposals.get(key) ?? {
      ...choice,
      supporters: new Set(),
      votes: new Map(),
      cuts: new Map(),
      parts: new Map(),
    };
    this.#proposals.set(key, proposal);
    return proposal;
  }
}

function addCutPart(
  { cuts, parts }: MutableProposal,
  member: MemberId,
  [index, count, bytes]: CutPart,
): void {
  if (cuts.has(member)) return;
  const memberParts = (parts.get(member) ?? new Map<number, Uint8Array>()).set(index, bytes);
  parts.set(member, memberParts);
  const inOrder = Array.from({ length: count }, (_, at) => memberParts.get(at));
  if (!inOrder.every((each) => each !== undefined)) return;
  cuts.set(member, concat(...inOrder));
  parts.delete(member);
}
