// A member that knows no current address of its cluster gets a new token.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Agent, must, openIpam } from '@hedgerow/node-agent';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import {
  embedCluster,
  foundAndStart,
  joinAndStart,
  quickOptions,
  start,
} from '../support/embedded.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const pool = 'default=10.63.0.0/22,block=28';
const cleanup = createCleanup();
let home: string;
beforeEach(() => {
  home = createHome(cleanup);
});
afterEach(() => cleanup.run());

/** Each start listens on a new port. */
const optionsOf = (name: string) => ({ ...quickOptions(home, name), api: true });

function untilConnected(agent: Agent, count: number): Promise<unknown> {
  const named = () => agent.status().peers.filter(({ connected, name }) => connected && name);
  return until(`${count} peers are connected`, async () => named().length === count);
}

/** Forms a cluster whose members all know each other, and stops it. */
async function formAndStop(...names: [string, ...string[]]): Promise<void> {
  const agents = await embedCluster(cleanup, names, [pool], optionsOf);
  for (const agent of agents) {
    must(await agent.untilReady());
    await untilConnected(agent, names.length - 1);
  }
  await Promise.all(agents.map((agent) => agent.stop()));
}

describe('after both hosts have changed their address', () => {
  let alder: Agent;
  let birch: TestNode;
  let token: string;
  beforeEach(async () => {
    await formAndStop('alder', 'birch');
    alder = await start(cleanup, optionsOf('alder'));
    birch = await createNode(cleanup, home, 'birch');
    token = must(alder.createToken());
  }, 120_000);

  it.each(['join --if-needed', 'rejoin'])(
    '`%s` with a new token reconnects a running agent',
    async (command) => {
      const agent = await start(cleanup, optionsOf('birch'));
      expect(await birch.cli(...command.split(' '), token)).toMatchObject({ code: 0, stderr: '' });
      await untilConnected(agent, 1);
    },
  );

  it.each(['join --if-needed', 'key renew'])(
    '`%s` with a new token lets a stopped agent reconnect at its next start',
    async (command) => {
      expect(await birch.cli(...command.split(' '), token)).toMatchObject({ code: 0, stderr: '' });
      await untilConnected(await start(cleanup, optionsOf('birch')), 1);
    },
  );

  it('the agent reads a token that arrives in the file of --rejoin', async () => {
    const file = join(home, 'token');
    const agent = birch.start('--rejoin', file);
    expect(await until('it runs', () => agent.status())).toMatchObject({
      peers: [{ connected: false }],
    });
    writeFileSync(file, token, { mode: 0o600 });
    await untilConnected(alder, 1);
  });

  it('a token of another cluster is refused, and that of a stopped host gets a warning', async () => {
    const agent = await start(cleanup, optionsOf('birch'));
    const other = await foundAndStart(cleanup, optionsOf('other'), pool);
    expect(await agent.reconnect(must(other.createToken()))).toMatchObject({
      error: { code: 'token-network' },
    });
    await alder.stop();
    expect(await birch.cli('rejoin', token)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('cannot reach a host of the token'),
    });
  });
});

it('reconnect() with a token links two hosts that reach only each other to the third', async () => {
  await formAndStop('alder', 'birch', 'cedar');
  const alder = await start(cleanup, optionsOf('alder'));
  const birch = await start(cleanup, optionsOf('birch'));
  const cedar = await start(cleanup, { ...optionsOf('cedar'), peers: birch.listening });
  await untilConnected(cedar, 1);
  expect(must(await cedar.reconnect(must(alder.createToken())))).toEqual({ failures: [] });
  await untilConnected(alder, 2);
});

it('a node neither advises nor allows a forget while a token or the roster names a member that it does not know', async () => {
  const old = await foundAndStart(cleanup, optionsOf('old'), pool);
  const invitation = must(old.createToken({ role: 'operator' }));
  let spare = await joinAndStart(cleanup, optionsOf('spare'), invitation);
  must(await spare.untilReady());
  await spare.stop();
  const successor = await joinAndStart(cleanup, optionsOf('new'), invitation);
  await untilConnected(successor, 1);
  const token = must(successor.createToken());
  await Promise.all([old.stop(), successor.stop()]);
  const removals = () => must(spare.planRemoval()).steps;
  const refused = { error: { message: expect.stringContaining('does not know yet') } };

  spare = await start(cleanup, optionsOf('spare'));
  await until('a removal is advised', async () => removals().length > 0);
  must(await spare.reconnect(token));
  // An older token does not displace it.
  must(await spare.reconnect(invitation));
  expect(removals()).toEqual([]);
  await spare.stop();
  spare = await start(cleanup, optionsOf('spare'));
  expect(spare.forget('old')).toMatchObject(refused);
  await until('its own token of a later second has replaced that one', async () => {
    must(await spare.reconnect(must(spare.createToken())));
    return removals().length > 0;
  });

  const { member } = successor;
  expect(must(spare.setRoster([{ member }, { member: old.member }]))).toEqual([member]);
  expect(removals()).toEqual([]);
  expect(spare.forget('old')).toMatchObject(refused);
  const [address = ''] = (await start(cleanup, optionsOf('new'))).listening;
  must(spare.setRoster([{ member, address }]));
  await untilConnected(spare, 1);
  expect(must(spare.planRemoval()).unknown).toEqual([]);
});

it("a replica that is reopened with a new invitation finds its peer's new address, and keeps its member id", async () => {
  async function open(name: string, more: object = {}) {
    const listen = ['/ip4/127.0.0.1/tcp/0'];
    const ipam = must(await openIpam({ stateDir: join(home, name), name, listen, ...more }));
    cleanup.add(name, () => ipam.close());
    return ipam;
  }
  const first = await open('alder', { create: true, pools: ['vpn=10.8.0.0/24'] });
  const second = await open('birch', { join: must(await first.invite()) });
  await Promise.all([first.close(), second.close()]);
  const alder = await open('alder');
  const birch = await open('birch', { join: must(await alder.invite()) });
  await untilConnected(birch.agent, 1);
  expect(birch.agent.member).toBe(second.agent.member);
});
