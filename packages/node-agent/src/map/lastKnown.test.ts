import { must, ok } from '@hedgerow/core';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { AddressPage, ClusterAddress } from '../contract/clusterView.ts';
import type { MemberReport } from '../contract/members.ts';
import { LastKnownAllocations } from './lastKnown.ts';

const birch = { member: 'K0', name: 'birch' };
const web = { address: '10.0.0.2', pod: 'web', node: birch } as ClusterAddress;
const unreachable: AddressPage = { addresses: [], missing: [{ ...birch, reason: 'unreachable' }] };

function reply(...addresses: ClusterAddress[]): AddressPage {
  return { addresses, missing: [], reachability: [{ member: birch.member, unreachable: [] }] };
}

/** Lets a minute pass for each reply, with no map open. Then birch fails, and a map asks. */
async function knownAfter(hosts: number, replies: readonly AddressPage[], name = '') {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let page = unreachable;
  const known = new LastKnownAllocations({
    listClusterAddresses: async () => ok(page),
    members: () => Array.from({ length: hosts }, (_, at) => ({ member: `K${at}` }) as MemberReport),
  });
  for (page of replies) await vi.advanceTimersByTimeAsync(60_000);
  known.stop();
  page = unreachable;
  return must(await known.list({ name })).lastKnown;
}

it('the map shows the last known containers of a host that failed before any viewer was connected', async () => {
  expect(await knownAfter(3, [reply(web), unreachable])).toEqual([web]);
});

it("the map's last known containers omit one that ended before its host failed", async () => {
  expect(await knownAfter(3, [reply(web), reply()])).toEqual([]);
});

it('in a large cluster, the map does not poll hosts in the background for their containers', async () => {
  expect(await knownAfter(17, [reply(web)])).toEqual([]);
});

it('a search by name also returns the last known containers', async () => {
  expect(await knownAfter(3, [reply(web)], 'web')).toEqual([web]);
});
