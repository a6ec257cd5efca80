/** Forged control messages: `hello`, heartbeats, and messages about other members' registers, censuses and heirs. */
import type { Input, Message } from '../../cluster/contract/index.ts';
import { storesRegisterAlone } from '../../cluster/register/index.ts';
import { fakeVerify } from '../../crypto/index.ts';
import { entryId, recordId, signRecord, signRegister } from '../../entries/idsAndSignatures.ts';
import { signGiveUp } from '../../entries/index.ts';
import type { GiveUpOrder } from '../../entries/order.ts';
import type { RecordBody, SignedEntry } from '../../entries/types.ts';
import type { Change, Estate } from '../../estate/index.ts';
import { networkIdOf } from '../../membership/genesis.ts';
import {
  type Ask,
  type Ballot,
  encodeOverride,
  estateRules,
  merklePaths,
  signOverride,
} from '../../register/index.ts';
import type { FaultEvent, Machine, World } from '../contract/index.ts';
import { attack } from './attack.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

const zeroHash = '0'.repeat(64);

interface ForgedMessage {
  /** The forged message. One that needs a signature is given as a function, so that it is signed only if it is sent. */
  readonly message: Message | (() => Message);
  /** The target may legitimately act on the message, as on an honest one, so its state is allowed to change. */
  readonly mayChangeState?: true;
}

/** True if the attacker guards the target's register. The guarantees do not cover false answers from a guardian. */
function isGuardianOfTarget(cluster: World, attacker: Machine, target: Machine): boolean {
  const sets = cluster.registers.setsOf(target.member);
  const knownGuardians = target.state?.register.proposing?.proposer.set.members ?? [];
  return [...sets.flatMap(({ members }) => members), ...knownGuardians].some(
    ({ member }) => member === attacker.member,
  );
}

/** The attacker, the node that receives its message, and the member that the message concerns. */
interface Parties {
  readonly attacker: Machine;
  readonly target: Machine;
  readonly subject: Machine;
}

/** False messages of the kinds that any member may send. */
function forgedMemberMessages({ attacker, target, subject }: Parties): readonly ForgedMessage[] {
  const { network } = target.state ?? { network: '' };
  const zeroCounters = { epoch: 0, taken: 0, given: 0 };
  const hello = {
    type: 'hello',
    network,
    bootNonce: 'lies',
    hash: zeroHash,
    about: zeroCounters,
  } as const;
  const inflatedCounters = { epoch: 0, taken: 1_000_000, given: 1_000_000 };
  const order = { by: attacker.member, signature: new Uint8Array(64) };
  return [
    { message: hello, mayChangeState: true },
    // Send inflated counters only to a booted node, which must be unaffected. They would stall a starting node without
    // guardians.
    ...(target.state?.booted
      ? [{ message: { ...hello, about: inflatedCounters }, mayChangeState: true } as const]
      : []),
    {
      message: { type: 'errand', owner: subject.member, errand: { want: 'read', accepted: 0 } },
      mayChangeState: true,
    },
    {
      message: {
        type: 'errand',
        owner: subject.member,
        errand: { want: 'forget', now: true, order },
      },
      mayChangeState: true,
    },
    { message: { type: 'heartbeat', bootNonce: 'lies', isLast: true }, mayChangeState: true },
    { message: { type: 'heartbeat', bootNonce: 'lies', isLast: false }, mayChangeState: true },
    { message: { type: 'collect', owner: subject.member }, mayChangeState: true },
    { message: { type: 'collect', owner: 'nobody' } },
    { message: { type: 'stillHeard', owner: subject.member }, mayChangeState: true },
    {
      message: { type: 'stillUsed', pool: 'default', prefix: '10.32.0.0/26' },
      mayChangeState: true,
    },
  ];
}

