// Formats the measurements as the table of tests/redteam/README.md, and checks them against the bounds.

import type { Latency } from './latency.ts';
import type { Outcome } from './trial.ts';

/** Most that an attack may cost. */
const bounds = { memory: 2, calmS: 300, addLatency: 1.5, logBytes: 64 * 1024 };

/** What attackers may change: a member publishes entries, as all do. */
const allowedChanges: Readonly<Record<string, Outcome['changed']>> = { member: 'entries' };

/** What stands above the table. */
const intro = `Each attack ran alone against three agents, on one machine shared with the attacker. For the ADD latency, a second of baseline and a second of attack
alternate, and the table has the pair with the median ratio. The baseline runs beside a CPU-bound process, to match the attacker's load.
The other columns come from one unbroken attack. A _stranger_ has no secret, a _thief_ has the
pre-shared key, and a _member_ was admitted. _Recovery_ is the time until no agent used more than 1.1 times its earlier memory. _Changed_
is what differed in the agents' databases afterwards: nothing, entries of the replicated set and what follows from them, or open blocks.`;

/** The outcome of one attack, beside the agents' usage before it. */
export interface Row extends Outcome {
  readonly who: string;
  readonly seconds: number;
  /** Absent if it was not measured. */
  readonly addMs?: Latency;
  readonly idleMb: number;
  /** Seconds after the attack until memory was as before, or until the wait timed out. */
  readonly calmS: number;
}

/** The page with the table of these rows in place of the one that it has. */
export function withTable(page: string, rows: readonly Row[]): string {
  const heading = '## Measured\n';
  const [before = '', after = ''] = page.split(heading);
  const rest = after.replace(/^[\s\S]*?(?=^## |$(?![\s\S]))/m, '');
  return `${before.trimEnd()}\n\n${heading}\n${intro}\n\n${tableOf(rows)}\n${rest === '' ? '' : `\n${rest}`}`;
}

/** The rows as a Markdown table. */
export function tableOf(rows: readonly Row[]): string {
  const lines = rows.map((row) => {
    const [attack = '', attempts = 0] = Object.entries(row.struck)[0] ?? [];
    const [before = '?', underAttack = '?'] = (row.addMs ?? []).map((ms) => ms.toFixed(0));
    const cells = [
      row.who,
      attack,
      Math.round(attempts / row.seconds),
      `${before} → ${underAttack} ms`,
      `${row.idleMb.toFixed(0)} → ${row.mostMb.toFixed(0)} MB`,
      `${row.calmS.toFixed(0)} s`,
      `${(row.cpuMs / 10).toFixed(0)} %`,
      `${(row.logBytes / 1024).toFixed(1)} KB`,
      row.changed,
    ];
    return `| ${cells.join(' | ')} |`;
  });
  const head =
    '| attacker | attack | attempts per second | median ADD | peak memory | recovery | CPU | log | changed |';
  return [head, '| --- | --- | --- | --- | --- | --- | --- | --- | --- |', ...lines].join('\n');
}

/** Which bounds a row breaks, in words; empty when all is well. */
export function problemsOf(row: Row): readonly string[] {
  const [before, underAttack] = row.addMs ?? [0, 0];
  const found = [
    allowedChanges[row.who] !== row.changed &&
      row.changed !== 'nothing' &&
      `${row.changed} changed`,
    row.mostMb > bounds.memory * row.idleMb && `${row.mostMb.toFixed(0)} MB of memory`,
    row.calmS >= bounds.calmS && `memory was not as before after ${row.calmS.toFixed(0)} s`,
    underAttack > bounds.addLatency * before &&
      `an ADD takes ${(underAttack / before).toFixed(1)} times as long`,
    row.logBytes > bounds.logBytes && `${row.logBytes} bytes in the log`,
  ];
  return found
    .filter((each) => each !== false)
    .map((each) => `${row.who}, ${row.attacks}: ${each}`);
}
