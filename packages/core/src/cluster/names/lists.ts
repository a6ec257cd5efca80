/**
 * Builds the lists of sticky addresses for plugins. They show each address, its owner in the ownership view, and its
 * state, such as in use, released or in hold-down.
 */
import { prefixOf } from '../../address/index.ts';
import type { NameLine, NameList } from '../../claims/messages/namesFile.ts';
import type { MemberId } from '../../crypto/types.ts';
import { shellSafeName } from '../../diagnostics/index.ts';
import type { Env, NameBinding } from '../contract/index.ts';
import { seemsAlive, silentMs } from '../members/index.ts';
import { type NodeState, stateOf } from '../state/index.ts';
import { isFollowing, keyOf, untilOf } from './table.ts';

interface Moment {
  readonly state: NodeState;
  readonly env: Pick<Env, 'nowMs' | 'replica'>;
}

/**
 * An owner that has answered no request for this long is unreachable, even if its connection is still open.
 * Milliseconds.
 */
const answerMs = 1_500;

/** Returns the list of sticky addresses for each pool whose addresses follow names between nodes. */
export function nameListsOf(
  state: NodeState,
  env: Pick<Env, 'nowMs' | 'replica'>,
): ReadonlyMap<string, NameList> {
  const { names } = state;
  if (names === undefined) return new Map();
  const bindings = [...names.kept.values()];
  const lists = [...state.pools.values()].filter(isFollowing).map(({ name }) => {
    const lines = bindings
      .filter(({ pool }) => pool === name)
      .map((one) => lineOf({ state, env }, one));
    return [name, { seenAtMs: names.seenAtMs, lines }] as const;
  });
  return new Map(lists);
}

function lineOf(moment: Moment, binding: NameBinding): NameLine {
  const { view, members, registers } = moment.env.replica;
  const { family, value } = prefixOf(binding.prefix);
  const owned = view.lookup(binding.pool, binding.prefix);
  const owner = owned?.owner ?? moment.state.member;
  const isUsed = binding.releasedAtMs === undefined;
  const plain = isUsed ? 'used' : 'released';
  const isHeldDown = binding.isHeldDown === true || registers.isGone(owner);
  const silent = isUnreachable(moment, owner, binding) ? 'unreachable' : plain;
  const { refusal } = stateOf(moment.state).handovers?.requests.get(keyOf(binding)) ?? {};
  return {
    address: { family, value },
    key: binding.key,
    untilMs: isUsed ? 0 : untilOf(moment.state, binding),
    state: isHeldDown ? 'hold-down' : silent,
    node: shellSafeName(members.get(owner)?.name, owner),
    ...(refusal && { refusal }),
  };
}

function isUnreachable(moment: Moment, owner: MemberId, binding: NameBinding): boolean {
  const { state, env } = moment;
  if (owner === state.member) return false;
  const waitedMs = env.nowMs - (state.names?.awaited.get(keyOf(binding))?.sinceMs ?? env.nowMs);
  return !seemsAlive(moment, owner) || Math.min(waitedMs, silentMs(moment, owner)) >= answerMs;
}
