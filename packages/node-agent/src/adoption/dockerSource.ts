/**
 * A Docker network as a source of an import. Docker cannot change a network's allocator, so the old one allocates until the network
 * is removed. The state directory remembers the network's ranges for the run that follows its removal.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatPrefix, prefixOf } from '@hedgerow/core/address';
import { type DockerNetwork, readNetwork } from '../docker/index.ts';
import { addressesHere } from '../leaks/index.ts';
import { fileErrorText } from '../report/index.ts';
import { type ClusterState, rangesIn, readCluster } from './fence.ts';
import { isReserved, planSteps, poolOf } from './plan.ts';
import type { Foreign, Plan, PoolRange, Site, Source } from './types.ts';

/** Codes of its plan: `engine`, `unknown`, `other-ipam`, `blind`, `io`, and those of `callAgent`. */
export function dockerSource(site: Site, engine: string, name: string): Source {
  return {
    ranges: 'unknown',
    async plan() {
      const found = await readNetwork(engine, name);
      if (!found.ok) return found;
      if (found.value?.driver === 'default') return planNetwork(site, name, found.value);
      const ranges = rememberedRanges(site, name);
      if (!ranges.ok) return ranges;
      if (ranges.value !== undefined && (found.value?.driver ?? 'hedgerow') === 'hedgerow') {
        const nothing = { steps: [], objections: [], exclusions: [] };
        const notes = [`Docker's own allocator no longer has a network ${name}`];
        return ok({ ...nothing, notes, ranges: ranges.value, isSwitched: true });
      }
      if (found.value === undefined)
        return refuse('unknown', `Docker has no network ${name}. See "docker network ls".`);
      const has = `Network ${name} uses the IPAM driver "${found.value.driver}"`;
      return refuse('other-ipam', `${has}; only Docker's default driver can be imported.`);
    },
    remember({ ranges }) {
      const path = recordPath(site, name);
      try {
        mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      } catch (error) {
        return refuse('io', `Cannot create ${dirname(path)}: ${fileErrorText(error)}.`);
      }
      return site.placeFile(path, Buffer.from(JSON.stringify(ranges)), 0o600);
    },
  };
}

async function planNetwork(site: Site, name: string, old: DockerNetwork): Promise<Result<Plan>> {
  const allocator = site.allocatorOf('import');
  if (!allocator.ok) return allocator;
  const cluster = await readCluster(site);
  if (!cluster.ok) return cluster;
  const here = await addressesHere();
  if (!here.ok) return here;
  const { subnets, space } = old;
  const facts = { allocator: allocator.value, cluster: cluster.value, here: here.value };
  // An unlisted address is held, not refused: Docker's API is never out of date, so another network has it.
  const steps = planSteps({ ...facts, onHost: [], subnets, space }, old.endpoints.map(foreignOf));
  const outside = subnets.filter((subnet) => rangesIn(cluster.value, [subnet]).length === 0);
  const exclusions = missingExclusions(cluster.value, old.reserved);
  const inUse = exclusions.filter(({ address }) => {
    const holder = allocator.value.holder(address);
    return holder.ok && holder.value !== undefined;
  });
  return ok({
    steps,
    exclusions,
    ranges: rangesIn(cluster.value, space),
    notes: [],
    objections: [
      ...outside
        .map(formatPrefix)
        .map((text) => `no pool contains ${text}: run "hedgerow pool add NAME=${text}"`),
      ...inUse.map(
        ({ address }) =>
          `network ${name} reserves ${address}, but Hedgerow allocated it: stop that container`,
      ),
    ],
    isSwitched: false,
    manualStep: `Move the containers off network ${name} and remove it with "docker network rm ${name}"`,
  });
}

/** The driver names a container by its MAC address. An ipvlan endpoint has none. */
export function foreignOf({ address, mac, id, name }: DockerNetwork['endpoints'][number]): Foreign {
  const container = mac.replaceAll(':', '-') || id;
  // Each address of a container is an allocation of its own, because the driver releases them separately.
  const ifname = `import.${randomBytes(3).toString('hex')}`;
  return { address, name, network: 'docker', container, interface: ifname };
}

function missingExclusions(cluster: ClusterState, reserved: readonly string[]): Plan['exclusions'] {
  return reserved.flatMap((address) => {
    const pool = poolOf(cluster, address);
    return pool === undefined || isReserved(pool, address) ? [] : [{ pool: pool.name, address }];
  });
}

function recordPath({ stateDir }: Site, name: string): string {
  return join(stateDir, 'docker-imports', `${encodeURIComponent(name)}.json`);
}

/** The ranges of a network that was imported on this node; undefined if it was not. Code: `io`. */
export function rememberedRanges(
  site: Site,
  name: string,
): Result<readonly PoolRange[] | undefined> {
  const path = recordPath(site, name);
  try {
    const ranges: readonly PoolRange[] = JSON.parse(readFileSync(path, 'utf8'));
    for (const { range } of ranges) range.forEach(prefixOf);
    return ok(ranges);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return ok(undefined);
    return refuse('io', `Cannot read ${path}: ${fileErrorText(error)}.`);
  }
}