/** Register requests with invented ballots. */
function forgedRegisterRequests({ attacker, target, subject }: Parties): readonly ForgedMessage[] {
  const owner = subject.member;
  const { epoch } = subject.disk.register.estate.guardians;
  const ballot = forgedBallot(attacker);
  const signature = new Uint8Array(64);
  const body = { kind: 'keep' } as const;
  const acceptRequest = {
    type: 'accept',
    owner,
    epoch,
    ballot,
    digest: zeroHash,
    signature,
    body,
  } as const;
  const prepareRequest = { type: 'prepare', owner, epoch: 1_000, ballot, has: zeroHash } as const;
  const highestBallot = { counter: 2 ** 53 - 2, proposer: attacker.member, bootNonce: 'lies' };
  const fakeGuardians = { epoch: 1, members: [{ member: 'ghost', store: 's' }] };
  const set = { epoch: 2, members: [{ member: target.member, store: target.disk.storeId }] };
  return [
    { message: { type: 'register', ask: prepareRequest } },
    { message: { type: 'register', ask: acceptRequest } },
    { message: { type: 'register', ask: { ...prepareRequest, epoch, ballot: highestBallot } } },
    // Forge no seal for the attacker's own register, because a member may seal that.
    ...(owner === attacker.member
      ? []
      : [
          {
            message: () =>
              ({ type: 'register', ask: forgeSealRequest(attacker, subject) }) as const,
          },
        ]),
    {
      message: {
        type: 'register',
        ask: { type: 'enlist', owner: 'ghost', epoch: 2, set, previous: fakeGuardians },
      },
    },
  ];
}

/** A correctly signed request to seal another member's register, with a value that no quorum has read. */
function forgeSealRequest(attacker: Machine, subject: Machine): Ask<Estate, Change> {
  const { estate, ballot: last } = subject.disk.register;
  const { member: owner } = subject;
  const { epoch } = estate.guardians;
  const cell = { version: last.counter + 1, mark: '', value: { ...estate, sealed: true as const } };
  const ballot = { ...last, counter: last.counter + 1000, proposer: attacker.member };
  const rules = estateRules(networkIdOf(subject.cluster.genesis), attacker.signer, fakeVerify);
  const digest = rules.digest(owner, epoch, cell);
  const signature = rules.sign({ kind: 'proposal', owner, epoch, ballot, digest });
  return { type: 'accept', owner, epoch, ballot, digest, signature, body: { kind: 'whole', cell } };
}

/** A census answer that reports nothing about this owner. */
export function emptyCensusAnswer(owner: string): Extract<Message, { type: 'censusAnswer' }> {
  return {
    type: 'censusAnswer',
    owners: [owner],
    stuck: [],
    isShut: true,
    held: [],
    leaving: [],
    additions: [],
    dealings: [],
    owned: zeroHash,
  };
}

/** Forged census messages, which are valid only in a census that an authority has ordered. */
function forgedCensusMessages({ attacker, target, subject }: Parties): readonly ForgedMessage[] {
  return [
    { message: emptyCensusAnswer(subject.member) },
    ...[subject, target].flatMap((victim) =>
      falseHeirMessages(attacker, victim).map((message) => ({ message })),
    ),
  ];
}

/** Forged answers that only the target's guardians may send. */
function forgedGuardianAnswers({ attacker, target }: Parties): readonly ForgedMessage[] {
  const owner = target.member;
  const { epoch } = target.disk.register.estate.guardians;
  const guardian = { member: attacker.member, store: attacker.disk.storeId };
  const ballot = forgedBallot(attacker);
  const answerFields = { owner, epoch, guardian, ballot };
  const refusalFields = { of: 'accept', because: 'promised', promised: ballot } as const;
  const signature = new Uint8Array(64);
  // A node without guardians takes the report of a second start from any member.
  const trustsAnyMember = target.state !== undefined && storesRegisterAlone(target.state);
  return [
    {
      message: { type: 'heartbeatReply', bootNonce: 'lies' },
      ...(trustsAnyMember && { mayChangeState: true }),
    },
    {
      message: {
        type: 'registerAnswer',
        answer: { type: 'refused', ...answerFields, ...refusalFields },
      },
    },
    {
      message: {
        type: 'registerAnswer',
        answer: { type: 'accepted', ...answerFields, digest: zeroHash, signature },
      },
    },
    { message: { type: 'registerAnswer', answer: { type: 'ready', ...answerFields } } },
  ];
}

function forgedBallot({ member }: Machine): Ballot {
  return { counter: 1_000_000, proposer: member, bootNonce: 'lies' };
}

function allForgedMessages(cluster: World, parties: Parties): readonly ForgedMessage[] {
  const { attacker, target } = parties;
  return [
    ...forgedMemberMessages(parties),
    ...forgedRegisterRequests(parties),
    ...forgedCensusMessages(parties),
    ...(isGuardianOfTarget(cluster, attacker, target) ? [] : forgedGuardianAnswers(parties)),
  ];
}

