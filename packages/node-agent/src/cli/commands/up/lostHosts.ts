/** Tells the user of `up` how to remove the hosts that do not answer. */

import { absentEphemeralMembers } from '../../../member/wording/notices.ts';
import { outageActions } from '../../../member/wording/outageSteps.ts';
import { commandOf, sameNameNotes } from '../../../member/wording/removals.ts';
import { isCausedByOutage } from '../../../support/outage.ts';
import { formatList, nameOrId } from '../../../support/text.ts';
import type { Diagnosis } from '../../doctor/diagnose.ts';
import type { FindingWithCheckName } from '../../doctor/findings.ts';
import { keyLostAdvice, keyNeededAdvice, storedKeyPath } from '../../forgetAdvice.ts';
import { fetchRemovalSteps } from '../../outageSteps.ts';
import type { OutageMembers } from '../../roster.ts';
import type { CallerContext } from '../types.ts';

/** Returns the `forget` commands, and the lines that present them. Both are empty if all hosts answer. */
export async function lostHostAdvice(
  caller: CallerContext,
  all: OutageMembers,
): Promise<{ readonly commands: readonly string[]; readonly lines: readonly string[] }> {
  const ephemeral = absentEphemeralMembers(all.status);
  const unreachable = all.unreachable.filter(({ member }) => !ephemeral.has(member));
  const roster = { ...all, unreachable };
  const isKeyStored = (await storedKeyPath(caller)) !== undefined;
  const steps = await fetchRemovalSteps(caller.config.run, roster);
  const commands = steps.map((step) => commandOf(step, isKeyStored));
  if (commands.length === 0) return { commands, lines: [] };
  const place = steps[0]?.runOn === undefined ? 'here' : `on ${steps[0].runOn}`;
  const isForced = steps.some(({ action }) => action === 'force-forget');
  const lines = [
    `\nNo answer from ${formatList(unreachable.map(nameOrId))}. A host that will return needs no command. If it is on, run "hedgerow doctor".`,
    ...sameNameNotes(roster),
    ...(isForced && !isKeyStored ? [keyNeededAdvice, keyLostAdvice()] : []),
    `To replace a dead host, make sure that it stays off, or its addresses can be duplicated. Then run ${place}:`,
    ...commands.map((command) => `  ${command}`),
  ];
  return { commands, lines };
}

/** Removes the warnings and recovery steps that the lines of `lostHostAdvice` would repeat. Problems always stay. */
export function withoutLostHosts({ problems, findings: all, recovery }: Diagnosis): Diagnosis {
  const findings = all.filter((each) => each.level !== 'warning' || !isAboutLostHost(each));
  const warnings = findings.filter(({ level }) => level === 'warning').length;
  const isPlanNeeded =
    findings.some(({ args }) => args?.['hasPlan'] === true) ||
    recovery?.some(({ action }) => !outageActions.has(action));
  return { problems, warnings, findings, ...(recovery && isPlanNeeded && { recovery }) };
}

function isAboutLostHost(finding: FindingWithCheckName): boolean {
  const { code, cause } = finding;
  if (code === 'peer' && cause === 'unreachable') return true;
  return code === 'space-unreachable' || isCausedByOutage(finding);
}
