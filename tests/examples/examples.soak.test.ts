// Every file in examples/ runs to its end, as its first lines say.

import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { mustRun, run } from '../support/run.ts';

const folder = fileURLToPath(new URL('../../examples', import.meta.url));
/** What is behind `npm run`. */
const tasks = fileURLToPath(new URL('../../scripts/run.mjs', import.meta.url));
const examples = readdirSync(folder).filter((name) => name.endsWith('.ts'));
const scratch = join(tmpdir(), `hedgerow-examples-${process.pid}`);

/** What an example prints, for those that print. */
const printed: Readonly<Record<string, RegExp>> = {
  'embed.ts': /^pod-1 has 10\.9\.\d+\.\d+\/16, gateway 10\.9\.0\.1$/m,
  'simulate.ts': /^2 runs, \d+ steps, \d+ deployments: all invariants held$/m,
  'wireguard.ts':
    /# east\n(\[Peer\]\n.*\nAllowedIPs = 10\.8\..*, fd00:8::.*)\n\n# west, while east is down\n\1/,
};

beforeAll(() => mkdirSync(scratch));
afterAll(() => rmSync(scratch, { recursive: true }));

test('every example with an expected output exists', () => {
  expect(examples).toEqual(expect.arrayContaining(Object.keys(printed)));
});

test.each(examples)('the example %s runs with the command in its header', async (name) => {
  const args = ['example', '--', name.replace('.ts', '')];
  expect(readFileSync(join(folder, name), 'utf8')).toContain(`\`npm run ${args.join(' ')}\``);
  const env = { TMPDIR: scratch };
  const { stdout } = await mustRun('npm', ['run', ...args], { env });
  expect(stdout).toMatch(printed[name] ?? /^/);
});

test('`npm run example` refuses an unknown name, and lists the examples', async () => {
  const { code, stderr } = await run(process.execPath, [tasks, 'example', 'simulation']);
  expect(code).toBe(1);
  expect(stderr.trim()).toBe(
    'There is no example "simulation". There are: embed, simulate, wireguard.',
  );
});

test('the blocks of docs/how-to/embed-agent.md run as one program', async () => {
  const page = readFileSync(join(folder, '../docs/how-to/embed-agent.md'), 'utf8');
  const program = [...page.matchAll(/^```js\n(.*?)^```$/gms)].map(([, block]) => block).join('');
  const node = [process.execPath, '--input-type=module', '-e', program];
  const { stdout } = await mustRun('env', ['-C', folder, ...node], { env: { TMPDIR: scratch } });
  expect(stdout).toMatch(/^10\.8\.\S+\/20 10\.8\.\S+ fd00:8::\w+\nwest has the change\n$/);
});
