import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { expect, onTestFinished, test } from 'vitest';
import { startApi } from '../../api/server.ts';
import { testAgent } from '../../api/testAgent.ts';
import type { MemberReport } from '../../contract/members.ts';
import type { NodeHealth } from '../../contract/status.ts';
import type { VerdictsByNode } from './conditions.ts';
import { examineNodes, examineWithoutView } from './health.ts';
import { member, silent, threeNodes, viewOf } from './testCluster.ts';

const well: NodeHealth = { outages: [], tunnel: [], containers: [] };
const codesOf = (verdicts: VerdictsByNode): readonly string[] =>
  [...verdicts.values()].map((each) => (each === 'healthy' ? each : each.code));

function examinerOn(runDir: string) {
  const commands = { managerLog: '', podsOn: String, describePod: String };
  return { runDir, commands, nodeName: 'a' };
}

test.each<[string, MemberReport[], NodeHealth | undefined, string]>([
  ['reports no outage', [member('b')], well, 'healthy'],
  ['is not connected', [silent('b')], well, 'agent-down'],
  ['has left', [member('b', { isGone: true })], well, 'no-member'],
  ['has replaced a dead one', [member('b2'), silent('b')], well, 'healthy'],
  ['reports only its alarms', [member('b')], undefined, 'not-checked'],
  [
    'cannot allocate',
    [member('b')],
    { ...well, outages: [{ code: 'no-allocation', message: '' }] },
    'no-allocation',
  ],
])(
  'the health check returns the matching status code for a Node whose member %s',
  async (_, members, health, code) => {
    const runDir = mkdtempSync(join(tmpdir(), 'hedgerow-'));
    const askHealth = async (id: string) => (id === 'a' ? well : health);
    const api = must(await startApi(runDir, { ...testAgent, askHealth }));
    onTestFinished(async () => {
      await api.close();
      rmSync(runDir, { recursive: true });
    });
    const pollResults = new Map([['b', true]]);
    const evidence = { pollResults, suspects: new Set<string>(), runtimes: new Map() };
    const view = viewOf(members, ['a', 'b'], threeNodes);
    expect(codesOf(await examineNodes(examinerOn(runDir), view, evidence))).toEqual([
      'healthy',
      code,
    ]);
  },
);

test("no Node is healthy while the manager's own agent is down", async () => {
  const { nodes } = viewOf([], ['a', 'b']);
  const verdicts = await examineWithoutView(examinerOn(join(tmpdir(), 'hedgerow-absent')), nodes);
  expect(codesOf(verdicts)).toEqual(['agent-down', 'not-checked']);
});
