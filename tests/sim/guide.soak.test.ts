// Every program in docs/how-to/simulator.md runs and prints the output shown below it, except for numbers and history lines, which change
// with the protocol. `UPDATE_GUIDE=1` rewrites the output; then read the diff.
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { allFaultEvents, faultTable } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { rangeEvents } from '../../packages/core/src/testing/events/ranges.ts';
import { mustRun } from '../support/run.ts';

const path = fileURLToPath(new URL('../../docs/how-to/simulator.md', import.meta.url));
const guide = readFileSync(path, 'utf8');
const eventsPath = fileURLToPath(new URL('events.md', import.meta.url));
/** Many times the duration of one program on an idle machine. */
const timeoutMs = 1_200_000;
const isUpdate = process.env['UPDATE_GUIDE'] !== undefined;

/** A program, and what it prints. */
const shown = /^```ts\n(.*?)^```\n\n```text\n(.*?)^```$/gms;
const programs = [...guide.matchAll(shown)].map(([, program = '', output = '']) => ({
  name: /^\/\/ (.*)$/m.exec(program)?.[1] ?? '',
  program,
  output,
}));

/** Masks numbers and history lines, which change with the details of the protocol. */
function essence(text: string): string {
  return text
    .replaceAll(/^(\s+\d+\.\d{3}s .*\n)+/gm, '(history)\n')
    .replaceAll(/\d+(\.\d+)*/g, '0');
}

function replaceIn(file: string, old: string, next: string): void {
  const text = readFileSync(file, 'utf8');
  writeFileSync(
    file,
    text.replace(old, () => next),
  );
}

it('each program in the simulator guide has a unique name and an output block', () => {
  expect(programs.length).toBeGreaterThan(5);
  expect(programs.length).toBe(guide.split('```ts\n').length - 1);
  expect(new Set(programs.map(({ name }) => name)).size).toBe(programs.length);
});

it.each(programs)('$name', { timeout: timeoutMs }, async ({ program, output }) => {
  const flags = ['--conditions=hedgerow-source', '--input-type=module-typescript', '--no-warnings'];
  const { stdout } = await mustRun(process.execPath, [...flags, '-e', program], { timeoutMs });
  if (isUpdate)
    replaceIn(
      path,
      `${program}\`\`\`\n\n\`\`\`text\n${output}`,
      `${program}\`\`\`\n\n\`\`\`text\n${stdout}`,
    );
  else expect(essence(stdout)).toBe(essence(output));
});

it('events.md lists every event with its arguments', () => {
  const rows = allFaultEvents.map(({ name, args = [] }) => {
    const named = args.filter((each) => each.name !== '');
    const words = named.map((each) => `\`${each.name}\` ${each.says}`).join('; ');
    const says = faultTable[name as keyof typeof faultTable]?.says ?? daily[name];
    return `| \`${name}\` | ${says} | ${words} |`;
  });
  const table = `| event | what happens | arguments |\n|---|---|---|\n${rows.join('\n')}\n`;
  const page = readFileSync(eventsPath, 'utf8');
  const [written = ''] = /^\| event \| what happens.*?\n(?=\n|$(?![\s\S]))/ms.exec(page) ?? [];
  if (isUpdate) replaceIn(eventsPath, written, table);
  else expect(written).toBe(table);
});

it('events.md lists the events for ranges with their arguments', () => {
  const page = readFileSync(eventsPath, 'utf8');
  for (const { name, args = [] } of rangeEvents) {
    const words = args.map((each) => `\`${each.name}\` ${each.says}`).join('; ');
    const row = page.split('\n').find((line) => line.startsWith(`| \`${name}\` |`));
    expect(row).toContain(`| ${words} |`);
  }
});

const daily: Readonly<Record<string, string>> = {
  add: 'containers start',
  del: 'containers stop',
  addAgain: 'the runtime repeats an ADD of a container that runs',
  delAgain: 'the runtime repeats a DEL of a container that is gone',
  retry: 'a container is stopped and started under another id',
  announce: 'a host gets another address',
};
