/** Checks that a leave can finish before it begins, because a node that has begun to leave never allocates again. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import type { MemberReport } from '../contract/members.ts';
import type { Status } from '../contract/status.ts';
import { nameOrId, roundedDurationText } from '../support/text.ts';
import type { CallerContext } from './commands/types.ts';
import { removalAlarmCode } from './readiness.ts';
import { type OutageMembers, readRoster } from './roster.ts';

type LeaveCommandName = 'leave' | 'down';

/** An agent that has just started gets this many milliseconds to reach its peers. */
const agentStartGraceMs = 15_000;

/**
 * At least this many members must remain after a leave, or the register of an unreachable member cannot move to other
 * guardians.
 */
const minGuardians = 3;

const forceAdviceByCommand: Readonly<Record<LeaveCommandName, string>> = {
  leave: 'To stop allocating now and leave once that is possible, run "hedgerow leave --force".',
  down: 'To clean up this host alone, run "hedgerow down --force".',
};

/**
 * Waits up to `timeoutMs` until this node could finish a leave. Fails with `cannot-leave`, or with the agent's error.
 */
export async function waitUntilAbleToLeave(
  { config, io }: CallerContext,
  command: LeaveCommandName,
  timeoutMs: number,
): Promise<Result<void>> {
  const startedMs = performance.now();
  let maxWaitMs = Math.min(agentStartGraceMs, timeoutMs);
  for (let round = 0; ; round++) {
    const roster = await readRoster(config.run);
    if (!roster.ok) return roster;
    const verdict = checkLeave(roster.value, command);
    if (verdict.ok) return verdict;
    const leftMs = holdDownLeftMs(roster.value.status);
    if (round === 0 && leftMs !== undefined && leftMs < timeoutMs) {
      const when =
        leftMs === 0 ? 'once this host has probed them' : `in ${roundedDurationText(leftMs)}`;
      io.err(`waiting: the addresses of a forgotten host can be reused ${when}`);
      maxWaitMs = timeoutMs;
    }
    const { code, message } = verdict.error;
    if (performance.now() - startedMs >= maxWaitMs)
      return refuse(code, `${message} Nothing was changed. ${forceAdviceByCommand[command]}`);
    await sleep(500);
  }
}

/** Refuses a leave that would wait for more than this node's own containers. */
export function checkLeave(roster: OutageMembers, command: LeaveCommandName): Result<void> {
  const { status, members, unreachable } = roster;
  const { state, guardians } = status;
  // Skip the check in these states, in which `leave` begins nothing: it only waits, or the agent refuses it.
  if (command === 'leave' && ['leaving', 'quarantined'].includes(state)) return ok(undefined);
  if (removalAlarmCode(status)) return ok(undefined);
  const others = members.filter(({ member, name }) => member !== status.member && name !== '');
  const reachableOthers = others.filter((each) => !unreachable.includes(each));
  if (others.length > 0 && reachableOthers.length === 0)
    return cannotLeaveRefusal('no-recipient', others);
  const missingGuardians = guardians.connections.filter(
    ({ member, connected }) => !connected || unreachable.some((each) => each.member === member),
  );
  const lacksQuorum =
    missingGuardians.length > 0 &&
    guardians.members.length - missingGuardians.length < guardians.quorum;
  if (others.length > 0 && lacksQuorum) return cannotLeaveRefusal('guardians', missingGuardians);
  if (state === 'joining' || state === 'quarantined')
    return refusal('cannot-leave', 'not-ready', { state });
  if (others.length === 0) return ok(undefined);
  const dependants = unreachable.filter((each) => needsNodeToStay(each, status));
  // Refuse if unreachable members depend on this node. `leave` may go ahead if enough members stay, because it hands
  // over the space at once and finishes by itself later. `down` cannot wait that long.
  if (dependants.length > 0 && (command === 'down' || reachableOthers.length < minGuardians))
    return cannotLeaveRefusal('needed', dependants);
  const addresses = heldByMigration(status, status.member);
  if (addresses.length > 0) return refusal('cannot-leave', 'migration', { addresses });
  return checkHoldDowns(status);
}

/** Checks another member's leave from this node's view, which lacks that member's hold-downs and unfinished grants. */
export function checkRemoteLeave(
  { status, members, unreachable }: OutageMembers,
  member: string,
): Result<void> {
  const leavingMember = members.find((each) => each.member === member);
  // Skip the check for an unknown or unreachable member, because the agent refuses an order that it cannot deliver.
  if (leavingMember === undefined || unreachable.includes(leavingMember)) return ok(undefined);
  const node = nameOrId(leavingMember);
  const { members: guardians = [], quorum = 0 } = leavingMember.guardians ?? {};
  const missing = unreachable.filter((each) => guardians.includes(each.member));
  if (missing.length > 0 && guardians.length - missing.length < quorum)
    return refusal('cannot-leave', 'guardians', { node, members: missing.map(nameOrId) });
  const staying = members.filter(
    (each) => each !== leavingMember && each.name !== '' && !unreachable.includes(each),
  );
  const dependants = unreachable.filter((each) => each.guardians?.members.includes(member));
  if (dependants.length > 0 && staying.length < minGuardians)
    return refusal('cannot-leave', 'needed', { node, members: dependants.map(nameOrId) });
  const addresses = heldByMigration(status, member);
  if (addresses.length > 0) return refusal('cannot-leave', 'migration', { node, addresses });
  return ok(undefined);
}

function heldByMigration({ migrations = [] }: Status, member: string): readonly string[] {
  return migrations
    .flatMap(({ members }) => members)
    .flatMap((each) => (each.member === member ? each.held : []));
}

function cannotLeaveRefusal(
  cause: 'no-recipient' | 'guardians' | 'needed',
  members: readonly Pick<MemberReport, 'member' | 'name'>[],
): Result<never> {
  return refusal('cannot-leave', cause, { members: members.map(nameOrId) });
}

function needsNodeToStay({ member, guardians }: MemberReport, node: Status): boolean {
  if (guardians?.members.includes(node.member)) return true;
  return node.waiting.some((each) => each.code === 'acknowledgement' && each.member === member);
}

function checkHoldDowns(status: Status): Result<void> {
  if (status.pools.some((pool) => pool.holdDownExtended))
    return refusal('cannot-leave', 'hold-down-extended', {});
  const leftMs = holdDownLeftMs(status);
  if (leftMs === undefined) return ok(undefined);
  // The time is up, but the probe of a large space takes many minutes more.
  if (leftMs === 0) return refusal('cannot-leave', 'hold-down-extended', {});
  return refusal('cannot-leave', 'hold-down', { time: roundedDurationText(leftMs) });
}

function holdDownLeftMs({ pools }: Status): number | undefined {
  const times = pools.flatMap((pool) => pool.holdDownLeftMs ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}
