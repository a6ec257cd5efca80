// Tests many peers of `openRanges` that join at once, with real peers on loopback.
import { must } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { pods, useRangePeers } from '../support/rangePeers.ts';

const { found, open } = useRangePeers();

it('each of nine peers that join at once opens with six guardians', async () => {
  const join = must(await (await found(pods)).invite());
  async function guardianCountAtOpening(name: string) {
    const peer = await open(name, { join, tuning: {} });
    return peer.agent.members().find(({ member }) => member === peer.id)?.guardians?.members.length;
  }
  const names = [...'bcdefghij'];
  expect(await Promise.all(names.map(guardianCountAtOpening))).toEqual(names.map(() => 6));
});
