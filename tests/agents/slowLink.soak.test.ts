// Three agents on loopback. Every connection passes a relay that delays it like a link with the longest supported round trip.
import { connect, createServer, type Socket } from 'node:net';
import { must } from '@hedgerow/core';
import type { Agent, AgentOptions } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { foundAndStart, joinAndStart, quickOptions } from '../support/embedded.ts';
import { freePort } from '../support/freePort.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const roundTripMs = 2_000;
const cleanup = createCleanup();
afterEach(() => cleanup.run());

function forward(from: Socket, to: Socket): void {
  const delayed = (action: () => void): void => void setTimeout(action, roundTripMs / 2);
  from.on('data', (data) => delayed(() => to.writable && to.write(data)));
  from.on('close', () => delayed(() => to.destroy()));
  from.on('error', () => from.destroy());
}

/** An agent with the default timing, which others reach only through its relay. */
async function behindRelay(home: string, name: string): Promise<AgentOptions> {
  const [port, relayPort] = [await freePort(), await freePort()];
  const relay = createServer((caller) => {
    caller.on('error', () => caller.destroy());
    // The TCP handshake.
    setTimeout(() => {
      const agent = connect(port, '127.0.0.1');
      forward(caller, agent);
      forward(agent, caller);
    }, roundTripMs);
  }).listen(relayPort, '127.0.0.1');
  cleanup.add(`relay of ${name}`, () => void relay.close());
  const at = (each: number): string[] => [`/ip4/127.0.0.1/tcp/${each}`];
  return { ...quickOptions(home, name), tuning: {}, listen: at(port), advertise: at(relayPort) };
}

it('nodes join, get guardians and exchange space at a round trip of 2 s', async () => {
  const home = createHome(cleanup);
  const first = await behindRelay(home, 'a');
  const specs = ['default=10.80.0.0/22,block=28', 'small=10.81.0.0/29,block=32'];
  const founder = await foundAndStart(cleanup, first, ...specs);
  const token = must(founder.createToken({}));
  const [second, third] = (await Promise.all(
    ['b', 'c'].map(async (name) => joinAndStart(cleanup, await behindRelay(home, name), token)),
  )) as [Agent, Agent];
  await until(
    'all are ready, and reach three guardians',
    () =>
      [founder, second, third]
        .map((agent) => agent.status())
        .every(({ state, guardians }) => state === 'ready' && guardians.reachable === 3),
    180_000,
  );

  // Of a small pool, a node gets a block only when a container waits.
  for (const pool of ['default', 'small']) {
    const request = { pool, attachment: pool, waitMs: 60_000 };
    const given = await Promise.all([second, third].map((agent) => agent.allocate(request)));
    expect(new Set(given.map((each) => must(each).address)).size).toBe(2);
  }
  // The last of its five addresses is in a block that another node has open, which only a survey finds.
  must(second.release({ attachment: 'small' }));
  for (const attachment of ['two', 'three', 'four', 'five'])
    must(await third.allocate({ pool: 'small', attachment, waitMs: 60_000 }));

  const fixed = { pool: 'default', attachment: 'fixed', requested: ['10.80.3.200'] };
  expect(must(await third.allocate({ ...fixed, waitMs: 60_000 })).address).toBe('10.80.3.200');
});
