// An operator forgets a host whose container still runs, and another host allocates that container's address.

import { type Agent, must } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { statusTables } from '../../packages/node-agent/src/map/takeSnapshot.ts';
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

function warningOn(agent: Agent): string {
  return agent.status().notices?.find(({ code }) => code === 'forgotten-host')?.message ?? '';
}

function duplicatesOnLiveMap(agent: Agent): readonly string[] {
  return Object.keys(statusTables(agent.status(), agent.members(), Date.now()).duplicates);
}

/** Three hosts, of which cedar is off and forgotten. Its container `old` still has `address`. */
async function forgetCedar(pool: string, options: { now?: true }) {
  const home = createHome(cleanup);
  const tuning = { ...fastTuning, heartbeatMs: 1_000 };
  const optionsOf = (name: string) => ({ ...quickOptions(home, name), tuning, api: true });
  async function cli(name: string, ...args: string[]): Promise<string> {
    return (await (await createNode(cleanup, home, name)).cli(...args)).stdout;
  }
  async function findingsOn(name: string) {
    const findings: readonly { check: string; level: string; code?: string }[] = JSON.parse(
      await cli(name, 'doctor', '--json'),
    ).findings;
    return findings;
  }
  const agents = await embedCluster(cleanup, ['alder', 'birch', 'cedar'], [pool], optionsOf);
  const [alder, birch, cedar] = agents;
  const { address } = must(await cedar.allocate({ ...wish, attachment: 'old' }));
  await until('all have three guardians', async () =>
    agents
      .flatMap((agent) => agent.members())
      .every(({ guardians }) => guardians?.members.length === 3),
  );
  await cedar.stop();
  await until('cedar is forgotten', async () => {
    const { state } = must(alder.aboutForget('cedar'));
    if (state === 'none' || state === 'refused') must(alder.forget('cedar', options));
    return state === 'done';
  });
  const startCedar = () => start(cleanup, optionsOf('cedar'));
  return { alder, birch, address, cli, findingsOn, startCedar };
}

const wish = { pool: 'default', waitMs: 60_000 };

it('the duplicate alarm fires when a forgotten host returns with a reallocated address, until it releases that', async () => {
  const { alder, birch, address, cli, findingsOn, startCedar } = await forgetCedar(
    'default=10.64.0.0/24,block=28',
    { now: true },
  );
  const doctorOn = async (name: string) =>
    (await findingsOn(name)).filter(
      ({ check, code }) => check === 'addresses' || code === 'duplicate',
    );
  await until('alder has the address', async () =>
    must(await alder.allocate({ ...wish, attachment: 'new', requested: [address] })),
  );

  const returned = await startCedar();
  const message = `${address} is in use twice: by new on alder, and by old on the forgotten host cedar. Packets may reach either. Stop old on the forgotten host cedar`;
  const alarms = () => [alder, birch, returned].map(duplicatesOn);
  await expect.poll(alarms).toEqual([[message], [], [message]]);
  const liveMaps = () => [alder, birch, returned].map(duplicatesOnLiveMap);
  await expect.poll(liveMaps).toEqual([[address], [address], [address]]);
  const problem = { level: 'problem', message, runbook: 'docs/runbooks/duplicate-address.md' };
  expect(await doctorOn('alder')).toMatchObject([problem]);
  expect(await doctorOn('birch')).toMatchObject([problem]);
  for (const name of ['alder', 'birch'])
    expect(await cli(name, 'map')).toMatch(
      new RegExp(`ALARM +${address} is in use twice.*\\n.*\\*[^]*\\* +an address is in use twice`),
    );
  const status = await cli('alder', 'status');
  expect(status).toContain('stop the one that the alarm names last');
  expect(status).not.toContain('`hedgerow status`');
  must(await alder.allocate({ ...wish, attachment: 'another' }));

  must(returned.release({ attachment: 'old' }));
  await expect.poll(alarms).toEqual([[], [], []]);
  await expect.poll(liveMaps).toEqual([[], [], []]);
  expect(await doctorOn('birch')).toMatchObject([{ level: 'ok' }]);
  expect(await cli('alder', 'map')).not.toMatch(/ALARM|\*/);
});

it.each([
  ['with --now', 'default=10.64.0.0/24,block=28', { now: true }, 'its container stops'],
  ['with a hold-down', 'default=fd00:64::/64', {}, 'it is powered off'],
] as const)(
  'all hosts name the containers of a host that was forgotten %s, before any duplicate',
  async (_, pool, options, end) => {
    const { alder, birch, address, findingsOn, startCedar } = await forgetCedar(pool, options);
    const warnings = () => [alder, birch].map(warningOn);
    expect(warnings()).toEqual(['', '']);

    const returned = await startCedar();
    const message = `the forgotten host cedar (127.0.0.1) still runs containers whose addresses other hosts may allocate again: old (${address})`;
    await expect.poll(warnings).toEqual([message, message]);
    expect(
      (await findingsOn('birch')).filter(({ code }) => code === 'forgotten-host'),
    ).toMatchObject([{ level: 'warning', check: 'nodes', message }]);
    await until('cedar knows', () => returned.status().state === 'quarantined');
    const faults = (await findingsOn('cedar')).filter(({ code }) => code !== undefined);
    expect(faults).toMatchObject([{ level: 'problem', code: 'forgotten' }]);

    if (end === 'it is powered off') await returned.stop();
    else must(returned.release({ attachment: 'old' }));
    await expect.poll(warnings).toEqual(['', '']);
  },
);
