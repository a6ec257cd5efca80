/** A non-member has a connection to a node. None of its messages may change anything. */
import type { Input, Message } from '../../cluster/contract/index.ts';
import type { NodeState } from '../../cluster/state/index.ts';
import { fakeSigner, toHex } from '../../crypto/index.ts';
import { entryId, signRecord } from '../../entries/idsAndSignatures.ts';
import { signAdmission } from '../../entries/index.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { FaultEvent, Machine, World } from '../contract/index.ts';
import { defineFault } from './define.ts';
import { emptyCensusAnswer } from './forgedControl.ts';
import { nodeAt, pendingGrants } from './pick.ts';

const nonMemberId = 'stranger';
const zeroHash = '0'.repeat(64);
const freeSpaceHint = { left: 9, better: [nonMemberId] };

type RegisterMessageType = 'register' | 'registerAnswer' | 'errand' | 'errandDone';

/** One message of each type that concerns a register. */
function registerMessages({
  member: owner,
  disk,
}: Machine): Readonly<Record<RegisterMessageType, Message>> {
  const { epoch, members } = disk.register.estate.guardians;
  const guardian = members[0] ?? { member: owner, store: disk.storeId };
  const ballot = { counter: 1_000, proposer: nonMemberId, bootNonce: 'x' };
  const prepareRequest = { type: 'prepare', owner, epoch, ballot, has: zeroHash } as const;
  return {
    register: { type: 'register', ask: prepareRequest },
    registerAnswer: {
      type: 'registerAnswer',
      answer: { type: 'ready', owner, epoch, guardian },
    },
    errand: { type: 'errand', owner, errand: { want: 'read', accepted: 0 } },
    errandDone: { type: 'errandDone', owner, result: { outcome: 'forgotten' } },
  };
}

const heartbeatMessages = {
  heartbeat: { type: 'heartbeat', bootNonce: 'x', isLast: false },
  disowned: { type: 'disowned', disowned: [] },
  heartbeatReply: { type: 'heartbeatReply', bootNonce: 'x' },
} as const;

const nameMessages = {
  names: { type: 'names', bindings: [], hash: zeroHash },
  findVm: { type: 'findVm', id: zeroHash, key: '0', vm: 'lab/virt-launcher-vm0-' },
  vmFound: { type: 'vmFound', id: zeroHash, addresses: [], bindings: [] },
  handover: {
    type: 'handover',
    pool: 'default',
    prefix: '10.32.0.1/32',
    id: zeroHash,
    step: { kind: 'reminder' },
  },
} as const;

const pinMessages = {
  pins: { type: 'pins', id: zeroHash, members: zeroHash },
  drains: {
    type: 'drains',
    order: { sequence: 1, draining: ['a'], deleted: ['b'], by: 'c', signature: new Uint8Array(64) },
    leftMs: 1,
  },
  cooldowns: { type: 'cooldowns', blocks: [{ pool: 'p', prefix: '10.0.0.0/26', leftMs: 1 }] },
  pinsStored: { type: 'pinsStored', id: zeroHash },
} as const;

/** A grant to `member` that the non-member signs. It copies a pending grant if there is one. */
function forgeGrant(
  cluster: World,
  network: string,
  pool: string,
  member: Machine['member'],
): SignedRecord {
  const pendingGrant = pendingGrants(cluster)[0]?.record.body;
  return signRecord(fakeSigner(nonMemberId), {
    network,
    pool,
    prefix: '10.32.0.0/26',
    version: 9,
    predecessors: [zeroHash],
    kind: 'grant',
    ...pendingGrant,
    owner: member,
  });
}

/** The non-member's admission of itself, as an operator. */
function selfAdmission(network: string): ReturnType<typeof signAdmission> {
  const salt = zeroHash.slice(32);
  const body = { network, member: nonMemberId, sequence: 1, role: 'operator', salt } as const;
  return signAdmission(fakeSigner(nonMemberId), body);
}

