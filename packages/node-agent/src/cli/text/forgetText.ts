/** What `hedgerow forget` prints. Each prompt says what the operator confirms, what happens, and the risk. */
import type { ForgetReport } from '../../contract/departures.ts';
import type { MemberReport, NamedMember } from '../../contract/members.ts';
import {
  addressCountText,
  formatList,
  nameOrId,
  plural,
  roundedDurationText,
  shortId,
} from '../../support/text.ts';
import { isFounder } from '../roster.ts';

/** The prompt of a plain `forget`. */
export function forgetPlanText(
  report: ForgetReport,
  now: boolean,
  releaseDurable?: number,
): string {
  if (report.preview?.isUnstarted)
    return `Forget ${memberLabel(report)}: it joined but never started, and owns no addresses. Its key is revoked permanently.`;
  const keepsDurable = report.keepsDurable === true && !releaseDurable;
  const name = nameOrId(report);
  return [
    `Forget ${memberLabel(report)}: ${powerOffConfirmationText('it', now)} ${stillRunningWarning(report) ?? lastContactText(report)}`,
    `A remaining host takes over ${ownedText([report])}. ${addressReuseText(`Those that ${name} may have used`, [report], now)}`,
    ...durableLines(report, keepsDurable),
    `${riskText([report])} Power ${name} off first.`,
  ].join('\n');
}

/** The prompt of a force-forget. `remaining` names the members that stay. With `isConfirmed`, the operator can no longer stop it. */
export function forceForgetPlanText(
  reports: readonly ForgetReport[],
  now: boolean,
  remaining: string,
  isConfirmed: boolean,
): string {
  const isSingleMember = reports.length === 1;
  return [
    `Force-forget ${reports.map(memberLabel).join(', ')}: ${powerOffConfirmationText(isSingleMember ? 'it' : 'each', now)}`,
    ...reports.flatMap((each) => stillRunningWarning(each) ?? []),
    `This host takes over ${ownedText(reports)}. ${addressReuseText('ALL of them', reports, now)}`,
    ...reports.flatMap((each) => durableLines(each, false)),
    `${riskText(reports)} Check on ${isSingleMember ? 'that machine' : 'those machines'}, because this host may be the one that is cut off.`,
    ...(isSingleMember
      ? []
      : [
          'If two of those machines boot and reach each other, they can use ANY of their addresses.',
        ]),
    `Remaining hosts: ${remaining}.`,
    isConfirmed
      ? 'If a host is missing from that list, stop its containers now: its addresses could be duplicated too.'
      : 'STOP if a host is missing: its addresses could be duplicated too. Wait until "hedgerow member ls" lists it.',
  ].join('\n');
}

/** The prompt of `--now` for a member that was forgotten earlier. */
export function alreadyForgottenPlanText(report: ForgetReport): string {
  const warning = stillRunningWarning(report);
  return [
    `${memberLabel(report)} is no longer in the cluster: ${powerOffConfirmationText('it', true)}`,
    ...(warning === undefined ? [] : [warning]),
    immediateReuseText('Its addresses'),
    riskText([report]),
  ].join('\n');
}

/** The result of a completed `forget`. */
export function forgottenText(report: ForgetReport): string {
  const { heir } = report;
  if (heir === undefined) return `${memberLabel(report)} is forgotten.`;
  return `${memberLabel(report)} is forgotten: its addresses now belong to ${memberLabel(heir)}.`;
}

/** Says on which host `up` prints a token. The founder comes first, because only its tokens admit operators. */
export function replacementHostAdvice(members: readonly MemberReport[], self: string): string {
  const operators = members.filter(
    ({ member, role, isGone, connected }) =>
      role === 'operator' && !isGone && (connected || member === self),
  );
  const host =
    operators.find(isFounder) ?? operators.find(({ member }) => member === self) ?? operators[0];
  if (host === undefined)
    return 'To add a replacement, run "hedgerow up" here, which prints the next step.';
  const whereText = host.member === self ? 'here' : `on ${nameOrId(host)}`;
  return `To add a replacement, run "hedgerow up" ${whereText}, which prints the line for the new host.`;
}

