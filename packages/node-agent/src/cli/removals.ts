/** Chooses the `forget` commands for the hosts that do not answer, from the agent's preview of each. */
import { memberWord } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../api/index.ts';
import type { MemberReport } from '../contract/members.ts';
import type { Roster } from './roster.ts';

/** The most unreachable hosts that get a `forget` command. The agent's recovery plan covers a larger loss. */
export const mostHosts = 8;

/** How to remove the unreachable hosts. */
interface Removals {
  /** One command for each host that a plain `forget` removes. */
  readonly plain: readonly string[];
  /** The members that one force-forget must name, as words for the command line. */
  readonly forced: readonly string[];
  /** The host that must run the plain commands. Undefined if this one can. */
  readonly operator: MemberReport | undefined;
}

/** Asks the agent how each unreachable host can be forgotten. It changes nothing. */
export async function removalsOf(
  runDir: string,
  { status, members, unreachable }: Roster,
): Promise<Removals> {
  const operators = members.filter(
    (each) => each.role === 'operator' && !unreachable.includes(each),
  );
  const key = operators.length > 0 ? '' : ' --authority-key FILE';
  const plain: string[] = [];
  const forced = new Set<string>();
  for (const { member } of unreachable.slice(0, mostHosts)) {
    const report = await callAgent(runDir, 'GET /v1/forget', { member });
    // Skip a member whose agent refuses the connection, because that shows that it still runs.
    if (!report.ok || report.value.answers !== undefined) continue;
    const { forceWith = [], contactLeftMs } = report.value.preview ?? {};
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
