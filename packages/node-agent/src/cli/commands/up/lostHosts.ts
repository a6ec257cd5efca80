/** Tells the user of `up` how to remove the hosts that do not answer. */
import { memberWord } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../../../api/index.ts';
import { followsFromOutage } from '../../../support/outage.ts';
import { listed, nameOrId } from '../../../support/text.ts';
import type { Diagnosis } from '../../doctor/diagnose.ts';
import type { Diagnosed } from '../../doctor/findings.ts';
import { forceCommand, keyLost, keyNeeded, storedKeyPath } from '../../forgetAdvice.ts';
import type { Roster } from '../../roster.ts';
import type { Caller } from '../types.ts';
import { runningOperators } from './nextHost.ts';

/** The most unreachable hosts for which `up` prints a `forget` command. `hedgerow doctor` covers a larger loss. */
const mostHosts = 8;

/** Returns the `forget` commands, and the lines that present them. Both are empty if all hosts answer. */
export async function lostHosts(
  caller: Caller,
  roster: Roster,
): Promise<{ readonly commands: readonly string[]; readonly lines: readonly string[] }> {
  const { status, members, unreachable } = roster;
  const isKeyStored = (await storedKeyPath(caller)) !== undefined;
  const operators = runningOperators(roster);
  const plain: string[] = [];
  const forced = new Set<string>();
  for (const { member, name } of unreachable.slice(0, mostHosts)) {
    const report = await callAgent(caller.config.run, 'GET /v1/forget', { member });
    // Skip a member whose agent refuses the connection, because that shows that it still runs.
    if (!report.ok || report.value.answers !== undefined) continue;
    const forceWith = report.value.preview?.forceWith ?? [];
    for (const each of forceWith) forced.add(each);
    if (forceWith.length > 0) continue;
    const isShared = members.some((each) => each.name === name && each.member !== member);
    const word = isShared ? member : memberWord(name, member);
    const wait = report.value.preview?.contactLeftMs ? ' --wait' : '';
    plain.push(
      `hedgerow forget ${word}${wait}${operators.length > 0 ? '' : ' --authority-key FILE'}`,
    );
  }
  const commands = forced.size > 0 ? [...plain, forceCommand([...forced], isKeyStored)] : plain;
  if (commands.length === 0) return { commands, lines: [] };
  const operator = operators.find(({ member }) => member === status.member) ?? operators[0];
  const isElsewhere =
    plain.length > 0 && operator !== undefined && operator.member !== status.member;
  const place = isElsewhere ? `on ${nameOrId(operator)}` : 'here';
  const lines = [
    `\nNo answer from ${listed(unreachable.map(nameOrId))}. A host that will return needs no command. If it is on, run "hedgerow doctor".`,
    ...(forced.size > 0 && !isKeyStored ? [keyNeeded, keyLost] : []),
    `To replace a dead host, make sure that it stays off, or its addresses can be duplicated. Then run ${place}:`,
    ...commands.map((command) => `  ${command}`),
  ];
  return { commands, lines };
}

/** The recovery steps that the lines of `lostHosts` replace. */
const replacedSteps: ReadonlySet<string> = new Set([
  'check-others',
  'reconnect',
  'forget',
  'force-forget',
]);

/** Removes the warnings and recovery steps that the lines of `lostHosts` would repeat. Problems always stay. */
export function withoutLostHosts({ problems, findings: all, recovery }: Diagnosis): Diagnosis {
  const findings = all.filter((each) => each.level !== 'warning' || !isAboutLostHost(each));
  const warnings = findings.filter(({ level }) => level === 'warning').length;
  const isPlanNeeded =
    findings.some(({ args }) => args?.['hasPlan'] === true) ||
    recovery?.some(({ action }) => !replacedSteps.has(action));
  return { problems, warnings, findings, ...(recovery && isPlanNeeded && { recovery }) };
}

function isAboutLostHost(finding: Diagnosed): boolean {
  const { code, cause } = finding;
  if (code === 'peer' && cause === 'unreachable') return true;
  return code === 'space-unreachable' || followsFromOutage(finding);
}
