// One agent of the scale benchmark. Waiting for it costs the agent nothing, and the benchmark little.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentProcess, CommandPrefix } from '../../tests/support/agentProcess.ts';
import { childrenOf, type ProcessUsage, usageOf } from '../../tests/support/processUsage.ts';
import { mustRun } from '../../tests/support/run.ts';
import { hedgerow, type TestNode } from '../../tests/support/testNode.ts';

/** How long one operation may take before it counts as failed. */
export const operationTimeoutMs = 300_000;
/** Gives a program its own PID namespace, so that it does not scan the processes of the other agents. */
export const pidNamespacePrefix: CommandPrefix = [
  'unshare',
  '--pid',
  '--kill-child',
  '--mount-proc',
];

const readyMessage = '"ready to allocate addresses"';

/** A node whose programs run behind the prefix `pidNamespacePrefix`. */
export class Member {
  readonly node: TestNode;
  readonly name: string;
  #agent: AgentProcess | undefined;
  /** Undefined while the agent runs, and null if a signal ended it. */
  #exitCode: number | null | undefined;

  constructor(node: TestNode) {
    this.node = node;
    this.name = node.place.name;
  }

  /** Makes one attempt. */
  async join(token: string): Promise<void> {
    const { stateDir, runDir } = this.node.place;
    const [command = hedgerow, ...args] = [
      ...pidNamespacePrefix,
      hedgerow,
      'join',
      token,
      '--if-needed',
    ];
    await mustRun(command, [...args, '--state', stateDir, '--run', runDir]);
  }

  /** Starts the agent, and waits until its log says that it is ready. */
  async start(flags: readonly string[]): Promise<void> {
    const log = (): Buffer => readFileSync(this.node.place.logFile, { flag: 'a+' });
    const offset = log().length;
    this.#exitCode = undefined;
    this.#agent = this.node.start(...flags);
    void this.#agent.ended.then((code) => {
      this.#exitCode = code;
    });
    await this.#waitWhileRunning(() => log().includes(readyMessage, offset));
    if (this.#exitCode !== undefined) throw new Error(`the agent exited with ${this.#exitCode}`);
  }

  async kill(): Promise<void> {
    await this.#agent?.kill();
  }

  /** The time from the start of the agent's process until it was ready, by its log. */
  readyAfterMs(): number {
    const log = readFileSync(this.node.place.logFile, 'utf8');
    const line = log.split('\n').findLast((each) => each.includes(readyMessage));
    return JSON.parse(line ?? '').afterMs;
  }

  /** The agent's process id, or undefined if it does not run. */
  pid(): number | undefined {
    if (this.#agent === undefined || this.#exitCode !== undefined) return undefined;
    return childrenOf(this.#agent.pid)[0];
  }

  usage(): ProcessUsage {
    const pid = this.pid();
    if (pid === undefined) throw new Error(`the agent of ${this.name} does not run`);
    return usageOf(pid);
  }

  async #waitWhileRunning(isDone: () => boolean): Promise<void> {
    const beganMs = performance.now();
    while (this.#exitCode === undefined && !isDone()) {
      const waitedMs = performance.now() - beganMs;
      if (waitedMs > operationTimeoutMs)
        throw new Error(`not finished after ${operationTimeoutMs / 1000} s`);
      await sleep(Math.min(2000, 200 + waitedMs / 20));
    }
  }
}
