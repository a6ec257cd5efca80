/** How members go: `forget` for one that is off for good, `leave` for this node itself. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Alarm, alarmsOf, stillUsed, waitingOf } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { isOrdered, type Order } from '@hedgerow/core/entries';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import type { Unsafe } from '../../contract/agent.ts';
import type { ForgetReport, LeaveReport } from '../../contract/status.ts';
import type { State } from '../../store/index.ts';
import type { Forgotten, Parts } from '../runtime/parts.ts';
import { answeringMembers } from '../status/dials.ts';
import { reportedSize } from '../status/mapReport.ts';
import { statusOf, withNames } from '../status/reports.ts';
import { silentFor } from '../status/silence.ts';
import { findMember } from './findMember.ts';
import { giveUp, notOrdered } from './giveUp.ts';

/** Note of a node that has left: its state is spent. */
const leftNote = 'left';
/** Note of a node whose member ended by the word of others. */
const endNote = 'ended';
/** Note of a node that was told to leave: a start goes on with it. */
const leavingNote = 'leaving';

const leftText = refusal('left', 'start', {}).error.message;

/** What a stopping agent leaves to say for whoever asks later, if its member ended; see `checkNotLeft`. */
export function lastWords({ departures }: Pick<Parts, 'departures'>): string | undefined {
  return departures.own === 'left' ? leftText : undefined;
}

/**
 * Refuses a state whose member has left: nothing is left to run. What lies in the run directory all the same is closed,
 * and plugins are told why. Code: `left`.
 */
export function checkNotLeft(parts: Pick<Parts, 'state' | 'runDirectory' | 'pools'>): Result<void> {
  const { state, runDirectory } = parts;
  const left = state.store.note(leftNote);
  if (!left.ok) return left;
  if (left.value === undefined) return ok(undefined);
  const found = runDirectory.found();
  if (!found.ok) return found;
  const blocks = found.value;
  for (const block of blocks) runDirectory.close(block);
  const live = stillUsed(blocks, true);
  const message = live === '' ? leftText : `${leftText} ${live}.`;
  const pools = Object.fromEntries(parts.pools.map(({ name }) => [name, { reason: message }]));
  const confirmed = runDirectory.problems().length === 0;
  runDirectory.setReadiness({ ready: false, confirmed, reasons: [message], pools });
  return refuse('left', message);
}

/** How a member came to its end. */
export type MemberEnd = 'left' | 'forgotten' | 'revoked';

/** Notes what is true for ever, for whoever looks into the state directory while no agent runs. */
export function noteEnd({ state, log }: Parts, { code }: Alarm): void {
  if (code !== 'forgotten' && code !== 'revoked') return;
  const noted = state.store.putNotes({ [endNote]: code });
  if (!noted.ok)
    log.warn({ problem: noted.error.message }, `cannot record that this node is ${code}`);
}

/** How the member of this state ended, as far as its agent knew; undefined for one that lives. */
export function endOf({ store }: Pick<State, 'store'>): Result<MemberEnd | undefined> {
  const ended = store.note(endNote);
  if (!ended.ok) return ended;
  if (ended.value === 'revoked' || ended.value === 'forgotten') return ok(ended.value);
  const left = store.note(leftNote);
  return left.ok ? ok(left.value === undefined ? undefined : 'left') : left;
}

/** A `forget` ended. */
export function onForgotten({ departures, events }: Parts, event: Forgotten): void {
  departures.forgets.set(event.member, event);
  events.emit('forgotten', event);
}

/** This node has left. */
export function onLeft({ departures, events, state, log, routes }: Parts): void {
  const noted = state.store.putNotes({ [leftNote]: 'yes' });
  if (!noted.ok) log.warn({ problem: noted.error.message }, 'cannot record that this node left');
  departures.own = 'left';
  void routes?.remove();
  events.emit('left');
}

/** See `Agent.aboutForget`. */
export function aboutForget(parts: Parts, text: string): Result<ForgetReport> {
  const found = findMember(parts, text);
  return found.ok ? ok(forgetReport(parts, found.value)) : found;
}

/** See `Agent.forget`. */
export function forget(
  parts: Parts,
  text: string,
  now: boolean,
  unsafe?: Unsafe,
  order?: Order,
): Result<ForgetReport> {
  const found = findMember(parts, text);
  if (!found.ok) return found;
  const member = found.value;
  if (unsafe !== undefined) {
    const begun = giveUp(parts, member, now, unsafe);
    return begun.ok ? ok(forgetReport(parts, member)) : begun;
  }
  if (
    order !== undefined &&
    !isOrdered(parts.state.store.identity.network, trustOf(parts), member, order)
  ) {
    return notOrdered(order.by);
  }
  parts.departures.forgets.set(member, undefined);
  const said = order === undefined ? {} : { order };
  parts.shell.dispatch({ type: 'forget', member, now, ...said });
  return ok(forgetReport(parts, member));
}