/** The result of `--now` for a member that was forgotten earlier. `named` are the ids of all members in the command. */
export function holdDownEndedText(report: ForgetReport, named: readonly string[]): string {
  const missing = report.heldDownFor?.filter(({ member }) => !named.includes(member)) ?? [];
  if (missing.length === 0)
    return `${memberLabel(report)} is forgotten, and its addresses can be reused.`;
  const names = formatList(missing.map(nameOrId));
  const commands = missing.map(({ command }) => command).join('; ');
  return [
    `${memberLabel(report)} is forgotten, but only its pinned blocks can be reused yet. It was force-forgotten together with ${names}, which may have some of its other addresses.`,
    `If ${names} will never boot again either, reuse them now with: ${commands}`,
  ].join('\n');
}

/** A member's name with the start of its id, because a replacement can have the same name. */
export function memberLabel({ name, member }: NamedMember): string {
  return name === '' ? shortId(member) : `${name} (${shortId(member)})`;
}

function powerOffConfirmationText(subject: string, now: boolean): string {
  const diskText = now ? ', and that its disk will never boot again' : '';
  return `you confirm that ${subject} is permanently off${diskText}.`;
}

/** A reason to doubt that the member is off, if there is one. */
function stillRunningWarning(report: ForgetReport): string | undefined {
  const { triedMs, answers, isRevoked } = report;
  const name = nameOrId(report);
  if (triedMs !== undefined)
    return `${name} IS STILL RUNNING: it is revoked, but tried to connect ${roundedDurationText(triedMs)} ago.`;
  if (answers !== undefined) return `${name} SEEMS TO BE RUNNING: ${answers}`;
  return isRevoked
    ? `${name} is revoked, so its silence does not prove that it is off.`
    : undefined;
}

function lastContactText(report: ForgetReport): string {
  const { lastHeardMs } = report;
  if (lastHeardMs === null) return `This host has no record of contact with ${nameOrId(report)}.`;
  return `It last answered ${roundedDurationText(lastHeardMs)} ago.`;
}

function ownedText(reports: readonly ForgetReport[]): string {
  const sizes = new Map<string, number>();
  for (const { pool, size } of reports.flatMap(({ owned }) => owned))
    sizes.set(pool, (sizes.get(pool) ?? 0) + size);
  if (sizes.size === 0) return 'any addresses (none are known here)';
  return formatList([...sizes].map(([pool, size]) => `${addressCountText(size)} of pool ${pool}`));
}

/** Says when the addresses are allocated again. `subject` names those that get a hold-down. */
function addressReuseText(subject: string, reports: readonly ForgetReport[], now: boolean): string {
  if (now) return immediateReuseText('They');
  const time = roundedDurationText(Math.max(...reports.map(({ restMs }) => restMs)));
  const holdDown = `${subject} stay unused for ${time}.`;
  const membersWithPins = reports.filter(hasPinnedBlocks).map(nameOrId);
  if (membersWithPins.length === 0) return holdDown;
  return `${holdDown} The blocks that are pinned to ${membersWithPins.join(' or ')}, for a boot without the other hosts, stay unused until you free them: "hedgerow status" will list them.`;
}

/** `--now` confirms nothing about other members, so it does not end a hold-down that this member was keeping for one. */
function immediateReuseText(subject: string): string {
  return `${subject} can be reused immediately (--now), except any that are still in hold-down for another forgotten host.`;
}

function durableLines(report: ForgetReport, keepsAddresses: boolean): readonly string[] {
  if (!report.durable) return [];
  const addresses = `${plural(report.durable, 'durable address')} of ${nameOrId(report)}`;
  return [
    keepsAddresses
      ? `The host that takes over keeps the ${addresses} allocated.`
      : `This releases the ${addresses}.`,
  ];
}

/**
 * Says what can duplicate an address. It warns of a later boot despite pins: they cover one only once all others have
 * confirmed them, which this node cannot know.
 */
function riskText(reports: readonly ForgetReport[]): string {
  const names = reports.map(nameOrId).join(' or ');
  return `Risk: This cannot be undone. If ${names} still runs or boots again, two containers can get the same address.`;
}

function hasPinnedBlocks({ pinnedBlocks = 0 }: ForgetReport): boolean {
  return pinnedBlocks > 0;
}
