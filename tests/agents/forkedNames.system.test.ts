// A founder is restored from when it was alone, and allocates before it meets the two other members again.
import { cpSync, rmSync } from 'node:fs';
import { type Agent, must } from '@hedgerow/node-agent';
import { afterAll, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { foundAndStart, joinAndStart, quickOptions, start } from '../support/embedded.ts';
import { freePort } from '../support/freePort.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const home = createHome(cleanup);
afterAll(() => cleanup.run());

function replica(name: string) {
  const { runDir: _, ...options } = quickOptions(home, name);
  return options;
}

async function add(agent: Agent, name: string): Promise<string | undefined> {
  return must(await agent.allocateDurable({ name, pools: ['vpn'], waitMs: 60_000 }))[0]?.address;
}

const forkAlarm = (agent: Agent) =>
  agent.status().alarms.find(({ code }) => code === 'names-forked');

test('after a fork of the name log, the majority keeps its names, and the alarm says how to export the discarded ones', async () => {
  const { stateDir } = replica('alder');
  let alder = await foundAndStart(cleanup, replica('alder'), 'vpn=10.63.0.0/24,durable=only');
  await add(alder, 'desktop');
  await alder.stop();
  cpSync(stateDir, `${home}/backup`, { recursive: true });
  const listen = [`/ip4/127.0.0.1/tcp/${await freePort()}`];
  alder = await start(cleanup, { ...replica('alder'), listen });
  await alder.untilReady();
  const birch = await joinAndStart(cleanup, replica('birch'), must(alder.createToken()));
  const cedar = await joinAndStart(cleanup, replica('cedar'), must(alder.createToken()));
  await until('all vote', () => cedar.status().sharedNames?.voters.length === 3);
  const address = await add(birch, 'laptop');
  await alder.stop();

  rmSync(stateDir, { recursive: true });
  cpSync(`${home}/backup`, stateDir, { recursive: true });
  // It listens on a new port, so the other members do not find it. With `alone`, the copy passes for a disk image.
  alder = await start(cleanup, { ...replica('alder'), alone: true });
  for (let calls = 0; calls < 20; calls++) expect(await add(alder, 'phone')).toBe(address);
  await alder.stop();
  alder = await start(cleanup, { ...replica('alder'), listen });

  await until('the fork is settled', () => forkAlarm(alder)?.cause === 'discarded');
  expect(forkAlarm(alder)?.message).toContain('hedgerow addr export --discarded');
  const discarded = must(await alder.exportDurable({ discarded: true }));
  expect(JSON.parse(discarded)).toMatchObject([{ name: 'phone', address }]);
  expect(await add(alder, 'laptop')).toBe(address);
  must(await birch.importDurable(must(await birch.exportDurable()), { complete: true }));
  await until('the alarm ends', () => forkAlarm(alder) === undefined);
}, 120_000);
