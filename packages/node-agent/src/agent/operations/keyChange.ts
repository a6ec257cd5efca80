/** How operators change the pre-shared key. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { isLargeCluster } from '@hedgerow/core/cluster';
import type { KeyChangeReport } from '../../contract/members.ts';
import { calledEachSecond } from '../admission/rollCall.ts';
import type { Parts } from '../runtime/parts.ts';

/** See `Agent.changeKey`. */
export function changeKey(
  parts: Parts,
  isEnd: boolean,
  isForced: boolean,
): Result<KeyChangeReport> {
  const { preSharedKeys, transport } = parts;
  const { lacking } = reportOf(parts);
  const canEnd = preSharedKeys.keys.length > 1 && !preSharedKeys.isOrphaned;
  if (isEnd && lacking.length > 0 && !isForced && canEnd) {
    return refuse(
      'lacking',
      `${lackingText(lacking)}${callLacking(parts, lacking)} With \`force\` the old key is retired anyway; those nodes then need a new token and ` +
        '"hedgerow key renew". Nothing was changed.',
    );
  }
  const changed = preSharedKeys.change(isEnd);
  if (!changed.ok) return changed;
  if (preSharedKeys.told !== undefined) transport.tellKeys(preSharedKeys.told);
  const report = reportOf(parts);
  if (!isEnd) callLacking(parts, report.lacking);
  return ok(isEnd ? { ...report, lacking } : report);
}

/**
 * While a rotation is open, tells the connected members this node's keys at each heartbeat. That repeats both the new key and its
 * confirmation, which a short partition can lose without ending a connection. Returns the function that stops it.
 */
export function repeatKeys({ preSharedKeys, transport, shell }: Parts): () => void {
  const timer = setInterval(() => {
    const { told, keys } = preSharedKeys;
    if (told !== undefined && keys.length > 1) transport.tellKeys(told);
  }, shell.state.tuning.heartbeatMs).unref();
  return () => clearInterval(timer);
}

/** In a large cluster they must be called to say it. Returns what an operator is told of that. */
function callLacking({ shell, rollCall }: Parts, lacking: KeyChangeReport['lacking']): string {
  if (!isLargeCluster(shell.state)) return '';
  void rollCall(lacking.map(({ member }) => member));
  const seconds = Math.ceil(lacking.length / calledEachSecond) + 5;
  return ` This node is contacting them in turn, so first try again in ${seconds} s.`;
}

/** Who would be shut out, and what to do about it. */
function lackingText(lacking: KeyChangeReport['lacking']): string {
  const [started, never] = [true, false].map((has) =>
    lacking.filter(({ name }) => (name !== '') === has).map(({ name, member }) => name || member),
  ) as [string[], string[]];
  const told = [
    ...(started.length === 0
      ? []
      : [
          `No confirmation of the new key from ${started.join(', ')}, which would be locked out: start the nodes that are off, or forget them.`,
        ]),
    ...(never.length === 0
      ? []
      : [
          `${never.join(', ')} was admitted but has never started: start it, or remove it with "hedgerow member revoke".`,
        ]),
  ];
  return told.join(' ');
}

function reportOf({ preSharedKeys, env, state }: Parts): KeyChangeReport {
  const { members, admissions, registers } = env.replica;
  const lacking = admissions
    .members()
    .filter(
      (member) =>
        member !== state.key.member &&
        !registers.isGone(member) &&
        !preSharedKeys.isKnownTo(member),
    );
  return {
    keys: preSharedKeys.keys.length,
    lacking: lacking.map((member) => ({ member, name: members.get(member)?.name ?? '' })),
  };
}
