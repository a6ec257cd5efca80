/**
 * Builds the lists of sticky addresses for plugins. They show each address, its owner in the ownership view, and its
 * state, such as in use, released or in hold-down.
 */
import { prefixOf } from '../../address/index.ts';
import type { NameList, StickyNameLine } from '../../claims/messages/namesFile.ts';
import type { MemberId } from '../../crypto/types.ts';
import { shellSafeName } from '../../diagnostics/index.ts';
import type { Env, NameBinding } from '../contract/index.ts';
import { seemsAlive, silentMs } from '../members/index.ts';
import type { NodeState } from '../state/index.ts';
import { expiresAtMs, isClusterSticky, keyOf } from './table.ts';

interface NameListContext {
  readonly state: NodeState;
  readonly env: Pick<Env, 'nowMs' | 'replica'>;
}

/**
 * An owner that has answered no request for this long is unreachable, even if its connection is still open.
 * Milliseconds.
 */
const answerTimeoutMs = 1_500;

/** Returns the list of sticky addresses for each pool whose addresses follow names between nodes. */
export function nameListsOf(
  state: NodeState,
  env: Pick<Env, 'nowMs' | 'replica'>,
): ReadonlyMap<string, NameList> {
  const { names } = state;
  if (names === undefined) return new Map();
  const bindings = [...names.kept.values()];
  const lists = [...state.pools.values()].filter(isClusterSticky).map(({ name }) => {
    const lines = bindings
      .filter(({ pool }) => pool === name)
      .map((binding) => toNameLine({ state, env }, binding));
    return [name, { seenAtMs: names.seenAtMs, lines }] as const;
  });
  return new Map(lists);
}

function toNameLine(context: NameListContext, binding: NameBinding): StickyNameLine {
  const { view, members, registers } = context.env.replica;
  const { family, value } = prefixOf(binding.prefix);
  const viewEntry = view.lookup(binding.pool, binding.prefix);
  const owner = viewEntry?.owner ?? context.state.member;
  const isUsed = binding.releasedAtMs === undefined;
  const useState = isUsed ? 'used' : 'released';
  const isHeldDown = binding.isHeldDown === true || registers.isGone(owner);
  const ownerState = isUnreachable(context, owner, binding) ? 'unreachable' : useState;
  const { refusal } = context.state.handovers?.requests.get(keyOf(binding)) ?? {};
  return {
    address: { family, value },
    key: binding.key,
    untilMs: isUsed ? 0 : expiresAtMs(context.state, binding),
    state: isHeldDown ? 'hold-down' : ownerState,
    node: shellSafeName(members.get(owner)?.name, owner),
    ...(refusal && { refusal }),
  };
}

function isUnreachable(context: NameListContext, owner: MemberId, binding: NameBinding): boolean {
  const { state, env } = context;
  if (owner === state.member) return false;
  const waitedMs = env.nowMs - (state.names?.awaited.get(keyOf(binding))?.sinceMs ?? env.nowMs);
  return (
    !seemsAlive(context, owner) || Math.min(waitedMs, silentMs(context, owner)) >= answerTimeoutMs
  );
}
