// For `record.ts`: three peers of `openRanges`, which the release's library runs in this process.

import { join } from 'node:path';
import type * as Library from '@hedgerow/node-agent';
import type { Cleanup } from '../support/cleanup.ts';
import { type ReleaseBuild, releaseLibrary } from '../support/releases.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type PeerValue, type RecordedPeer, recordedAddress } from './recording.ts';
import { packTree } from './storedTree.ts';

const pools = ['pods=10.49.0.0/16,block=24', 'six=fd00:49::/48,block=64'];
const poolAddedAgain = '10.50.0.0/15';

/**
 * Leaves each peer with a value, three ranges of which one is large, the addresses of two names, and a released address between those.
 * The second peer has replaced a former one, and the third is ephemeral. One pool was removed, and added again.
 */
export async function recordRanges(
  build: ReleaseBuild,
  cleanup: Cleanup,
): Promise<readonly RecordedPeer[]> {
  const { must, openRanges } = releaseLibrary(build);
  const home = createHome(cleanup);
  const peers: { name: string; listen: string; value: PeerValue; peer: Library.Ranges }[] = [];
  for (const [index, name] of ['dogwood', 'elm', 'fir'].entries()) {
    // The first three addresses are those of the agents.
    const listen = recordedAddress(3 + index);
    const founder = peers[0]?.peer;
    const start = founder ? { join: must(await founder.invite()) } : { create: true, pools };
    const value = { key: `key of ${name}`, port: 51_820 + index };
    const options = { name, listen: [listen], value, ...(name === 'fir' && { ephemeral: true }) };
    const former =
      founder && name === 'elm'
        ? must(
            await openRanges({
              ...options,
              stateDir: join(home, 'lost'),
              join: must(await founder.invite()),
            }),
          )
        : undefined;
    await former?.close();
    const replaces = former?.id;
    const peer = must(
      await openRanges({ ...options, stateDir: join(home, name), replaces, ...start }),
    );
    cleanup.add(name, () => peer.close());
    if (former) must(await peer.confirmRestore());
    must(await peer.requestRange({ pools: ['pods'], waitMs: 120_000 }));
    for (const holder of ['web', 'released', 'db']) must(await peer.allocate(holder));
    must(await peer.release('released'));
    peers.push({ name, listen, value, peer });
  }
  await removeAndAddPool(build, peers[0]?.peer as Library.Ranges);
  const poolsOf = (peer: Library.Ranges) => must(peer.pools()).map(({ cidr }) => cidr);
  await until('all list all pools, and all ranges with their values', () =>
    peers.every(
      ({ peer }) =>
        poolsOf(peer).includes(poolAddedAgain) &&
        must(peer.list()).filter((range) => range.peer.value).length === 9,
    ),
  );
  const answers = peers.map(({ name, listen, value, peer }) => ({
    name,
    listen,
    value,
    own: must(peer.own()).map(({ cidr }) => cidr),
    allocations: must(peer.allocations()),
    pools: poolsOf(peer),
    ephemeral: must(peer.own())[0]?.peer.ephemeral,
  }));
  await Promise.all(peers.map(({ peer }) => peer.close()));
  return answers.map((each) => ({ ...each, state: packTree(join(home, each.name)) }));
}

async function removeAndAddPool(build: ReleaseBuild, operator: Library.Ranges): Promise<void> {
  const { must } = releaseLibrary(build);
  must(await operator.setPool('spare=10.51.0.0/16,block=24,disabled=true'));
  must(await operator.removePool('spare'));
  must(await operator.setPool(`spare=${poolAddedAgain},block=24,disabled=true`));
}
