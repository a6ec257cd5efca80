// Two builds in one cluster: that of today, and one as a later version would be, which also speaks a newer protocol and
// writes more into the files of the run directory than this version knows.

import { afterEach, expect, it } from 'vitest';
import { type AgentProcess, startAgent } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { writePatchedBuild } from '../support/patchedBuild.ts';
import { mustRun } from '../support/run.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

/** What is different in a later version, as it stands in the bundle, which may number names and break lines anywhere. */
const changes: readonly (readonly [RegExp, string])[] = [
  [/\b(version\d*=)\s*"\d+\.\d+\.\d+(?:\+dev\.\w+)?"/, '$1"1000.0.0"'],
  [/\b(directProtocolVersions=)\s*\[\s*(\w+)/, '$1[{...$2,version:1000},$2'],
  [/\{\s*(layout:\s*layoutVersion,\s*restMs\b)/, '{later:{a:1},$1'],
  [/\{\s*(layout:\s*layoutVersion,\s*\.\.\.file)/, '{later:[1],$1'],
];

it('an older and a newer agent share a cluster, and nodes can be upgraded and downgraded', async () => {
  const home = createHome(cleanup);
  const later = writePatchedBuild(home, changes);
  expect((await mustRun(later, ['--version'])).stdout).toBe('1000.0.0\n');
  const [a, b] = [await createNode(cleanup, home, 'a'), await createNode(cleanup, home, 'b')];
  const startLater = ({ place, address }: TestNode): AgentProcess => {
    const agent = startAgent(later, place, ['--listen', address, '--advertise', address]);
    cleanup.add(`later agent ${place.name}`, () => agent.kill());
    return agent;
  };
  const token = await a.init('default=10.86.0.0/24,block=28');
  let first = a.start();
  await first.untilReady();

  // Retry, because a busy sponsor may not answer in time.
  const join = ['join', token, '--state', b.place.stateDir];
  await until('b has joined', () => mustRun(later, join));
  let second = startLater(b);
  await Promise.all([first.untilReady(), second.untilReady()]);
  const kept = addressOf(await b.cni('ADD', 'kept'));

  // Swap the versions, which upgrades one node and downgrades the other.
  await Promise.all([first.stop(), second.stop()]);
  [first, second] = [startLater(a), b.start()];
  await Promise.all([first.untilReady(), second.untilReady()]);
  await until('they hear each other', async () => {
    const heard = await Promise.all([first, second].map((agent) => agent.status()));
    return heard.every(({ peers }) => peers.some(({ connected }) => connected));
  });
  const held = await second.ask<readonly { readonly address: string }[]>('/v1/addresses');
  expect(held.map(({ address }) => address)).toEqual([kept]);
  expect(addressOf(await a.cni('ADD', 'other'))).not.toBe(kept);
  expect((await b.cni('DEL', 'kept')).ok).toBe(true);
});