/** One message of each type but `standDown`, as plausible as a non-member can make it. */
function allMessageTypes(
  cluster: World,
  target: Machine,
): Readonly<Record<Exclude<Message['type'], 'standDown'>, Message>> {
  const { member } = target;
  const network = target.state?.network ?? '';
  const pool = cluster.poolNames[0] ?? '';
  const signer = fakeSigner(nonMemberId);
  const admission = selfAdmission(network);
  const update = cluster.replicas.published(signer, 'strange', entryId(admission), admission);
  const counters = { epoch: 9, taken: 9, given: 9 };
  const record = forgeGrant(cluster, network, pool, member);
  return {
    hello: {
      type: 'hello',
      network,
      bootNonce: 'x',
      hash: zeroHash,
      about: counters,
      proof: update,
    },
    request: { type: 'request', pool, length: 26, needed: true, inCounter: 0 },
    grant: { type: 'grant', record, counter: 1 },
    refusal: {
      type: 'refusal',
      pool,
      reason: 'rolled-back',
      message: '',
      hint: freeSpaceHint,
      acknowledged: 9,
    },
    ack: { type: 'ack', counter: 1, update },
    resend: { type: 'resend', after: 0 },
    syncHash: { type: 'syncHash', hash: zeroHash },
    syncVector: {
      type: 'syncVector',
      hash: zeroHash,
      vector: cluster.replicas.vectorOf(new Map()),
      reply: true,
    },
    ...surveyMessages(cluster.poolNames[0] ?? ''),
    syncUpdate: { type: 'syncUpdate', update, more: true },
    syncSlice: { type: 'syncSlice', slice: '', hashes: Array(16).fill(zeroHash) },
    syncIds: { type: 'syncIds', slice: '', ids: [], reply: true },
    ...checkpointMessages([admission]),
    ...registerMessages(target),
    ...heartbeatMessages,
    collect: { type: 'collect', owner: member },
    stillHeard: { type: 'stillHeard', owner: member },
    holdDown: { type: 'holdDown', owner: member, blocks: [] },
    handOut: { type: 'handOut', pool: 'default', block: '10.32.0.0/26' },
    stillUsed: { type: 'stillUsed', pool: 'default', prefix: '10.32.0.0/26' },
    ...pinMessages,
    census: { type: 'census', owners: [member], stuck: [], orders: [] },
    censusAnswer: emptyCensusAnswer(member),
    ...nameMessages,
  };
}

/** Sends every type of message to one node, and checks S8: its state stays identical. */
export const nonMemberEvent: FaultEvent = defineFault('stranger', (cluster, [pick]) => {
  const target = nodeAt(cluster, pick);
  if (!target.isUp || target.slowMs > 0 || target.pausedUntilMs > cluster.nowMs) return undefined;
  // Run the timers that are due first, or their effects would look like a reaction.
  target.take({ type: 'tick' });
  const messages = Object.values(allMessageTypes(cluster, target));
  const inputs: readonly Input[] = [
    ...messages.map((message) => ({ type: 'message', from: nonMemberId, message }) as const),
    ...messages.flatMap((message) =>
      message.type === 'syncUpdate'
        ? [{ type: 'gossip', from: nonMemberId, update: message.update } as const]
        : [],
    ),
  ];
  const before = stateFingerprint(target);
  for (const input of inputs) {
    target.take(input);
    if (stateFingerprint(target) === before) continue;
    const inputType = input.type === 'message' ? input.message.type : input.type;
    cluster.violated('S8', `a ${inputType} from a non-member changes ${target.name}`);
    break;
  }
  return `a non-member sends every type of message to ${target.name}`;
});

/** Serializes a node's reducer state, replicated set and disk, for comparison. */
function stateFingerprint({ state, replica, disk, cluster }: Machine): string {
  const { rules: _, genesis: __, ...rest } = state as NodeState;
  const outputs = [disk.updates.length, disk.register, cluster.links.sent];
  return JSON.stringify([rest, replica?.hash(), outputs], jsonReplacer);
}

function jsonReplacer(key: string, value: unknown): unknown {
  // The set that is being built for a checkpoint has cycles.
  if (key === 'successor') return value !== undefined;
  if (value instanceof Map || value instanceof Set) return [...value];
  if (value instanceof Uint8Array) return toHex(value);
  return typeof value === 'bigint' ? `${value}` : value;
}

function surveyMessages(pool: string): Record<'survey' | 'stock', Message> {
  const counts = { moving: 0, cooling: 0, cooldownMs: 0, stranded: 0, held: 0, owned: 0 };
  return {
    survey: { type: 'survey', pool, id: 0, excluded: [] },
    stock: { type: 'stock', pool, id: 0, reserve: [], idle: [], ...counts },
  };
}

function checkpointMessages(
  proof: Extract<Message, { type: 'checkpoint' }>['proof'],
): Record<'checkpoint' | 'checkpointRequest' | 'checkpointPart', Message> {
  const [id, offset] = [zeroHash, 0];
  return {
    checkpoint: { type: 'checkpoint', generation: 9, id, proof },
    checkpointRequest: { type: 'checkpointRequest', id, offset },
    checkpointPart: { type: 'checkpointPart', id, offset, total: 1, bytes: new Uint8Array(1) },
  };
}
