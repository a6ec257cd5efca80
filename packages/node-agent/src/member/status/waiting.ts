/** Waiting entries for members that this node cannot reach, and the summary of many similar entries. */
import type { Refusal } from '@hedgerow/core';
import { isClone, type NodeState, turnedAway, type Waiting } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { diagnosticKey, type WaitingArguments, waiting } from '@hedgerow/core/internal/diagnostics';
import type { Status } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';

type Dials = ReturnType<Parts['transport']['dials']>;

/** Dial failures that suggest that no host is at the address. A host whose agent is down refuses the connection. */
const absentHostDialFaults: ReadonlySet<string> = new Set(['unreachable', 'no-answer']);

/**
 * Returns a waiting entry for each member that cannot be dialed, and another if all members may have changed their
 * addresses. It returns none if `isLastMember` is true, which means that all other members have departed.
 */
export function waitingForDials(dials: Dials, isLastMember: boolean = false): Status['waiting'] {
  if (isLastMember) return [];
  const failed = dials.flatMap(({ member, addresses, connected, refusal }) => {
    if (connected || refusal === undefined || refusal.code === 'self') return [];
    const target = member ?? addresses.join(', ');
    return [
      waiting('connection', 'failed', { target, fault: refusal.code, detail: refusal.message }),
    ];
  });
  const areAllHostsAbsent =
    dials.length > 0 &&
    dials.every(
      ({ connected, refusal }) => !connected && absentHostDialFaults.has(refusal?.code ?? ''),
    );
  const distinct = new Map(failed.map((each) => [diagnosticKey(each), each]));
  return [
    ...(areAllHostsAbsent ? [waiting('connection', 'all-moved', {})] : []),
    ...distinct.values(),
  ];
}

/**
 * Changes the cause of a waiting entry about unreachable guardians to `connecting`, if this node is dialling them all
 * and no dial has failed yet. That cause is not a fault.
 */
export function markAsConnecting(dials: Dials, entry: Waiting): Waiting {
  if (entry.code !== 'guardians') return entry;
  const { members } = entry.args as WaitingArguments['guardians']['unreachable'];
  const isNew = (member: MemberId): boolean => {
    const memberDials = dials.filter((each) => each.member === member);
    return memberDials.length > 0 && memberDials.every(({ failures }) => failures === 0);
  };
  return members.every(isNew) ? waiting('guardians', 'connecting', { members }) : entry;
}

/** A clone waits for nothing. It has disconnected on purpose, so advice on its connections and quorum would mislead. */
export function emptyIfClone(state: NodeState, entries: readonly Waiting[]): readonly Waiting[] {
  return isClone(state) ? [] : entries;
}

/** The dial failures which prove that an agent runs at the dialled address. */
const agentAnsweredFaults: ReadonlySet<string> = new Set([
  'wrong-key',
  'other-version',
  'other-network',
  'not-admitted',
]);

/** True if the failure of a dial proves that an agent runs at its address. */
export function hasAgentAnswered(refusal: Refusal | undefined): boolean {
  return agentAnsweredFaults.has(refusal?.code ?? '');
}

const revokedStillDialsText =
  'it is revoked, and still tries to connect. Power it off; it can be forgotten two minutes later.';

/** Members that are not connected although their agents answer, each with the reason and its remedy. */
export function answeringMembers({
  shell: { state },
  env,
  transport,
}: Pick<Parts, 'shell' | 'env' | 'transport'>): ReadonlyMap<MemberId, Refusal> {
  const { admissions } = env.replica;
  const answering = new Map<MemberId, Refusal>();
  for (const { member, connected, refusal } of transport.dials()) {
    // Skip revoked members. This node blocks dials to them itself, so the failure says nothing about them.
    if (member === undefined || connected || admissions.isRevoked(member)) continue;
    if (refusal !== undefined && hasAgentAnswered(refusal)) answering.set(member, refusal);
  }
  for (const member of turnedAway({ state, env }))
    if (admissions.isRevoked(member))
      answering.set(member, { code: 'revoked', message: revokedStillDialsText });
  return answering;
}

// The code below combines waiting entries that have the same cause. When a node leaves, its space can move in over a
// hundred prefixes, and each prefix could otherwise get its own entry.

/** Up to this many entries of one kind are listed separately. */
const maxSeparateEntries = 3;

/** Replaces the entries of each kind that has more than `maxSeparateEntries` with one summary. */
export function summarizeSimilar(all: readonly Waiting[]): readonly Omit<Waiting, 'many'>[] {
  const kinds = all.map(groupKey);
  const counts = new Map<string | undefined, number>();
  for (const kind of kinds) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const summarizedKinds = new Set<string>();
  return all.flatMap(({ many, ...each }, at) => {
    const kind = kinds[at];
    const count = counts.get(kind) ?? 0;
    if (kind === undefined || count <= maxSeparateEntries) return [each];
    if (summarizedKinds.has(kind)) return [];
    summarizedKinds.add(kind);
    return [summaryOf(each, count)];
  });
}

/**
 * Returns the key by which waiting entries are grouped. Unacknowledged grants are grouped by recipient, and failed
 * routes by their error. Other entries have no key.
 */
function groupKey({ code, cause, member, args }: Waiting): string | undefined {
  if (code === 'acknowledgement') return `${code} ${member}`;
  const isRoute = code === 'route' || code === 'route-refused';
  return isRoute && cause === 'prefix' ? `${code} ${args?.['detail']}` : undefined;
}

function summaryOf({ code, member = '', args = {} }: Waiting, count: number): Waiting {
  if (code === 'route' || code === 'route-refused')
    return waiting(code, 'several', { count, detail: String(args['detail']) });
  const isConnected = args['isConnected'] === true;
  return waiting('acknowledgement', 'several', { member, count, isConnected });
}
