/** Phrases that several messages share. */
import { durationText } from '../pool/index.ts';
import type { Terms } from './terms.ts';

/** The most members that one message names. */
const maxListedNames = 8;

/** Joins member names for a message: "a, b", or "a, b, ... and 3 more". */
export function joinNames(members: readonly string[]): string {
  const omittedCount = members.length - maxListedNames;
  return (
    members.slice(0, maxListedNames).join(', ') +
    (omittedCount > 0 ? ` and ${omittedCount} more` : '')
  );
}

/** Formats a count with its noun: "1 block", "2 blocks". */
export function pluralize(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** How a user of `up` learns the steps that replace a host. */
export const replaceHostAdvice: string =
  'To replace a dead host that "up" set up, run "hedgerow up" here: it prints the steps';

/** The command that removes members whose registers have lost their quorum. */
export const forceForget = 'forget NAME --unsafe --authority-key FILE';

/** Advises the removal of a member. */
export function runForget(say: Terms, member: string): string {
  return say.either(`run \`hedgerow forget ${member}\``, `call remove('${member}')`);
}

/**
 * Explains why a member that guardians can still reach is not forgotten. `waitMs` is the duration of three heartbeats,
 * if the caller knows it.
 */
export function stillRunningMessage(
  say: Terms,
  member: string,
  guardians: readonly string[],
  waitMs?: number,
): string {
  const wait = waitMs === undefined ? '3 minutes by default' : durationText(waitMs);
  return `${member} is still running, or has only just stopped: it recently answered ${joinNames(guardians)}. If it is off, wait (${wait}) and ${runForget(say, member)} again. If it runs, ${say.run('leave')} on it`;
}

/**
 * The word for a member in a message or a command: its name, or its id if the name could mean something to a shell, look like a
 * flag, or end a quotation. Members choose their own names.
 */
export function shellSafeName(name: string | undefined, id: string): string {
  return name !== undefined && /^\w[\w.:-]*$/.test(name) ? name : id;
}

/** The override for a copied state directory that its peers cannot confirm. */
export function startAloneAdvice(say: Terms): string {
  return `Only if they are permanently off and this is the latest and only copy, ${say.startOnceWith} \`alone\`; otherwise that can duplicate addresses`;
}

/** The step for other members whose machine ids changed. */
export function confirmDiskAdvice(say: Terms, members: readonly string[]): string {
  const disk = members.length === 1 ? 'its disk' : 'any of their disks';
  return `${say.either('Run `hedgerow confirm-disk` on', 'Pass `adopt: true` once on')} ${joinNames(members)}, but only if no other machine runs with a copy of ${disk}`;
}

/** The command that ends a forgotten member's pins and its hold-down. */
export function endPinsCommand(member: string, needsKey: boolean = false): string {
  return `hedgerow forget ${member} --now${needsKey ? ' --authority-key FILE' : ''}`;
}

/** Says which pools of an address family are large enough for automatic offline blocks. */
export function loneBootSizes(family: number): string {
  const [small, large] = family === 4 ? [23, 20] : [119, 116];
  return `With default settings, a /${small} survives such a boot with up to 7 hosts, and a /${large} with up to 63`;
}

/** Only the founder admits operators. Without it, a host is promoted after it has joined. */
export const operatorTokenStep: string =
  'add `--role operator --uses 1` on the first host, or promote this host after it has joined';

/** Where a host that joins again gets its token. The token, and not the host's past, decides its role. */
export function getTokenAdvice(isOperator: boolean): string {
  const advice = 'get a token from `hedgerow token create` on another host';
  return isOperator ? `${advice} (to stay an operator, ${operatorTokenStep})` : advice;
}
