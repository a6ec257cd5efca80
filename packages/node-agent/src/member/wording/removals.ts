/** Formats the steps of a removal plan as commands. */
import { forgetCommand, shellSafeName } from '@hedgerow/core/internal/diagnostics';
import type { RemovalReport, RemovalStep } from '../../contract/departures.ts';
import type { MemberReport } from '../../contract/members.ts';
import type { Status } from '../../contract/status.ts';

/** This is the cluster as the local agent sees it. */
export interface OutageMembers {
  readonly status: Status;
  /** These members, including this node, have neither left nor been forgotten. */
  readonly members: readonly MemberReport[];
  /** These members have run before, and do not answer. */
  readonly unreachable: readonly MemberReport[];
}

/** The most unreachable hosts that get a `forget` command. The agent's recovery plan covers a larger loss. */
export const maxAdvisedHosts = 8;

/** The steps to advise for hosts that do not answer. */
export function advisedSteps({ steps }: RemovalReport): readonly RemovalStep[] {
  return steps.filter(
    ({ action, hasFailed }) => action === 'force-forget' || (action === 'forget' && !hasFailed),
  );
}

/** The command of an advised step. */
export function commandOf(
  { action, names, waitMs, needsKey }: RemovalStep,
  isKeyStored: boolean,
): string {
  const isForced = action === 'force-forget';
  return forgetCommand(names, {
    isForced,
    mustWait: waitMs > 0,
    needsKey: needsKey && !(isForced && isKeyStored),
  });
}

/**
 * Advises a removal within a message. The command and its risk share a sentence, because a long reason is cut between
 * sentences. A host that misses several others may be cut off itself, so it gets the checks of `doctor` first.
 */
export function removalSentence(
  lost: readonly string[],
  [step]: readonly RemovalStep[],
  isKeyStored: boolean,
): string {
  if (lost.length > 1) return 'If they run or are permanently off, run `hedgerow doctor`';
  if (step?.members.join() !== lost.join())
    return 'If it runs or is permanently off, run `hedgerow doctor`';
  const runOnText = step.runOn === undefined ? '' : ` on ${step.runOn}`;
  return `If it is permanently off, run \`${commandOf(step, isKeyStored)}\`${runOnText}; forgetting a running host duplicates addresses`;
}

/** The member's name if no other of these members has it, and otherwise its id. */
export function uniqueNameOrId(members: readonly MemberReport[], member: string): string {
  const name = members.find((each) => each.member === member)?.name;
  const isNameShared = members.some((each) => each.name === name && each.member !== member);
  return isNameShared ? member : shellSafeName(name, member);
}

/** Explains each unreachable member whose name a running one has, so that the operator does not try to start it. */
export function sameNameNotes({ members, unreachable }: OutageMembers): readonly string[] {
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
  return forgetCommand(members, { isForced: true, needsKey: !isKeyStored });
}

/** Says what still works if no copy of the authority key exists. `locate` finds a page of the manual. */
export function keyLostText(locate: (page: string) => string = (page) => page): string {
  return `If the key was lost, the cluster continues without the dead host's addresses, and can still add hosts: see ${locate('docs/how-to/membership.md#replace-a-dead-host')}.`;
}
