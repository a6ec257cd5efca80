// In a cluster of hosts and peers, a host allocates from every pool that a peer adds or widens.
import { createAgent, joinCluster, must } from '@hedgerow/node-agent';
import { afterEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { fastTuning } from '../support/embedded.ts';
import { addNamespace, ip } from '../support/namespaces.ts';
import { listen, pods, useRangePeers } from '../support/rangePeers.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';

describe.skipIf(requires({ root: true, netns: true, binaries: ['ip'] }))('a peer', () => {
  const { dirOf, found, tryOpen } = useRangePeers();
  const cleanup = createCleanup();
  afterEach(() => cleanup.run());

  const refusal = (address: string) => ({
    error: {
      code: 'bad-pool',
      message: expect.stringContaining(`would allocate again: ${address} (`),
    },
  });

  it("adds and widens no pool over the address of another allocator's container", async () => {
    const peer = await found(pods);
    must(await joinCluster({ stateDir: dirOf('h'), token: must(peer.agent.createToken()) }));
    const place = { stateDir: dirOf('h'), runDir: dirOf('run'), name: 'h', listen };
    const host = must(await createAgent({ ...place, tuning: fastTuning }));
    cleanup.add('the host', () => host.stop());
    must(await host.untilReady());
    await until('the host answers', () => peer.agent.askNode(host.member));
    const container = await addNamespace('foreign', cleanup);
    for (const address of ['10.77.0.5', '10.245.0.5'])
      await ip(container, ['address', 'add', address, 'dev', 'lo']);

    const more = 'more=10.77.0.0/20,block=24';
    expect(await peer.setPool(more)).toMatchObject(refusal('10.77.0.5'));
    expect(await peer.setPool('pods=10.244.0.0/15')).toMatchObject(refusal('10.245.0.5'));
    expect(must(peer.pools())).toMatchObject([{ cidr: '10.244.0.0/16' }]);

    must(await peer.setPool(`${more},exclude=10.77.0.5`));
    must(await peer.setPool('more=10.77.0.0/19'));

    await peer.close();
    const edited = await tryOpen('a', { pools: ['pods=10.244.0.0/15,block=24'] });
    expect(edited).toMatchObject(refusal('10.245.0.5'));
  });
});
