// For `record.ts`: a node of a cluster with the encrypted tunnel, whose database has another schema. It needs root, but no
// WireGuard: agents announce their keys even if they cannot create the device.

import { join } from 'node:path';
import type { Status } from '@hedgerow/node-agent';
import type { Cleanup } from '../support/cleanup.ts';
import type { ReleaseBuild } from '../support/releases.ts';
import { createSubnets } from '../support/subnets.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import type { EncryptedNode } from './recording.ts';
import { packTree } from './storedTree.ts';

/** Runs two hosts until each has the other's key, and returns what the first has stored. */
export async function recordEncrypted(
  build: ReleaseBuild,
  cleanup: Cleanup,
): Promise<EncryptedNode> {
  const subnets = await createSubnets(cleanup);
  const home = createHome(cleanup);
  const create = async (name: string) => {
    const node = await createNode(cleanup, home, name, (await subnets.addHost(name)).enter, '');
    node.install(build);
    return node;
  };
  const [first, second] = [await create('a'), await create('b')];
  const token = await first.init('default=10.45.0.0/24,block=29');
  const founder = first.start('--routes=wireguard');
  await founder.untilReady();
  await second.join(token);
  const agents = [founder, second.start('--routes=wireguard')];

  const keys = await import(
    join(build.tree, 'packages/node-agent/dist/member/identity/keys/index.js')
  );
  const { tunnelKeyOf } = await import(
    join(build.tree, 'packages/node-agent/dist/network/tunnel/tunnelKey.js')
  );
  const tunnelKeys: Record<string, string> = {};
  for (const node of [first, second]) {
    const { member, network } = await until('the peer has announced its key', async () => {
      const status = await node.ask<Status>('/v1/status');
      return status.tunnel?.endpoints?.some((peer) => 'hasHandshake' in peer) && status;
    });
    const key = keys.loadKey(join(node.place.stateDir, 'key')).value;
    tunnelKeys[member] = tunnelKeyOf(key, network).publicKey;
  }
  await Promise.all(agents.map((agent) => agent.stop()));
  return { tunnelKeys, state: packTree(first.place.stateDir) };
}
