// A donor is off while the recipient of its grant is forgotten and retired. The step that `status` advises reclaims the block.

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@hedgerow/core';
import { addressAt, contains, formatAddress, prefixOf, sizeNumber } from '@hedgerow/core/address';
import { afterEach, expect, it } from 'vitest';
import { openState } from '../../packages/node-agent/src/member/store/index.ts';
import { CheckpointCluster } from '../support/checkpointCluster.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

/** The estate on the disk of a stopped member. */
async function estateOf(cluster: CheckpointCluster, name: string) {
  const { store } = must(openState((await cluster.optionsOf(name)).stateDir));
  const { estate } = must(store.loadRegister());
  store.close();
  return estate;
}

function piecesOf(cluster: CheckpointCluster, name: string) {
  const agent = cluster.agent(name);
  const own = (agent.map().pools[0]?.pieces ?? []).filter(({ owner }) => owner === agent.member);
  return own.map(({ prefix }) => prefixOf(prefix)).sort((a, b) => a.length - b.length);
}

/** A member requests an address of birch and stops, until a stop leaves the grant in birch's outbox. Returns that address. */
async function interruptGrant(cluster: CheckpointCluster, name: string) {
  for (let pauseMs = 0; ; pauseMs += 1) {
    const recipient = cluster.agent(name);
    const [largest] = piecesOf(cluster, 'birch');
    if (largest === undefined) throw new Error('birch owns nothing');
    const address = addressAt(largest, sizeNumber(largest) - 21);
    if (address === undefined) throw new Error('birch owns too little');
    const requested = [formatAddress(address)];
    const wish = { pool: 'default', attachment: `try-${pauseMs}`, requested, waitMs: 1000 };
    const allocated = recipient.allocate(wish);
    await sleep(pauseMs);
    await cluster.stop(name);
    await allocated;
    await cluster.stop('birch');
    const { outbox } = await estateOf(cluster, 'birch');
    const birch = await cluster.start('birch');
    if (outbox.some(({ to }) => to === recipient.member)) return address;
    must(await (await cluster.start(name)).untilReady());
    must(await birch.untilReady());
    await cluster.untilAgreed();
  }
}

/** Leaves birch off, with a grant to a forgotten member that never accepted it. */
async function oweGrant(cluster: CheckpointCluster) {
  for (let count = 0; ; count += 1) {
    const { member } = await cluster.join(`fir-${count}`);
    await cluster.untilGuarded();
    // Among its own guardians, the recipient would have no quorum once it and birch are off.
    await until('other members guard the recipient', () =>
      cluster
        .agent(`fir-${count}`)
        .status()
        .guardians.members.every((each) => each !== member),
    );
    const address = await interruptGrant(cluster, `fir-${count}`);
    // With both off, the others would have no quorum until they have replaced the recipient as a guardian.
    await cluster.untilGuarded();
    await cluster.stop('birch');
    await cluster.forget(member);
    const wasAccepted = piecesOf(cluster, 'alder').some((prefix) => contains(prefix, address));
    if (!wasAccepted) return { member, address: formatAddress(address) };
    must(await (await cluster.start('birch')).untilReady());
  }
}

it('a force-forget reclaims a grant to a retired member', { timeout: 900_000 }, async () => {
  const cluster = await new CheckpointCluster(cleanup).form('birch', 'cedar', 'elm', 'oak');
  const { member, address } = await oweGrant(cluster);
  await cluster.advance(6);

  const birch = await createNode(cleanup, cluster.home, 'birch');
  const agent = birch.start('--heartbeat=1s');
  const advice = async () => (await agent.status()).recovery ?? [];
  await until('birch advises a force-forget', async () =>
    (await advice()).some(({ action }) => action === 'force-forget'),
  );
  const commands = [expect.stringContaining(member)];
  expect(await advice()).toMatchObject([
    { action: 'power-off', members: [member] },
    { action: 'force-forget', members: [member], commands },
  ]);
  const key = join((await cluster.optionsOf('alder')).stateDir, 'authority.key');
  const words = [member, '--unsafe', '--now', '--yes', '--authority-key', key];
  const { code, stderr } = await birch.cli('forget', ...words);
  expect(code, stderr).toBe(0);

  const wish = { pool: 'default', attachment: 'after', requested: [address], waitMs: 60_000 };
  expect(must(await cluster.agent('elm').allocate(wish)).address).toContain(address);
  expect((await cluster.agent('cedar').allocate({ ...wish, waitMs: 2000 })).ok).toBe(false);
  await until('birch has no advice', async () => (await advice()).length === 0);
  await agent.stop();
  expect((await estateOf(cluster, 'birch')).outbox).toEqual([]);
});
