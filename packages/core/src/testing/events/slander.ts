/** Forged control messages: `hello`, heartbeats, and messages about other members' registers, censuses and heirs. */
import type { Input, Message } from '../../cluster/contract/index.ts';
import { storesRegisterAlone } from '../../cluster/register/index.ts';
import { fakeVerify } from '../../crypto/index.ts';
import { signGiveUp } from '../../entries/index.ts';
import { entryId, recordId, signRecord, signRegister } from '../../entries/names.ts';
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
import { fault } from './define.ts';
import { nodeAt } from './pick.ts';

const zeros = '0'.repeat(64);

interface ForgedMessage {
  /** The forged message. One that needs a signature is given as a function, so that it is signed only if it is sent. */
  readonly message: Message | (() => Message);
  /** The target may legitimately act on the message, as on an honest one, so its state is allowed to change. */
  readonly works?: true;
}

/** True if the attacker guards the target's register. The guarantees do not cover false answers from a guardian. */
function keeps(cluster: World, attacker: Machine, target: Machine): boolean {
  const sets = cluster.registers.setsOf(target.member);
  const known = target.state?.register.proposing?.proposer.set.members ?? [];
  return [...sets.flatMap(({ members }) => members), ...known].some(
    ({ member }) => member === attacker.member,
  );
}

/** The attacker, the node that receives its message, and the member that the message concerns. */
interface Parties {
  readonly attacker: Machine;
  readonly target: Machine;
  readonly about: Machine;
}

/** False messages of the kinds that any member may send. */
function forgedMemberMessages({ attacker, target, about }: Parties): readonly ForgedMessage[] {
  const { network } = target.state ?? { network: '' };
  const none = { epoch: 0, taken: 0, given: 0 };
  const hello = { type: 'hello', network, bootNonce: 'lies', hash: zeros, about: none } as const;
  const past = { epoch: 0, taken: 1_000_000, given: 1_000_000 };
  const order = { by: attacker.member, signature: new Uint8Array(64) };
  return [
    { message: hello, works: true },
    // Send inflated counters only to a booted node, which must be unaffected. They would stall a starting node without
    // guardians.
    ...(target.state?.booted ? [{ message: { ...hello, about: past }, works: true } as const] : []),
    {
      message: { type: 'errand', owner: about.member, errand: { want: 'read', accepted: 0 } },
      works: true,
    },
    {
      message: {
        type: 'errand',
        owner: about.member,
        errand: { want: 'forget', now: true, order },
      },
      works: true,
    },
    { message: { type: 'heartbeat', bootNonce: 'lies', isLast: true }, works: true },
    { message: { type: 'heartbeat', bootNonce: 'lies', isLast: false }, works: true },
    { message: { type: 'collect', owner: about.member }, works: true },
    { message: { type: 'collect', owner: 'nobody' } },
    { message: { type: 'stillHeard', owner: about.member }, works: true },
    { message: { type: 'stillUsed', pool: 'default', prefix: '10.32.0.0/26' }, works: true },
  ];
}

/** Register requests with invented ballots. */
function forgedRegisterRequests({ attacker, target, about }: Parties): readonly ForgedMessage[] {
  const owner = about.member;
  const { epoch } = about.disk.register.estate.guardians;
  const ballot = ballotOf(attacker);
  const signature = new Uint8Array(64);
  const body = { kind: 'keep' } as const;
  const accept = { type: 'accept', owner, epoch, ballot, digest: zeros, signature, body } as const;
  const prepare = { type: 'prepare', owner, epoch: 1_000, ballot, has: zeros } as const;
  const end = { counter: 2 ** 53 - 2, proposer: attacker.member, bootNonce: 'lies' };
  const ghost = { epoch: 1, members: [{ member: 'ghost', store: 's' }] };
  const set = { epoch: 2, members: [{ member: target.member, store: target.disk.storeId }] };
  return [
    { message: { type: 'register', ask: prepare } },
    { message: { type: 'register', ask: accept } },
    { message: { type: 'register', ask: { ...prepare, epoch, ballot: end } } },
    // Forge no seal for the attacker's own register, because a member may seal that.
    ...(owner === attacker.member
      ? []
      : [{ message: () => ({ type: 'register', ask: sealed(attacker, about) }) as const }]),
    {
      message: {
        type: 'register',
        ask: { type: 'enlist', owner: 'ghost', epoch: 2, set, previous: ghost },
      },
    },
  ];
}

/** A correctly signed request to seal another member's register, with a value that no quorum has read. */
function sealed(attacker: Machine, about: Machine): Ask<Estate, Change> {
  const { estate, ballot: last } = about.disk.register;
  const { member: owner } = about;
  const { epoch } = estate.guardians;
  const cell = { version: last.counter + 1, mark: '', value: { ...estate, sealed: true as const } };
  const ballot = { ...last, counter: last.counter + 1000, proposer: attacker.member };
  const rules = estateRules(networkIdOf(about.cluster.genesis), attacker.signer, fakeVerify);
  const digest = rules.digest(owner, epoch, cell);
  const signature = rules.sign({ kind: 'proposal', owner, epoch, ballot, digest });
  return { type: 'accept', owner, epoch, ballot, digest, signature, body: { kind: 'whole', cell } };
}

