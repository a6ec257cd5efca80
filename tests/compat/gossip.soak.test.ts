// Gossip batches beside the transport of the release 45f18412, which knows nothing of them.
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import * as compression from '../../packages/node-agent/src/transport/compression.ts';
import * as gossip from '../../packages/node-agent/src/transport/gossip.ts';
import * as membershipCheck from '../../packages/node-agent/src/transport/membershipCheck.ts';
import * as nodes from '../../packages/node-agent/src/transport/node.ts';
import * as peers from '../../packages/node-agent/src/transport/testPeers.ts';
import { releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';

const today = { ...membershipCheck, ...gossip, ...nodes, ...compression };
type Build = typeof today;

/** A node with gossip and nothing else, so that anti-entropy cannot hide a loss. */
async function gossiper(build: Build, n: number) {
  const where = { listen: peers.anyLoopbackPort, advertise: [], limits: build.defaultLimits };
  const options = { key: peers.keyOf(n), keys: () => [peers.psk], onWrongKey: () => {}, ...where };
  const node = await build.createNode(
    options,
    build.gossipService(new build.MembershipCheck(() => true)),
  );
  peers.closeLater(async () => node.stop());
  await node.start();
  const heard: string[] = [];
  const compressor = new build.Compressor(peers.network);
  const publish = build.startGossip(node.services.gossip, compressor, (_from, update) => {
    heard.push(new TextDecoder().decode(update));
    return 'accept';
  });
  return { node, heard, publish: (text: string) => publish(peers.bytes(text)) };
}

describe.skipIf(requires({ release: '45f18412' }))('gossip with nodes of 0.1.1', () => {
  let released: Build;
  beforeAll(async () => {
    const folder = join(
      (await releaseBuild('45f18412')).tree,
      'packages/node-agent/dist/transport',
    );
    const files = ['gate.js', 'gossip.js', 'node.js', 'squeeze.js'];
    const modules = await Promise.all(files.map((file) => import(join(folder, file))));
    // That release has other names for two classes.
    const { Gate, Squeezer, ...others } = Object.assign({}, ...modules);
    released = { ...others, MembershipCheck: Gate, Compressor: Squeezer };
  }, 900_000);
  afterEach(peers.closeAll);

  it('a burst passes in order along a chain of old and new nodes', async () => {
    const [first, batching, old, last] = [
      await gossiper(released, 1),
      await gossiper(today, 2),
      await gossiper(released, 3),
      await gossiper(today, 4),
    ];
    await first.node.dial(batching.node.getMultiaddrs());
    await batching.node.dial(old.node.getMultiaddrs());
    await old.node.dial(last.node.getMultiaddrs());
    const isMeshed = ({ node }: typeof first, size: number): boolean =>
      node.services.gossip.getTopics().every((topic) => meshOf(node, topic).length === size);
    await peers.until(() => isMeshed(batching, 2) && isMeshed(old, 2) && isMeshed(first, 1));
    const updates = Array.from({ length: 600 }, (_, at) => `burst ${at}`);
    await Promise.all(updates.map(first.publish));
    await peers.until(() => last.heard.length === updates.length);
    expect([old.heard, last.heard]).toEqual([updates, updates]);
  });
});

/** gossipsub's class has this method; its interface does not. */
function meshOf(node: { services: { gossip: unknown } }, topic: string): readonly string[] {
  return (node.services.gossip as { getMeshPeers(topic: string): string[] }).getMeshPeers(topic);
}
