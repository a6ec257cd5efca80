// The first use of a feature raises the level of all members, or of none. Polls count only real answers.
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { featureLevel, highestLevel } from '@hedgerow/core/internal/membership';
import { must, type Ranges } from '@hedgerow/node-agent';
import { afterEach, expect, it, vi } from 'vitest';
import { checkJoinerLevel } from '../../packages/node-agent/src/member/admission/levels.ts';
import { requestLevel } from '../../packages/node-agent/src/member/operations/featureLevel.ts';
import type { Parts } from '../../packages/node-agent/src/member/runtime/parts.ts';
import { pods, refused, useRangePeers, withInternals } from '../support/rangePeers.ts';
import { until } from '../support/until.ts';

const { add, dirOf, found, open } = useRangePeers();
afterEach(() => vi.restoreAllMocks());

async function foundWithParts() {
  const [peer, { node }] = await withInternals(() => found(pods));
  return [peer, node as Parts] as const;
}

async function schemaAfterClose(peer: Ranges, name: string) {
  await peer.close();
  using database = new DatabaseSync(join(dirOf(name), 'hedgerow.db'));
  return database.prepare('PRAGMA user_version').get()?.['user_version'];
}

it.each([1, 2, 3])(
  '%i members follow a request, and then refuse a joiner of the last release',
  async (size) => {
    const [a, parts] = await foundWithParts();
    const names = ['b', 'c'].slice(0, size - 1);
    const others = [];
    for (const name of names) others.push(await add(name, a));
    expect(checkJoinerLevel(parts.env, featureLevel).ok).toBe(true);
    must(await requestLevel(parts, 'This'));
    for (const { id } of [a, ...others]) expect(parts.env.replica.levels.of(id)).toBe(highestLevel);
    expect(checkJoinerLevel(parts.env, featureLevel)).toMatchObject(refused('too-old'));
    for (const [at, peer] of [a, ...others].entries())
      expect(await schemaAfterClose(peer, ['a', ...names][at] ?? '')).toBe(15);
  },
);

it('a request names a member that is off or old, and leaves every way back open', async () => {
  const [a, parts] = await foundWithParts();
  const [b, c] = [await add('b', a), await add('c', a)];
  await c.close();
  await until('c is gone', () => parts.transport.versionOf(c.id) === undefined);
  expect(await requestLevel(parts, 'This')).toMatchObject({
    error: { code: 'version-unknown', message: expect.stringContaining('and c did not answer') },
  });
  await open('c');
  await until('c is back', () => parts.transport.versionOf(c.id));
  vi.spyOn(parts.transport, 'versionOf').mockImplementation((id) => (id === b.id ? 17 : 18));
  expect(await requestLevel(parts, 'This')).toMatchObject({
    error: { code: 'too-old', message: expect.stringContaining('Upgrade b,') },
  });
  expect(parts.env.replica.levels.wanted).toBe(featureLevel);
  expect([await schemaAfterClose(a, 'a'), await schemaAfterClose(b, 'b')]).toEqual([14, 14]);
});

it('a member that answers only status queries is no vote for a change of a pool', async () => {
  const [a, parts] = await foundWithParts();
  const b = await add('b', a);
  vi.spyOn(parts.transport, 'query').mockResolvedValue('unreachable');
  await until('b answers a status query', () => parts.transport.queryStatus(b.id));
  expect(await a.setPool('pods=10.244.0.0/16,quota=50')).toMatchObject(refused('not-ready'));
  expect(a.agent.pools()[0]?.quota).not.toBe(50);
});