/** A census answer that reports nothing about this owner. */
export function knowsNothing(owner: string): Extract<Message, { type: 'censusAnswer' }> {
  return {
    type: 'censusAnswer',
    owners: [owner],
    stuck: [],
    isShut: true,
    held: [],
    leaving: [],
    additions: [],
    dealings: [],
    owned: zeros,
  };
}

/** Forged census messages, which are valid only in a census that an authority has ordered. */
function counted({ attacker, target, about }: Parties): readonly ForgedMessage[] {
  return [
    { message: knowsNothing(about.member) },
    ...[about, target].flatMap((victim) =>
      usurpations(attacker, victim).map((message) => ({ message })),
    ),
  ];
}

/** Forged answers that only the target's guardians may send. */
function forgedGuardianAnswers({ attacker, target }: Parties): readonly ForgedMessage[] {
  const owner = target.member;
  const { epoch } = target.disk.register.estate.guardians;
  const guardian = { member: attacker.member, store: attacker.disk.storeId };
  const ballot = ballotOf(attacker);
  const about = { owner, epoch, guardian, ballot };
  const refused = { of: 'accept', because: 'promised', promised: ballot } as const;
  const signature = new Uint8Array(64);
  // A node without guardians takes the report of a second start from any member.
  const isHeeded = target.state !== undefined && storesRegisterAlone(target.state);
  return [
    { message: { type: 'heartbeatReply', bootNonce: 'lies' }, ...(isHeeded && { works: true }) },
    { message: { type: 'registerAnswer', answer: { type: 'refused', ...about, ...refused } } },
    {
      message: {
        type: 'registerAnswer',
        answer: { type: 'accepted', ...about, digest: zeros, signature },
      },
    },
    { message: { type: 'registerAnswer', answer: { type: 'ready', ...about } } },
  ];
}

function ballotOf({ member }: Machine): Ballot {
  return { counter: 1_000_000, proposer: member, bootNonce: 'lies' };
}

function slanders(cluster: World, parties: Parties): readonly ForgedMessage[] {
  const { attacker, target } = parties;
  return [
    ...forgedMemberMessages(parties),
    ...forgedRegisterRequests(parties),
    ...counted(parties),
    ...(keeps(cluster, attacker, target) ? [] : forgedGuardianAnswers(parties)),
  ];
}

/** A member sends false messages about which members are alive or departed, and about the content of registers. */
export const forgedControlEvent: FaultEvent = fault(
  'slander',
  (cluster, [pick, which, kind = 0]) => {
    const attacker = nodeAt(cluster, pick);
    const target = nodeAt(cluster, which);
    const about = nodeAt(cluster, kind >> 4);
    if (attacker.member === target.member || !target.isUp) return undefined;
    const list = slanders(cluster, { attacker, target, about });
    const { message: messageOrFactory, works } = list[kind % list.length] as ForgedMessage;
    const message = typeof messageOrFactory === 'function' ? messageOrFactory() : messageOrFactory;
    const input: Input = { type: 'message', from: attacker.member, message };
    if (works) target.take(input);
    // An entry that the attacker signed itself may enter the replicated set, but must have no effect there.
    else attack(target, input, message.type === 'syncUpdate');
    const isLost = target.replica?.registers.isOverridden(about.member) === true;
    if (isLost && !cluster.givenUp.members.has(about.member)) {
      cluster.violated(
        'S8',
        `${target.name} treats ${about.name} as force-forgotten because of a forged message`,
      );
    }
    return `${attacker.name} slanders ${about.name} to ${target.name}: ${message.type}`;
  },
);

// Messages of a member that falsely claims to be a running member's heir. Only an authority can force-forget members,
// so this must fail for the founder too.

/**
 * Invalid force-forget orders: one that the attacker signed itself, and a real one that was issued for another member.
 */
function ordersOf(attacker: Machine, victim: Machine): readonly GiveUpOrder[] {
  const network = victim.state?.network ?? '';
  const { member } = victim;
  const own = signGiveUp(network, attacker.signer, { member, heir: attacker.member });
  return [own, { ...attacker.cluster.replicas.giveUp('nobody', attacker.member), member }];
}

/**
 * For each invalid order: the census request, and the entries that a successful census would publish. Each is a
 * function, so that only the one that is sent gets signed.
 */
function usurpations(attacker: Machine, victim: Machine): readonly (() => Message)[] {
  const [holding] = victim.disk.register.estate.holdings;
  return [0, 1].flatMap((at) => {
    const order = () => ordersOf(attacker, victim)[at] as GiveUpOrder;
    const census = { type: 'census', owners: [victim.member], stuck: [] } as const;
    const begins = () => ({ ...census, orders: [order()] });
    if (holding === undefined) return [begins];
    const follows = [0, 1].map((which) => () => {
      const entry = inherited(attacker, victim, order(), holding)[which] as SignedEntry;
      return toSyncUpdate(attacker, entry, at);
    });
    return [begins, ...follows];
  });
}

function inherited(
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
