// An idle cluster keeps sending anti-entropy hashes. Its only other messages are the heartbeats that each member sends to its guardians
// once a minute.

import type { Message } from '@hedgerow/core/internal/cluster';
import { expect, it, vi } from 'vitest';
import { Sessions } from '../../packages/node-agent/src/member/transport/sessions.ts';
import { createCleanup } from '../support/cleanup.ts';
import { embedCluster, quickOptions, serializedView } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

it('an idle cluster exchanges only anti-entropy hashes and heartbeats', async () => {
  const cleanup = createCleanup();
  try {
    const sent: Message['type'][] = [];
    let heartbeats = 0;
    const push = Sessions.prototype.push;
    vi.spyOn(Sessions.prototype, 'push').mockImplementation(function (this: Sessions, to, message) {
      const { type } = message;
      if (type === 'heartbeat') heartbeats += 1;
      else sent.push(type);
      return push.call(this, to, message);
    });
    cleanup.add('the spy', () => vi.restoreAllMocks());
    const home = createHome(cleanup);
    const pools = ['default=10.80.0.0/24,block=28'];
    const agents = await embedCluster(cleanup, ['a', 'b', 'c'], pools, (name) =>
      quickOptions(home, name),
    );
    await until('the cluster has settled', () => {
      const isSettled = agents.every((agent) => {
        const { state, waiting, peers } = agent.status();
        const connected = peers.filter((peer) => peer.connected);
        return state === 'ready' && waiting.length === 0 && connected.length === 2;
      });
      return isSettled && new Set(agents.map(serializedView)).size === 1;
    });
    expect(sent).toContain('grant');
    // Wait for the messages in flight, and then for ten rounds with only hashes.
    const rounds = 10 * agents.length;
    await until('only hashes are left', () => {
      return sent.length > rounds && sent.slice(-rounds).every((type) => type === 'syncHash');
    });
    const before = sent.length;
    const said = heartbeats;
    await until('it stays so', () => sent.length > before + 2 * rounds);
    expect(new Set(sent.slice(before))).toEqual(new Set(['syncHash']));
    // Within these few seconds, each member sends at most one heartbeat to each guardian.
    expect(heartbeats - said).toBeLessThanOrEqual(agents.length * (agents.length - 1));
  } finally {
    await cleanup.run();
  }
});
