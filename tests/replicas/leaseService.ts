// A user's lease service, as the library guide describes it. It runs on the installed library. Its caller supplies the time.

import { type Ipam, type IpamAllocation, isIpamError, must } from '@hedgerow/node-agent';

export interface Lease {
  readonly until: number;
}

export type LeasedAllocation = IpamAllocation<Lease>;

const pools = ['leases'];

/** The service's functions. Each is safe to repeat after an outage. */
export function leaseService(ipam: () => Ipam<Lease>) {
  const leases = async (): Promise<readonly LeasedAllocation[]> =>
    must(await ipam().list({ pools })).allocations;
  return {
    leases,
    acquire: (name: string, until: number, requested?: readonly string[]) =>
      ipam().allocate(name, { pools, requested, value: { until } }),
    async renew(name: string, until: number): Promise<LeasedAllocation | 'expired'> {
      try {
        return must(await ipam().update(name, { value: { until } }))[0];
      } catch (error) {
        if (isIpamError(error, 'unknown-name')) return 'expired';
        throw error;
      }
    },
    findExpired: async (now: number) =>
      (await leases()).filter(({ value }) => value && value.until <= now),
    async expire({ name, revision }: LeasedAllocation): Promise<'expired' | 'renewed'> {
      const released = await ipam().release(name, { ifRevision: revision });
      if (!released.ok && released.error.code === 'wrong-revision') return 'renewed';
      must(released);
      return 'expired';
    },
    backUp: async () => must(await ipam().export()),
    async restore(backup: string): Promise<void> {
      const checked = await ipam().import(backup, { adopt: true, dryRun: true });
      if (!checked.ok)
        for (const spec of checked.error.pools ?? []) must(await ipam().setPool(spec));
      must(await ipam().import(backup, { adopt: true, complete: true }));
    },
  };
}
