// An operator forgets a host whose container still runs, and another host allocates that container's address.

import { type Agent, must } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { embedCluster, fastTuning, quickOptions, start } from '../support/embedded.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

function duplicatesOn(agent: Agent): readonly string[] {
  return agent
    .status()
    .alarms.flatMap(({ code, message }) => (code === 'duplicate' ? message : []));
}

it('the duplicate alarm fires when a forgotten host returns with a reallocated address, until it releases that', async () => {
  const home = createHome(cleanup);
  const tuning = { ...fastTuning, heartbeatMs: 1_000 };
  const optionsOf = (name: string) => ({ ...quickOptions(home, name), tuning, api: true });
  async function doctorOn(name: string): Promise<readonly object[]> {
    const { stdout } = await (await createNode(cleanup, home, name)).cli('doctor', '--json');
    const findings: readonly { check: string; code?: string }[] = JSON.parse(stdout).findings;
    return findings.filter(({ check, code }) => check === 'addresses' || code === 'duplicate');
  }
  const pools = ['default=10.64.0.0/24,block=28'];
  const agents = await embedCluster(cleanup, ['alder', 'birch', 'cedar'], pools, optionsOf);
  const [alder, birch, cedar] = agents;
  const wish = { pool: 'default', waitMs: 60_000 };
  const { address } = must(await cedar.allocate({ ...wish, attachment: 'old' }));
  await until('all have three guardians', async () =>
    agents
      .flatMap((agent) => agent.members())
      .every(({ guardians }) => guardians?.members.length === 3),
  );
  await cedar.stop();
  await until('cedar is forgotten', async () => {
    const { state } = must(alder.aboutForget('cedar'));
    if (state === 'none' || state === 'refused') must(alder.forget('cedar', { now: true }));
    return state === 'done';
  });
  await until('alder has the address', async () =>
    must(await alder.allocate({ ...wish, attachment: 'new', requested: [address] })),
  );

  const returned = await start(cleanup, optionsOf('cedar'));
  const message = `${address} is in use twice: by new on alder, and by old on the forgotten host cedar. Packets may reach either. Stop old on the forgotten host cedar`;
  const alarms = () => [alder, birch, returned].map(duplicatesOn);
  await expect.poll(alarms).toEqual([[message], [], [message]]);
  await until('birch sees cedar', async () => birch.status().peers.some(({ gone }) => gone));
  const problem = { level: 'problem', message, runbook: 'docs/runbooks/duplicate-address.md' };
  expect(await doctorOn('alder')).toMatchObject([problem]);
  expect(await doctorOn('birch')).toMatchObject([problem]);
  must(await alder.allocate({ ...wish, attachment: 'another' }));

  must(returned.release({ attachment: 'old' }));
  await expect.poll(alarms).toEqual([[], [], []]);
  expect(await doctorOn('birch')).toMatchObject([{ level: 'ok' }]);
});
