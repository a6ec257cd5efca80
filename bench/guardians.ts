// How long it takes to commit a block of one's own reserve: with its owner as the register, and with four
// guardians as processes on loopback. Every write is on the disk of a quorum before the next step. Run with
//   npm run bench -- --only guardians [--write]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { must } from '@hedgerow/core';
import type { Agent } from '@hedgerow/node-agent';
import { Shell, type ShellPorts } from '../packages/node-agent/src/agent/shell/index.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { found, quickOptions } from '../tests/support/embedded.ts';
import { createNode } from '../tests/support/testNode.ts';
import { circumstances, createSection, machine, progress } from './page.ts';

const samples = 101;
const others = ['b', 'c', 'd', 'e'];

/** When a commit got where, monotonic milliseconds, and what was sent for it. */
interface Commit {
  readonly wanted: number;
  readonly proposed: number;
  readonly decided: number;
  readonly stored: number;
  readonly open: number;
  readonly asks: number;
}

const commits: Commit[] = [];
let current: Partial<Commit> = {};

/** Watches the one agent of this process from between the reducer and the world. */
function watch(): void {
  const { connect, dispatch } = Shell.prototype;
  Shell.prototype.dispatch = function (input) {
    if (input.type === 'wanted') current = { wanted: performance.now(), ...current };
    dispatch.call(this, input);
  };
  Shell.prototype.connect = function (ports) {
    connect.call(this, watched(ports));
  };
}

function watched(ports: ShellPorts): ShellPorts {
  return {
    ...ports,
    send(to, message) {
      if (message.type === 'register') {
        const { asks = 0 } = current;
        current = { proposed: performance.now(), ...current, asks: asks + 1 };
      }
      ports.send(to, message);
    },
    persist(write) {
      const decided = performance.now();
      const stored = ports.persist(write);
      if (write.register !== undefined) {
        current = { ...current, decided, stored: performance.now() };
      }
      return stored;
    },
    block(effect) {
      ports.block(effect);
      const { wanted, decided = 0, stored = 0, asks = 0 } = current;
      const { proposed = decided } = current;
      current = {};
      if (effect.type !== 'publishBlock' || wanted === undefined || stored === 0) return;
      commits.push({ wanted, proposed, decided, stored, open: performance.now(), asks });
    },
  };
}

/** Takes addresses until enough of them have needed a block of their own. */
async function measure(agent: Agent, name: string): Promise<readonly Commit[]> {
  commits.length = 0;
  current = {};
  for (let at = 0; commits.length < samples; at += 1) {
    if (at % 256 === 0) progress(`${name}: ${commits.length} of ${samples} commits`);
    must(await agent.allocate({ pool: 'default', attachment: `${name}-${at}` }));
    if (at % 16 === 0) await sleep(10);
  }
  return commits.slice(0, samples);
}

function line(what: string, all: readonly Commit[]): string {
  const at = (share: number, of: (one: Commit) => number): number => {
    const sorted = all.map(of).sort((a, b) => a - b);
    return Number((sorted[Math.floor(sorted.length * share)] ?? Number.NaN).toFixed(1));
  };
  const whole = (one: Commit): number => one.stored - one.wanted;
  const cells = [
    at(0.1, whole),
    at(0.5, whole),
    at(0.9, whole),
    at(0.5, ({ wanted, proposed }) => proposed - wanted),
    at(0.5, ({ proposed, decided }) => decided - proposed),
    at(0.5, ({ decided, stored }) => stored - decided),
    at(0.5, ({ stored, open }) => open - stored),
    at(0.5, ({ asks }) => asks),
  ];
  return `| ${what} | ${cells.join(' | ')} |`;
}

const { values: options } = parseArgs({ options: { write: { type: 'boolean', default: false } } });
const section = createSection('Opening a block through guardians');
const cleanup = createCleanup();
const home = mkdtempSync(join(tmpdir(), 'hedgerow-guardians-'));
cleanup.add(home, () => rmSync(home, { recursive: true, force: true }));
try {
  section.print(`A node without a free address opens a block of its reserve, ${samples} times in sequence. The percentiles are milliseconds from the request until the
block is committed in the node's own database. The next columns are medians of the three steps, and of the further time until containers can use the block.
All five agents share one machine and one disk. A round is one message to each guardian and its reply; three of four are a quorum.

Machine: ${machine(home)};
${circumstances()}.

| register stored by | p10 | median | p90 | propose | decide | store | then open | messages to guardians |
| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |`);
  watch();
  const quick = quickOptions(home, 'a');
  const tuning = { ...quick.tuning, lowFree: 0, highFree: 0, reserveBlocks: 0 };
  const agent = await found(cleanup, { ...quick, tuning }, 'default=10.80.0.0/14,block=28');
  section.print(line('the own store', await measure(agent, 'alone')));
  for (const name of others) {
    const node = await createNode(cleanup, home, name);
    await node.join(must(agent.createToken()));
    await node.start().untilReady();
  }
  while (agent.status().guardians.members.length < 4) await sleep(50);
  section.print(line('four guardians', await measure(agent, 'guarded')));
} finally {
  await cleanup.run();
}
if (options.write) section.write();
