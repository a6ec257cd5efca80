// Peers of `openRanges` of this build and of the real 0.6.0, which reads neither large ranges nor values.

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as current from '@hedgerow/node-agent';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { freePort } from '../support/freePort.ts';
import { releaseBuild, releaseLibrary } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const { must } = current;
const release = 'e1a1c71b';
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

/** Two peers of this build, one of which founds the cluster, and one of 0.6.0. */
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

function refusal(result: current.IpamResult<unknown>): string {
  return result.ok ? 'no refusal' : result.error.message;
}

describe.skipIf(requires({ release }))('peers beside 0.6.0', () => {
  beforeAll(async () => {
    old = releaseLibrary(await releaseBuild(release));
  }, 1_200_000);
  afterEach(() => cleanup.run());

  it('can go back with a grown pool, a chosen range and a chosen address', async () => {
    const hosts = await mixedCluster();
    const [alder, birch] = hosts;
    // 0.6.0 has no method for these, but reads what they store.
    must(await alder.peer.setPool('pods=10.244.0.0/15'));
    await until('birch has a range of its choice', async () =>
      must(await birch.peer.requestRange({ cidr: '10.245.7.0/24' })),
    );
    const chosen = must(await birch.peer.allocate('web', { address: '10.245.7.77' }));
    const ranges = [alder.own(), birch.own()];

    must(await birch.open(old));
    must(await alder.open(old));
    expect([alder.own(), birch.own()]).toEqual(ranges);
    expect(must(birch.peer.allocations())).toEqual(chosen);
    await expectWorking(hosts);
  });

  it('refuse large ranges and withhold a value, and name the peer to upgrade', async () => {
    const hosts = await mixedCluster();
    const [alder, birch, cedar] = hosts;
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    cleanup.add('the spy', async () => warn.mockRestore());
    const [added, opened] = await Promise.all([
      alder.peer.setPool(largePool),
      birch.open(current, { value }),
    ]);
    expect(refusal(added)).toContain('Upgrade cedar');
    must(opened);
    await until('birch warns that it withholds its value', () =>
      warn.mock.calls.some(([warning]) => /`value`.*Upgrade cedar/.test(String(warning))),
    );
    await expectWorking(hosts);
    // Neither attempt has closed the way back.
    must(await alder.open(old));
    must(await alder.open(current));

    must(await cedar.open(current));
    await until('birch publishes its value by itself', () => cedar.seesValue());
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
  ])('use $feature once all are upgraded, and then refuse 0.6.0', async ({ use, isSeenBy }) => {
    const hosts = await mixedCluster();
    const [alder, birch, cedar] = hosts;
    must(await cedar.open(current));
    must<unknown>(await use(birch));
    // A sponsor judges a joining peer by what it knows itself.
    await until('all see the feature in use', () => hosts.every(isSeenBy));
    await expectWorking(hosts);

    const late = await Host.create('dogwood');
    const invitation = must(await alder.peer.invite());
    expect(refusal(await late.open(old, { join: invitation }))).toMatch(
      /too old.*large ranges or values/,
    );
    const ranges = cedar.own();
    expect(refusal(await cedar.open(old))).toContain('a newer version');
    must(await cedar.open(current));
    expect(cedar.own()).toEqual(ranges);
  });

  it.each([
    ['a value', { pools: [smallPool], value }],
    ['large ranges', { pools: [largePool] }],
  ])('refuse 0.6.0 in a cluster that was founded with %s', async (_, options) => {
    const [founder, late] = [await Host.create('alder'), await Host.create('birch')];
    must(await founder.open(current, { create: true, ...options }));
    const invitation = must(await founder.peer.invite());
    expect(refusal(await late.open(old, { join: invitation }))).toMatch(
      /too old.*large ranges or values/,
    );
    must(await late.open(current, { join: invitation }));
    expect(refusal(await founder.open(old))).toContain('a newer version');
  });
});
