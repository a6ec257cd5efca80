/** Explains why the name log did not answer a call. */

import { type Result, refuse } from '@hedgerow/core';
import { alarmsOf, type Env, type NodeState } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { startAloneAdvice } from '@hedgerow/core/internal/diagnostics';
import type { NameLogStatus } from '@hedgerow/core/internal/nameLog';
import { type Audience, alarmFor } from '../audience.ts';

interface Dependencies {
  readonly audience: Audience;
  readonly env: Env;
  readonly shell: { readonly state: NodeState };
}

const outcomeTexts = {
  'not-ready': 'Nothing was changed.',
  unconfirmed: 'No quorum has confirmed the change yet, and it may still take effect.',
  aborted: 'The caller stopped waiting; nothing was changed.',
} as const;

/** The refusal of a call without an answer. With the code `unconfirmed`, its change may still take effect. */
export function refuseNameLogUnanswered(
  node: Dependencies,
  log: NameLogStatus | undefined,
  code: keyof typeof outcomeTexts,
): Result<never> {
  const outcome = outcomeTexts[code];
  const localCauseText = quarantineText(node) ?? unconfirmedCopyText(node, log);
  if (localCauseText !== undefined) return refuse(code, `${localCauseText}. ${outcome}`);
  const { status } = node.audience.advice;
  const text = {
    'not-ready': `This host reaches no quorum of the hosts that store the names of this pool. ${outcome} ${status} shows why.`,
    unconfirmed: `${outcome} Repeat the request; ${status} shows what this host waits for.`,
    aborted: outcome,
  }[code];
  const unreachable = namesOf(node, log?.missing ?? []);
  return refuse(code, unreachable === '' ? text : `${text} Unreachable: ${unreachable}.`);
}

function quarantineText(node: Dependencies): string | undefined {
  const { state } = node.shell;
  if (!state.isInDoubt) return undefined;
  // The original raises `seen-by-guardian`, and is not quarantined for it.
  const clone = alarmsOf(state).find(
    ({ code, cause }) => code === 'clone' && cause !== 'seen-by-guardian',
  );
  return clone === undefined
    ? `This host is quarantined. The alarms in ${node.audience.advice.status} show why`
    : `This host is quarantined: ${alarmFor(node, clone).message}`;
}

function unconfirmedCopyText(
  node: Dependencies,
  log: NameLogStatus | undefined,
): string | undefined {
  const awaitedMembers =
    log?.unconfirmedBy.filter((member) => member !== node.shell.state.member) ?? [];
  if (awaitedMembers.length === 0) return undefined;
  return `The state directory was copied, moved or restored, so this host does not vote until other hosts confirm it. Start ${namesOf(node, awaitedMembers)} or repair the network. ${startAloneAdvice(node.audience.terms)}`;
}

/** Lists each name once, because a replica that lost its volume has the name of its predecessor. */
function namesOf({ env }: Dependencies, members: readonly MemberId[]): string {
  const names = members.map((member) => env.replica.members.get(member)?.name || member);
  return [...new Set(names)].join(', ');
}
