import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok } from '@hedgerow/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startApi } from '../../api/server.ts';
import { testAgent } from '../../api/testAgent.ts';
import { readNodes } from '../client/index.ts';
import { clientOf, member, silent, threeNodes, viewOf } from './testCluster.ts';
import { readManagerView } from './view.ts';

/** What the manager sends to a ready agent that lists only `a` and `b`, and which members stay in the roster. */
async function lookWith(
  uids: readonly string[],
  unknown: readonly string[],
  stored = threeNodes,
  b = silent('b'),
) {
  const runDir = mkdtempSync(join(tmpdir(), 'hedgerow-'));
  const { status, members } = viewOf([b], uids);
  const setRoster = vi.fn((_: unknown) => ok(unknown));
  const ready = { ...status, state: 'ready' as const, listen: ['/ip4/0.0.0.0/tcp/4710'] };
  const agent = { ...testAgent, status: () => ready, members: () => members, setRoster };
  const api = must(await startApi(runDir, agent));
  onTestFinished(async () => {
    await api.close();
    rmSync(runDir, { recursive: true });
  });
  const view = must(
    await readManagerView(runDir, must(await readNodes(clientOf({ uids }))), stored),
  );
  return {
    sent: setRoster.mock.lastCall?.[0],
    kept: view.roster.bindings.map((each) => each.member),
  };
}

test('the manager tells its agent the Node address of a roster member that the agent does not know, and keeps it listed', async () => {
  expect(await lookWith(['a', 'c'], ['c'])).toEqual({
    sent: [{ member: 'c', address: '/ip4/192.0.2.2/tcp/4710' }],
    kept: ['a', 'b', 'c'],
  });
});

test('the manager drops a member from the roster if its agent knows that member as retired', async () => {
  expect((await lookWith(['a', 'c'], [])).kept).toEqual(['a', 'b']);
});

test('the manager does not tell its agent of a member whose Node was deleted or now has a newer member', async () => {
  expect((await lookWith(['a'], [])).sent).toEqual([]);
  const { roster } = viewOf([silent('c'), member('c2')], ['a', 'c'], threeNodes);
  expect((await lookWith(['a', 'c'], [], roster)).sent).toMatchObject([{ member: 'c2' }]);
});

test('the manager tells its agent the Node address of a disconnected member that has not announced that address', async () => {
  const sent = async (host: string, connected = false) => {
    const b = member('b', { connected, dial: [`/ip4/${host}/tcp/4710`] });
    return (await lookWith(['a', 'b'], [], threeNodes, b)).sent;
  };
  expect(await sent('192.0.2.9')).toEqual([{ member: 'b', address: '/ip4/192.0.2.2/tcp/4710' }]);
  expect(await sent('192.0.2.2')).toEqual([]);
  expect(await sent('192.0.2.9', true)).toEqual([]);
});
