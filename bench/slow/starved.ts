// How many dials starved agents need to connect again. Signals starve them, so the result depends little on the machine.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentProcess } from '../../tests/support/agentProcess.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { freePort } from '../../tests/support/freePort.ts';
import { createHome, createNode, type Programs } from '../../tests/support/testNode.ts';
import { until } from '../../tests/support/until.ts';

export const agentCount = 9;
export const runSliceMs = 100;
export const maxStopMs = 6000;
export const starvedMs = 120_000;

/** Resolves to the number of dials while the agents starved, and the number of pairs that were connected in the end. */
export async function countDials(cleanup: Cleanup, programs: Programs): Promise<readonly number[]> {
  const dials: Socket[] = [];
  const agents = await formRelayedCluster(cleanup, programs, dials);
  const pairs = (agentCount * (agentCount - 1)) / 2;
  await until('all are connected', async () => (await connectedPairs(agents)) === pairs);
  const stopController = new AbortController();
  const starvationLoops = agents.map(({ pid }) => starve(pid, stopController.signal));
  try {
    await sleep(maxStopMs);
    for (const socket of dials.splice(0)) socket.destroy();
    await sleep(starvedMs);
    return [dials.length, await connectedPairs(agents)];
  } finally {
    stopController.abort();
    await Promise.all(starvationLoops);
  }
}

async function starve(pid: number, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    process.kill(pid, 'SIGSTOP');
    await sleep(Math.random() * maxStopMs);
    process.kill(pid, 'SIGCONT');
    await sleep(runSliceMs);
  }
}

async function connectedPairs(agents: readonly AgentProcess[]): Promise<number> {
  const all = await Promise.all(agents.map((agent) => agent.status()));
  const ends = all.flatMap(({ member, peers }) =>
    peers.filter(({ connected }) => connected).map((peer) => [member, peer.member].sort().join()),
  );
  return ends.length - new Set(ends).size;
}

async function formRelayedCluster(
  cleanup: Cleanup,
  programs: Programs,
  dials: Socket[],
): Promise<readonly AgentProcess[]> {
  const home = createHome(cleanup);
  const agents: AgentProcess[] = [];
  let token: string | undefined;
  while (agents.length < agentCount) {
    const node = await createNode(cleanup, home, `n${agents.length}`, [], '');
    node.install(programs);
    const port = await freePort();
    const flags = [
      `--listen=/ip4/127.0.0.1/tcp/${port}`,
      `--advertise=/ip4/127.0.0.1/tcp/${await relayTo(cleanup, port, dials)}`,
    ];
    if (token === undefined) token = await node.init('default=10.218.0.0/16,routes=none', ...flags);
    else await node.join(token);
    const agent = node.start(...flags);
    await agent.untilReady();
    agents.push(agent);
  }
  return agents;
}

/** Starts a relay that adds each of its connections to `dials`, and resolves to its port. */
async function relayTo(cleanup: Cleanup, port: number, dials: Socket[]): Promise<number> {
  const server = createServer({ noDelay: true }, (inbound) => {
    dials.push(inbound);
    const outbound = connect({ port, host: '127.0.0.1', noDelay: true });
    inbound.on('error', () => {}).on('close', () => outbound.destroy());
    outbound.on('error', () => {}).on('close', () => inbound.destroy());
    inbound.pipe(outbound).pipe(inbound);
  }).listen(0, '127.0.0.1');
  cleanup.add('a relay', () => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}
