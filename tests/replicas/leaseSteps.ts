// Drives the lease service: renewals race with the expiry under a fault, and a backup is restored into a new cluster.

import { must } from '@hedgerow/core';
import { expect } from 'vitest';
import { until } from '../support/until.ts';
import type { Cluster, Replica } from './cluster.ts';
import type { Fault } from './faults.ts';
import type { LeasedAllocation } from './leaseService.ts';
import { findLeader, killAll } from './schedule.ts';

const gateway = '10.9.1.1';
const excluded = '10.9.1.5';
/** A new pool with this prefix would have the gateway 10.9.0.1. */
const grownPool = 'leases=10.9.0.0/23';

/** Adds the service's pool, and grows it downwards. */
export async function addLeasePool({ remote }: Replica): Promise<void> {
  await remote().call('setPool', `leases=10.9.1.0/24,exclude=${excluded}/32`);
  await remote().call('setPool', grownPool);
}

/**
 * Lets all leases expire at `now`, while the fault strikes the leader. After the sweepers have listed them, some devices
 * renew at once, some renew during the releases, and some never do. Exactly the confirmed renewals must remain.
 */
export async function sweepDuring(cluster: Cluster, fault: Fault, now: number): Promise<void> {
  const leader = await until('a replica leads', () => findLeader(cluster));
  const [server, sweeper] = [...cluster.replicas].filter((each) => each !== leader) as [
    Replica,
    Replica,
  ];
  const namesOf = (kind: string) => Array.from({ length: 10 }, (_, at) => `${kind}-${now}-${at}`);
  const acquire = (name: string) =>
    until(`${name} has a lease`, async () =>
      must(await server.remote().call('acquire', name, now)),
    );
  const renew = (name: string) =>
    until(`${name} has an answer`, () => server.remote().call('renew', name, now + 1));
  const expire = (lease: LeasedAllocation) =>
    until(`${lease.name} is swept`, () => sweeper.remote().call('expire', lease));

  await Promise.all(['early', 'racing', 'silent'].flatMap(namesOf).map(acquire));
  const expired = await until('the sweeper has listed', () =>
    sweeper.remote().call('findExpired', now),
  );
  const early = await Promise.all(namesOf('early').map(renew));
  expect(early).not.toContain('expired');

  cluster.note(`${fault.name} the leader ${leader.name} during a sweep`);
  const racing = Promise.all(namesOf('racing').map(renew));
  const interrupted = Promise.allSettled(
    expired.map((lease) => leader.remote().call('expire', lease)),
  );
  await fault(leader, () => Promise.all([racing, ...expired.map(expire)]));
  await interrupted;

  const renewed = [...early, ...(await racing)].filter((lease) => lease !== 'expired');
  for (const replica of cluster.replicas)
    expect(await leasesOn(replica)).toEqual(contentOf(renewed));
}

/** Destroys all replicas, and restores their backup into a new cluster that has only the grown prefix. */
export async function restoreLeases(cluster: Cluster): Promise<void> {
  const [old] = [...cluster.replicas] as [Replica];
  const before = await leasesOn(old);
  const backup = await until('the backup is made', () => old.remote().call('backUp'));
  await killAll(cluster);
  cluster.replicas.clear();

  const restored = await cluster.add();
  const { call } = restored.remote();
  await call('setPool', grownPool);
  await call('restore', backup);
  expect(await leasesOn(restored)).toEqual(before);
  for (const address of [gateway, excluded])
    expect(await call('acquire', 'new', 0, [address])).toMatchObject({
      error: { code: 'reserved' },
    });
  expect(must(await call('acquire', 'new', 0))).toMatchObject([{ gateway }]);
}

async function leasesOn({ name, remote }: Replica): Promise<object> {
  return contentOf(await until(`${name} lists the leases`, () => remote().call('leases')));
}

/** Omits the revisions, because a restore assigns new ones. */
function contentOf(leases: readonly LeasedAllocation[]): object {
  return Object.fromEntries(leases.map(({ name, revision: _, ...content }) => [name, content]));
}
