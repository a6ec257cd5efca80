// Runs the numbered steps of docs/how-to/upgrade-from-623671a.md, as they are written, on nodes of a test.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { mustRun } from '../support/run.ts';
import { hedgerow, type TestNode } from '../support/testNode.ts';

const page = new URL('../../docs/how-to/upgrade-from-623671a.md', import.meta.url);

/** What stands in for systemd, and what the test does between steps. */
export interface Operator {
  stop(node: TestNode): Promise<void>;
  start(node: TestNode): void;
  /** After the node has done the step with this number. */
  after(step: number, node: TestNode): Promise<void>;
}

interface Step {
  readonly number: number;
  readonly on: string;
  readonly lines: readonly string[];
}

function readSteps(): readonly Step[] {
  const procedure = readFileSync(page, 'utf8');
  const found = procedure.matchAll(/^(\d)\. \*\*On (.+?)\*\*.*?```sh\n(.*?)```/gms);
  return [...found].map(([, number, on = '', block = '']) => ({
    number: Number(number),
    on,
    lines: block.trim().split(/\n\s*/),
  }));
}

/** Steps 0 and 1 are done together on each node, as the page advises. Answers what each node's last command printed. */
export async function runProcedure(
  home: string,
  nodes: readonly TestNode[],
  operator: Operator,
): Promise<readonly string[]> {
  const [folder, config] = [join(home, 'exports'), join(home, 'empty.yaml')];
  mkdirSync(folder);
  writeFileSync(config, '');
  const lastOutput = new Map<TestNode, string>();
  let token = '';

  async function shell(node: TestNode, line: string): Promise<void> {
    const { name, stateDir, runDir } = node.place;
    const env = {
      PATH: `${dirname(hedgerow)}:${process.env['PATH']}`,
      HEDGEROW_CONFIG: config,
      HEDGEROW_STATE: stateDir,
      HEDGEROW_RUN: runDir,
      HEDGEROW_LISTEN: node.address,
    };
    const script = `cd "$1"; hostname() { echo ${name}; }; ${line.replace('TOKEN', token)}`;
    const { stdout } = await mustRun('sh', ['-ec', script, 'sh', folder], {
      env,
      timeoutMs: 320_000,
    });
    lastOutput.set(node, stdout);
    token = /^hedgerow\d+-\S+$/m.exec(stdout)?.[0] ?? token;
  }

  async function perform(node: TestNode, { number, lines }: Step): Promise<void> {
    for (const line of lines) {
      if (line === 'systemctl stop hedgerow') await operator.stop(node);
      else if (line === 'systemctl start hedgerow') operator.start(node);
      else await shell(node, line);
    }
    await operator.after(number, node);
  }

  const steps = readSteps();
  if (steps.length !== 5) throw new Error(`The page has ${steps.length} steps, and this runs 5.`);
  for (const node of nodes) for (const step of steps.slice(0, 2)) await perform(node, step);
  const nodesByTarget: Readonly<Record<string, readonly TestNode[]>> = {
    'every host': nodes,
    'one host': nodes.slice(0, 1),
    'every other host': nodes.slice(1),
  };
  for (const step of steps.slice(2))
    for (const node of nodesByTarget[step.on] ?? []) await perform(node, step);
  return nodes.map((node) => lastOutput.get(node) ?? '');
}
