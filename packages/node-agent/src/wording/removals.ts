/** Chooses the `forget` commands for the hosts that do not answer, from the agent's preview of each. */
import { memberWord } from '@hedgerow/core/internal/diagnostics';
import type { ForgetReport } from '../contract/departures.ts';
import type { MemberReport } from '../contract/members.ts';
import type { Status } from '../contract/status.ts';

/** This is the cluster as the local agent sees it. */
export interface Roster {
  readonly status: Status;
  /** These members, including this node, have neither left nor been forgotten. */
  readonly members: readonly MemberReport[];
  /** These members have run before, and do not answer. */
  readonly unreachable: readonly MemberReport[];
}

/** The most unreachable hosts that get a `forget` command. The agent's recovery plan covers a larger loss. */
export const mostHosts = 8;

/** How to remove the unreachable hosts. */
export interface Removals {
  /** One command for each host that a plain `forget` removes. */
  readonly plain: readonly string[];
  /** The members that one force-forget must name, as words for the command line. */
  readonly forced: readonly string[];
  /** The host that must run the plain commands. Undefined if this one can. */
  readonly operator: MemberReport | undefined;
}

/** Chooses how each unreachable host can be forgotten. `reportOf` returns undefined if the agent has no preview. */
export function chooseRemovals(
  { status, members, unreachable }: Roster,
  reportOf: (member: string) => ForgetReport | undefined,
): Removals {
  const operators = members.filter(
    (each) => each.role === 'operator' && !unreachable.includes(each),
  );
  const key = operators.length > 0 ? '' : ' --authority-key FILE';
  const plain: string[] = [];
  const forced = new Set<string>();
  for (const { member } of unreachable.slice(0, mostHosts)) {
    const report = reportOf(member);
    // Skip a member whose agent refuses the connection, because that shows that it still runs.
    if (report === undefined || report.answers !== undefined) continue;
    const { forceWith = [], contactLeftMs } = report.preview ?? {};
    for (const each of forceWith) forced.add(each);
    if (forceWith.length > 0) continue;
    plain.push(
      `hedgerow forget ${wordFor(members, member)}${contactLeftMs ? ' --wait' : ''}${key}`,
    );
  }
  const mayRunHere = plain.length === 0 || operators.some(({ member }) => member === status.member);
  return { plain, forced: [...forced], operator: mayRunHere ? undefined : operators[0] };
}

/** The member's name if no other of these members has it, and otherwise its id. */
export function wordFor(members: readonly MemberReport[], member: string): string {
  const name = members.find((each) => each.member === member)?.name;
  const isShared = members.some((each) => each.name === name && each.member !== member);
  return isShared ? member : memberWord(name, member);
}

/** Explains each unreachable member whose name a running one has, so that the operator does not try to start it. */
export function namesakeNotes({ members, unreachable }: Roster): readonly string[] {
  const running = members.filter((each) => !unreachable.includes(each));
  return unreachable
    .filter(({ name }) => name !== '' && running.some((each) => each.name === name))
    .map(
      ({ name, member }) =>
        `If the running host ${name} was restored or reinstalled, ${member} is its former member. That counts as permanently off once no container has its old address.`,
    );
}

/** Returns the command that force-forgets these members. It needs no flag for a key in the state directory. */
export function forceCommand(members: readonly string[], isKeyStored: boolean): string {
  return `hedgerow forget ${members.join(' ')} --unsafe${isKeyStored ? '' : ' --authority-key FILE'}`;
}

/** Says what still works if no copy of the authority key exists. `locate` finds a page of the manual. */
export function keyLostText(locate: (page: string) => string = (page) => page): string {
  return `If the key was lost, the cluster continues without the dead host's addresses, and can still add hosts: see ${locate('docs/how-to/membership.md#replace-a-dead-host')}.`;
}
