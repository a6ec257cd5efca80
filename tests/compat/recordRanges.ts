// For `record.ts`: two peers of `openRanges`, which the release's library runs in this process.

import { join } from 'node:path';
import type * as Library from '@hedgerow/node-agent';
import type { Cleanup } from '../support/cleanup.ts';
import type { ReleaseBuild } from '../support/releases.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type RecordedPeer, recordedAddress } from './recording.ts';
import { packTree } from './storedTree.ts';

const pools = ['pods=10.49.0.0/16,block=24', 'six=fd00:49::/112,block=120'];

/** Leaves each peer with three ranges, the addresses of two names, and a released address between those. */
export async function recordRanges(
  { tree }: ReleaseBuild,
  cleanup: Cleanup,
): Promise<readonly RecordedPeer[]> {
  const entry = join(tree, 'packages/node-agent/dist/bundle/esm/index.js');
  const { must, openRanges }: typeof Library = await import(entry);
  const home = createHome(cleanup);
  const peers: { name: string; listen: string; peer: Library.Ranges }[] = [];
  for (const [index, name] of ['dogwood', 'elm'].entries()) {
    // The first three addresses are those of the agents.
    const listen = recordedAddress(3 + index);
    const founder = peers[0]?.peer;
    const start = founder ? { join: must(await founder.invite()) } : { create: true, pools };
    const options = { stateDir: join(home, name), name, listen: [listen], ...start };
    const peer = must(await openRanges(options));
    cleanup.add(name, () => peer.close());
    must(await peer.requestRange({ pools: ['pods'], waitMs: 120_000 }));
    for (const holder of ['web', 'released', 'db']) must(await peer.allocate(holder));
    must(await peer.release('released'));
    peers.push({ name, listen, peer });
  }
  await until('both list all ranges', () =>
    peers.every(({ peer }) => must(peer.list()).length === 6),
  );
  const answers = peers.map(({ name, listen, peer }) => ({
    name,
    listen,
    own: must(peer.own()).map(({ cidr }) => cidr),
    allocations: must(peer.allocations()),
  }));
  await Promise.all(peers.map(({ peer }) => peer.close()));
  return answers.map((each) => ({ ...each, state: packTree(join(home, each.name)) }));
}
