// The one real agent of a measurement, connected to a stand-in for the founder.
import { readFileSync, writeFileSync } from 'node:fs';
import type { Message } from '../../packages/core/src/cluster/index.ts';
import { must } from '../../packages/core/src/index.ts';
import type { Transport } from '../../packages/node-agent/src/member/transport/index.ts';
import { type AgentProcess, startAgent } from '../../tests/support/agentProcess.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { usageOf } from '../../tests/support/processUsage.ts';
import { hedgerow, type TestNode } from '../../tests/support/testNode.ts';
import { until } from '../../tests/support/until.ts';
import { founderTransport } from '../synthetic.ts';
import type { Voters } from './voters.ts';

export const waitTimeoutMs = 1_800_000;

/** A node that has joined, and whose agent has not run yet. */
export interface JoinedNode {
  readonly node: TestNode;
  readonly member: string;
  readonly cleanup: Cleanup;
  /** Writes updates into its database. */
  store(updates: readonly Uint8Array[]): void;
}

export interface Cost {
  readonly cpuSeconds: number;
  readonly stallSeconds: number;
  readonly peakMb: number;
}

export interface MeasuredAgent {
  readonly agent: AgentProcess;
  readonly transport: Transport;
  send(message: Message): void;
  /** Connects if necessary, and waits until the agent answers a cheap request. */
  ping(): Promise<void>;
  untilLogged(message: string): Promise<unknown>;
  measure(work: () => Promise<unknown>): Promise<Cost>;
}

/** Starts the node's agent and connects to it. `onMessage` gets its messages. */
export async function startMeasuredAgent(
  { node: { place, address }, member, cleanup }: JoinedNode,
  { founder, network }: Voters,
  flags: readonly string[],
  onMessage: (message: Message) => void,
): Promise<MeasuredAgent> {
  const stallFile = `${place.logFile}.stalls`;
  const probe = new URL('probe.mjs', import.meta.url);
  const prefix = ['env', `NODE_OPTIONS=--import=${probe}`, `STALL_FILE=${stallFile}`];
  const baseFlags = ['--listen', address, '--advertise', address, '--hold-down-probe', 'off'];
  const agent = startAgent(hedgerow, { ...place, prefix }, [...baseFlags, ...flags]);
  cleanup.add(place.name, () => agent.kill());
  const untilLogged = (message: string): Promise<unknown> =>
    until(
      message,
      () => readFileSync(place.logFile, 'utf8').includes(`"msg":"${message}"`),
      waitTimeoutMs,
    );
  await untilLogged('running');
  let answers = 0;
  const transport = await founderTransport(founder, (_, message) => {
    if (message.type === 'errandDone') answers += 1;
    onMessage(message);
  });
  cleanup.add('transport', () => transport.stop());
  const send = (message: Message): void => void transport.send(member, message);
  const isConnected = (): boolean => transport.connected().length > 0;
  /** The `hello` confirms the agent's start. */
  async function connect(): Promise<void> {
    must(await transport.dial([address]));
    const about = { epoch: 0, taken: 0, given: 0 };
    send({ type: 'hello', network, bootNonce: '0'.repeat(32), hash: '0'.repeat(64), about });
  }
  /** False if the connection ends first, as it can in a long stall. */
  async function pingOnce(): Promise<boolean> {
    if (!isConnected()) await connect();
    const before = answers;
    send({ type: 'errand', owner: member, errand: { want: 'read', accepted: 0 } });
    await until('an answer', () => answers > before || !isConnected());
    return answers > before;
  }
  return {
    agent,
    transport,
    send,
    untilLogged,
    ping: async () => void (await until('the agent answers', pingOnce, waitTimeoutMs)),
    measure: (work) => measure(agent.pid, stallFile, work),
  };
}

async function measure(
  pid: number,
  stallFile: string,
  work: () => Promise<unknown>,
): Promise<Cost> {
  writeFileSync(stallFile, '');
  const { cpuMs } = usageOf(pid);
  await work();
  const peakKb = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
  const stalls = readFileSync(stallFile, 'utf8').split('\n').map(Number);
  return {
    cpuSeconds: (usageOf(pid).cpuMs - cpuMs) / 1000,
    stallSeconds: Math.max(...stalls) / 1000,
    peakMb: Number(peakKb) / 1024,
  };
}