/** A member sends false messages about which members are alive or departed, and about the content of registers. */
export const forgedControlEvent: FaultEvent = defineFault(
  'slander',
  (cluster, [pick, targetPick, kind = 0]) => {
    const attacker = nodeAt(cluster, pick);
    const target = nodeAt(cluster, targetPick);
    const subject = nodeAt(cluster, kind >> 4);
    if (attacker.member === target.member || !target.isUp) return undefined;
    const list = allForgedMessages(cluster, { attacker, target, subject });
    const { message: messageOrFactory, mayChangeState } = list[kind % list.length] as ForgedMessage;
    const message = typeof messageOrFactory === 'function' ? messageOrFactory() : messageOrFactory;
    const input: Input = { type: 'message', from: attacker.member, message };
    if (mayChangeState) target.take(input);
    // An entry that the attacker signed itself may enter the replicated set, but must have no effect there.
    else attack(target, input, message.type === 'syncUpdate');
    const isForceForgotten = target.replica?.registers.isOverridden(subject.member) === true;
    if (isForceForgotten && !cluster.givenUp.members.has(subject.member)) {
      cluster.violated(
        'S8',
        `${target.name} treats ${subject.name} as force-forgotten because of a forged message`,
      );
    }
    return `${attacker.name} sends a forged message about ${subject.name} to ${target.name}: ${message.type}`;
  },
);

// Messages of a member that falsely claims to be a running member's heir. Only an authority can force-forget members,
// so this must fail for the founder too.

/**
 * Invalid force-forget orders: one that the attacker signed itself, and a real one that was issued for another member.
 */
function invalidOrders(attacker: Machine, victim: Machine): readonly GiveUpOrder[] {
  const network = victim.state?.network ?? '';
  const { member } = victim;
  const selfSignedOrder = signGiveUp(network, attacker.signer, { member, heir: attacker.member });
  return [
    selfSignedOrder,
    { ...attacker.cluster.replicas.giveUp('nobody', attacker.member), member },
  ];
}

/**
 * For each invalid order: the census request, and the entries that a successful census would publish. Each is a
 * function, so that only the one that is sent gets signed.
 */
function falseHeirMessages(attacker: Machine, victim: Machine): readonly (() => Message)[] {
  const [holding] = victim.disk.register.estate.holdings;
  return [0, 1].flatMap((at) => {
    const order = () => invalidOrders(attacker, victim)[at] as GiveUpOrder;
    const census = { type: 'census', owners: [victim.member], stuck: [] } as const;
    const censusRequest = () => ({ ...census, orders: [order()] });
    if (holding === undefined) return [censusRequest];
    const resultMessages = [0, 1].map((which) => () => {
      const entry = forgeInheritanceEntries(attacker, victim, order(), holding)[
        which
      ] as SignedEntry;
      return toSyncUpdate(attacker, entry, at);
    });
    return [censusRequest, ...resultMessages];
  });
}

function forgeInheritanceEntries(
  attacker: Machine,
  victim: Machine,
  order: GiveUpOrder,
  holding: Estate['holdings'][number],
): readonly SignedEntry[] {
  const network = victim.state?.network ?? '';
  const { estate } = victim.disk.register;
  const { pool, prefix, version, record } = holding;
  const head = { network, pool, prefix, version: version + 1, owner: attacker.member };
  const body: RecordBody = { ...head, predecessors: [record], kind: 'reclaim' };
  const records = [recordId(body)];
  const override = signOverride(network, attacker.signer, order, {
    epoch: estate.guardians.epoch,
    records,
  });
  const [path = []] = merklePaths(records);
  const certificate = encodeOverride(override);
  return [
    signRegister(attacker.signer, { network, owner: victim.member, certificate }),
    { ...signRecord(attacker.signer, body), certificate: encodeOverride({ ...override, path }) },
  ];
}

/** Wraps the entry as the first one of a new log of the attacker. */
function toSyncUpdate({ signer, disk, cluster }: Machine, entry: SignedEntry, at: number): Message {
  const storeId = `${disk.storeId}-${entry.type}${at}`;
  const update = cluster.replicas.published(signer, storeId, entryId(entry), entry);
  return { type: 'syncUpdate', update, more: false };
}
