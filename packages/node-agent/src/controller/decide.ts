/**
 * Which members are to be forgotten, and which are to leave, by the Nodes of Kubernetes. Pure: what it must know later it answers.
 *
 * A member is forgotten when somebody vouches that its machine is off, or when it had a Node that has been gone for long; and in either
 * case only while it is not heard, has a name of its own, and few others were forgotten within the hour. `kubectl delete node` says nothing
 * about power, so the time counts only while the member is silent. In a large cluster the agent here hears a few others only; there the
 * members that keep the register of a silent one say whether they hear it, and refuse to end it if so. Members that never had a Node are no business of Kubernetes.
 */
import type { MemberId } from '@hedgerow/core/crypto';
import type { NodeFacts } from '../kubernetes/index.ts';
import type { PeerStatus, Status } from '../report/index.ts';

/** What outlives a controller. No clock is in it: time is added up while somebody looks, so that none that jumps ends a member. */
export interface Memory {
  /** Members that had a Node, by the end of their ids: for how many seconds neither it nor they were there. */
  readonly gone: Readonly<Record<string, number>>;
  /** Members that were forgotten within the last hour, and how many seconds ago. */
  readonly forgotten: Readonly<Record<string, number>>;
}

/** One look. */
export interface Look {
  readonly nodes: ReadonlyMap<string, NodeFacts>;
  readonly status: Pick<Status, 'name' | 'peers'>;
  /** Since the last look of this controller; 0 at its first. */
  readonly passedMs: number;
  /** For so long a Node must be gone. */
  readonly afterMs: number;
}

/** What comes of it. */
export interface Decision {
  readonly memory: Memory;
  readonly forget: readonly PeerStatus[];
  readonly leave: readonly PeerStatus[];
  /** So does the node of this very agent. */
  readonly leavesHere: boolean;
  /** Why some are left alone, in words. */
  readonly problems: readonly string[];
}

/** Three signs of life, as agents send them by default. */
const silentMs = 180_000;
const hourSeconds = 3_600;
/** At most so many of a hundred in an hour, and one in small clusters. */
const mostPercent = 10;
/** Nobody makes two keys that end alike in so many characters. */
const keyLength = 10;

/** See the head of this file. */
export function decide(memory: Memory, look: Look): Decision {
  const { nodes, status } = look;
  const none = { forget: [], leave: [], leavesHere: false };
  if (!nodes.has(status.name)) {
    const problem = `no Node has this agent's name, ${status.name}: no member is forgotten, because these Nodes may belong to another cluster`;
    return { ...none, memory, problems: [problem] };
  }
  const peers = status.peers.filter(({ gone }) => gone !== true);
  const names = [status.name, ...peers.map(({ name }) => name)];
  const twice = new Set(names.filter((name, at) => names.indexOf(name) !== at));
  const judged = peers
    .filter(({ name }) => name !== '' && !twice.has(name))
    .map((peer) => judge(memory, look, peer));
  const seconds = look.passedMs / 1000;
  const before = Object.entries(memory.forgotten).map(
    ([key, ago]) => [key, ago + seconds] as const,
  );
  const forgotten = Object.fromEntries(before.filter(([, ago]) => ago < hourSeconds));
  const most = Math.max(1, Math.floor((names.length * mostPercent) / 100));
  const forget: PeerStatus[] = [];
  for (const { peer, key } of judged.filter(({ isDue }) => isDue).sort((a, b) => b.gone - a.gone)) {
    // One that was ordered before is ordered again until it is gone.
    if (forgotten[key] === undefined && Object.keys(forgotten).length >= most) continue;
    forgotten[key] ??= 0;
    forget.push(peer);
  }
  const gone = Object.fromEntries(
    judged.filter(({ isKnown }) => isKnown).map((each) => [each.key, each.gone]),
  );
  return {
    memory: { gone, forgotten },
    forget,
    leave: judged.filter(({ isLeaving }) => isLeaving).map(({ peer }) => peer),
    leavesHere: !twice.has(status.name) && nodes.get(status.name)?.isLeaving === true,
    problems: [...twice].map(
      (name) =>
        `two members are named ${name}: neither is forgotten automatically; run "hedgerow forget" with the id of the one that is off`,
    ),
  };
}

interface Judged {
  readonly peer: PeerStatus;
  readonly key: string;
  /** It has, or had, a Node. */
  readonly isKnown: boolean;
  /** In seconds, for as long as it is silent. */
  readonly gone: number;
  readonly isDue: boolean;
  readonly isLeaving: boolean;
}

function judge(memory: Memory, { nodes, passedMs, afterMs }: Look, peer: PeerStatus): Judged {
  const key = keyOf(peer.member);
  const node = nodes.get(peer.name);
  const { connected, lastHeardMs, apart = false } = peer;
  const isHeard = connected || (lastHeardMs !== null && lastHeardMs < Math.min(silentMs, afterMs));
  const before = memory.gone[key];
  const isGone = node === undefined && before !== undefined && !isHeard;
  const gone = isGone ? before + passedMs / 1000 : 0;
  return {
    peer,
    key,
    isKnown: node !== undefined || before !== undefined,
    gone,
    isDue: !isHeard && (node?.isOut === true || (isGone && gone * 1000 >= afterMs)),
    // One that is apart gets connected to be told.
    isLeaving: (connected || apart) && node?.isLeaving === true,
  };
}

function keyOf(member: MemberId): string {
  return member.slice(-keyLength);
}