/** By whom an operator's word may be given, as this node knows it. */
export function trustOf({ env }: Parts): Parameters<typeof isOrdered>[1] {
  return { admissions: env.replica.admissions, verify: env.verify };
}

function forgetReport(parts: Parts, member: MemberId): ForgetReport {
  const { env, shell, departures } = parts;
  const { view, registers } = env.replica;
  const nameOf = (each: MemberId): string => env.replica.members.get(each)?.name ?? '';
  const end = departures.forgets.get(member);
  const isAsked = departures.forgets.has(member);
  const answers = answeringMembers(parts).get(member);
  return {
    member,
    name: nameOf(member),
    isGone: registers.isGone(member),
    isConnected: shell.state.peers.get(member)?.connected === true,
    lastHeardMs: silentFor(parts, member),
    ...triedOf(parts, member),
    ...(answers === undefined ? {} : { answers }),
    owned: [...view.ownedBy(member)].map(({ pool, prefix }) => ({
      pool,
      prefix,
      size: reportedSize(prefix),
    })),
    restMs: shell.state.tuning.forgetRestMs,
    state: end?.outcome ?? (isAsked ? 'running' : 'none'),
    ...messageOf(parts, member, end?.message),
    ...(end?.heir === undefined ? {} : { heir: { member: end.heir, name: nameOf(end.heir) } }),
  };
}

/** When a member that was revoked came to this node's door last. */
function triedOf(
  { shell, env }: Parts,
  member: MemberId,
): Pick<ForgetReport, 'triedMs' | 'isRevoked'> {
  if (!env.replica.admissions.isRevoked(member)) return {};
  const atMs = shell.state.knocks.get(member);
  const tried = atMs === undefined ? {} : { triedMs: Math.round(env.nowMs - atMs) };
  return { isRevoked: true, ...tried };
}

/** How it ended, or what it waits for. */
function messageOf(
  parts: Parts,
  member: MemberId,
  end: string | undefined,
): { readonly message?: string } {
  const waits = waitingOf(parts.shell.state, parts.env).find(
    (waiting) => waiting.code === 'forget' && waiting.member === member,
  );
  const message = end ?? waits?.message;
  return message === undefined ? {} : { message: withNames(parts, message) };
}

/** See `Agent.leave`. */
export function leave(parts: Parts): Result<LeaveReport> {
  const { env, shell, state, departures } = parts;
  const { members, registers } = env.replica;
  const others = [...members.keys()].filter(
    (member) => member !== state.key.member && !registers.isGone(member),
  );
  if (others.length === 0) return refusal('alone', 'leave', {});
  if (shell.state.quarantined) return refuse('quarantined', whyNotLeaving(parts));
  if (departures.own === 'no') {
    const noted = state.store.putNotes({ [leavingNote]: 'yes' });
    if (!noted.ok) return noted;
    departures.own = 'leaving';
    void parts.kernel.look().then(() => shell.dispatch({ type: 'leave' }));
  }
  return ok(leaveReport(parts));
}

/** In quarantine nothing is handed over: what belongs to others already, or may do so, is nobody's to give. */
function whyNotLeaving(parts: Parts): string {
  const standing = alarmsOf(parts.shell.state);
  const alarms = standing.map(({ message }) => withNames(parts, message));
  const isForgotten = standing.some(({ code }) => code === 'forgotten');
  return refusal('quarantined', 'leave', { detail: alarms.join('; '), isForgotten }).error.message;
}

/** True for a `leave` that a stop or a crash of the agent interrupted: the start goes on with it. */
export function resumeLeave({ state, log, departures }: Parts): boolean {
  const noted = state.store.note(leavingNote);
  if (!noted.ok || noted.value === undefined) return false;
  log.info({}, 'resuming the leave that was ordered before this start');
  departures.own = 'leaving';
  return true;
}

/** Codes of what a node that leaves may wait for; the rest of its wants are over. */
const holdsUp: ReadonlySet<string> = new Set([
  'leaving',
  'acknowledgement',
  'quorum',
  'start',
  'storage',
]);

/** See `Agent.leaving`. */
export function leaveReport(parts: Parts): LeaveReport {
  const { own } = parts.departures;
  if (own !== 'leaving') return { state: own, waiting: [] };
  if (parts.shell.state.quarantined)
    return { state: 'quarantined', waiting: [], message: whyNotLeaving(parts) };
  const waiting = statusOf(parts).waiting.filter(({ code }) => holdsUp.has(code));
  return { state: own, waiting };
}
