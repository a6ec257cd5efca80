// Peers of `openRanges` of this build and of the last release, in one cluster.

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as current from '@hedgerow/node-agent';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { freePort } from '../support/freePort.ts';
import { lastRelease, releaseBuild, releaseLibrary } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const { must } = current;
const smallPool = 'pods=10.244.0.0/16,block=24';
const largePool = 'pods6=fd00:244::/48,block=64';
const value = { key: 'public', port: 51820 };

const cleanup = createCleanup();
let old: typeof current;

/** A state directory and a port, which either version can open. */
class Host {
  readonly #options: current.RangesOptions;
  #peer: current.Ranges | undefined;

  private constructor(options: current.RangesOptions) {
    this.#options = options;
    cleanup.add(options.stateDir, async () => this.#peer?.close());
  }

  static async create(name: string): Promise<Host> {
    const listen = [`/ip4/127.0.0.1/tcp/${await freePort()}`];
    return new Host({ name, listen, stateDir: join(createHome(cleanup), name) });
  }

  get peer(): current.Ranges {
    if (this.#peer === undefined) throw new Error(`${this.#options.name} is not open.`);
    return this.#peer;
  }

  /** Closes the running peer first. */
  async open(library: typeof current, options: Partial<current.RangesOptions> = {}) {
    await this.#peer?.close();
    const opened = await library.openRanges({ ...this.#options, ...options });
    this.#peer = opened.ok ? opened.value : undefined;
    return opened;
  }

  own(): readonly string[] {
    return must(this.peer.own()).map(({ cidr }) => cidr);
  }

  seesValue(): boolean {
    return must(this.peer.list()).some(({ peer }) => isDeepStrictEqual(peer.value, value));
  }
}

/** Two peers of this build, one of which founds the cluster, and one of the last release. */
async function mixedCluster() {
  const [alder, birch, cedar] = [
    await Host.create('alder'),
    await Host.create('birch'),
    await Host.create('cedar'),
  ];
  must(await alder.open(current, { create: true, pools: [smallPool] }));
  const invitation = must(await alder.peer.invite());
  must(await birch.open(current, { join: invitation }));
  must(await cedar.open(old, { join: invitation }));
  return [alder, birch, cedar] as const;
}

/** Each host gets one more range, and all of them list all ranges. */
async function expectWorking(hosts: readonly Host[]): Promise<void> {
  for (const { peer } of hosts)
    await until('a peer gets a range', async () => must(await peer.requestRange()));
  const all = hosts.flatMap((host) => host.own());
  expect(new Set(all).size).toBe(all.length);
  await until('all list all ranges', () =>
    hosts.every(({ peer }) => must(peer.list()).length === all.length),
  );
}

describe.skipIf(requires({ release: lastRelease }))('peers beside the last release', () => {
  beforeAll(async () => {
    old = releaseLibrary(await releaseBuild(lastRelease));
  }, 1_200_000);
  afterEach(() => cleanup.run());

  it('can go back with a grown pool, a chosen range and a chosen address', async () => {
    const hosts = await mixedCluster();
    const [alder, birch] = hosts;
    must(await alder.peer.setPool('pods=10.244.0.0/15'));
    await until('birch has a range of its choice', async () =>
      must(await birch.peer.requestRange({ cidr: '10.245.7.0/24' })),
    );
    const chosen = must(await birch.peer.allocate('web', { address: '10.245.7.77' }));
    const ranges = [alder.own(), birch.own()];

    must(await birch.open(old));
    // The majority now needs a peer of the last release.
    must(await alder.peer.setPool('pods=10.244.0.0/15,static+=10.245.9.0/24'));
    await until('the old release has the change', () => birch.peer.agent.pools()[0]?.static);
    must(await alder.open(old));
    expect([alder.own(), birch.own()]).toEqual(ranges);
    expect(must(birch.peer.allocations())).toEqual(chosen);
    await expectWorking(hosts);
  });

  it('admit an ephemeral peer only after the upgrade, which then is final', async () => {
    const hosts = await mixedCluster();
    const [alder, birch, cedar] = hosts;
    const [worker, late] = [await Host.create('worker'), await Host.create('late')];
    const tooOld = (text: string) => ({
      error: { cause: 'too-old', message: expect.stringContaining(text) },
    });
    must(await alder.open(old));
    const oneUse = must(alder.peer.agent.createToken({ uses: 1 }));
    const joinWith = (join: string) => worker.open(current, { join, ephemeral: true });
    expect(await joinWith(oneUse)).toMatchObject(tooOld('Upgrade the host at 127.0.0.1'));
    must(await alder.open(current));
    expect(await joinWith(oneUse)).toMatchObject(tooOld('Upgrade cedar,'));
    await until('a new token names cedar too', () =>
      alder.peer.agent.members().every(({ connected }) => connected),
    );
    const beside = await joinWith(must(await alder.peer.invite()));
    expect(JSON.stringify(beside).match(/Upgrade \w+/g)).toEqual(['Upgrade cedar']);
    expect(birch.peer.agent.members()).toHaveLength(3);
    for (const library of [old, current]) for (const host of hosts) must(await host.open(library));

    must(await joinWith(oneUse));
    await expectWorking([...hosts, worker]);
    expect(await late.open(old, { join: must(await alder.peer.invite()) })).toMatchObject(
      tooOld('too old for the cluster'),
    );
    for (const host of [worker, cedar])
      expect(await host.open(old)).toMatchObject({ error: { cause: 'storage-newer' } });
  });

  it('remove a pool only after the upgrade, which then is final', async () => {
    const hosts = await mixedCluster();
    const [alder, , cedar] = hosts;
    must(await alder.peer.setPool('unused=10.246.0.0/22,block=24,disabled=true'));
    expect(await alder.peer.removePool('unused')).toMatchObject({
      error: { cause: 'too-old', message: expect.stringContaining('Upgrade cedar,') },
    });
    for (const library of [old, current]) for (const host of hosts) must(await host.open(library));

    await until('the pool is removed', async () => (await alder.peer.removePool('unused')).ok);
    await expectWorking(hosts);
    expect(cedar.peer.agent.pools().map(({ name }) => name)).toEqual(['pods']);
    expect(await cedar.open(old)).toMatchObject({ error: { cause: 'storage-newer' } });
  });

  it('admit a lasting peer of this build', async () => {
    const [alder, birch] = [await Host.create('alder'), await Host.create('birch')];
    must(await alder.open(old, { create: true, pools: [smallPool] }));
    must(await birch.open(current, { join: must(await alder.peer.invite()), ephemeral: false }));
    await expectWorking([alder, birch]);
  });

  it.each([
    {
      feature: 'a value',
      use: (host: Host) => host.open(current, { value }),
      isSeenBy: (host: Host) => host.seesValue(),
    },
    {
      feature: 'large ranges',
      use: (host: Host) => host.peer.setPool(largePool),
      isSeenBy: (host: Host) => host.peer.agent.status().pools.some(({ name }) => name === 'pods6'),
    },
  ])('use $feature, and can still go back', async ({ use, isSeenBy }) => {
    const hosts = await mixedCluster();
    const [alder, birch] = hosts;
    must<unknown>(await use(birch));
    await until('all see the feature in use', () => hosts.every(isSeenBy));
    must(await alder.open(old));
    await expectWorking(hosts);
  });
});
