// Pods reach the outside while a node upgrades from the last release and goes back, although `ptp` no longer masquerades.
// The containers `install` and `agent` run with the variables and the network file that the chart gives them.

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { renderChart } from '../kubernetes/chart.ts';
import { containersOf, findManifest, podOf } from '../kubernetes/manifests.ts';
import { createCleanup } from '../support/cleanup.ts';
import { debianPluginDir } from '../support/cni.ts';
import { canPing, type Host } from '../support/namespaces.ts';
import { formCluster, startReady } from '../support/processCluster.ts';
import { lastRelease, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { createSubnets, enableForwarding, type Subnets, shellIn } from '../support/subnets.ts';
import { createHome, createNode, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { pingsArrive } from './arrivals.ts';
import { type Member, type Pod, startPod, untilReached } from './routedCluster.ts';

const binaries = ['micromamba', 'ptp', 'nft', 'iptables', 'ping'];
const needs = { root: true, netns: true, binaries, release: lastRelease };
const fileName = '05-hedgerow.conflist';

describe.skipIf(requires(needs))('the masquerading of pods', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());
  let home: string;
  let subnets: Subnets;
  let member: Member;
  let outside: Host;
  let old: string;

  beforeAll(async () => {
    home = createHome(cleanup);
    old = (await releaseBuild(lastRelease)).hedgerow;
    subnets = await createSubnets(cleanup);
    const host = await subnets.addHost('node');
    outside = await subnets.addHost('outside');
    await shellIn(host, enableForwarding);
    for (const folder of ['bin', 'net.d']) mkdirSync(join(home, folder));
    for (const name of ['ptp', 'portmap'])
      symlinkSync(join(debianPluginDir, name), join(home, 'bin', name));
    const node = await createNode(cleanup, home, 'node', host.enter, '');
    const { started } = await formCluster(
      [{ host, node }],
      ['default=10.244.0.0/16'],
      async (each) => ({
        ...each,
        agent: await startReady(each),
      }),
    );
    [member] = started;
    await member.agent.stop();
  }, 1_200_000);

  let stopAgent = async (): Promise<unknown> => undefined;
  afterAll(() => stopAgent());

  /** Replaces the agent's pod, and calls `between` while no agent runs. Returns the `ipMasq` that it has installed. */
  async function rollOut(program: string, values: object, between?: () => Promise<void>) {
    const manifests = await renderChart(values);
    const network = findManifest(manifests, 'ConfigMap', 'hedgerow-network').data?.[fileName];
    writeFileSync(join(home, fileName), network ?? '');
    const pod = podOf(findManifest(manifests, 'DaemonSet', 'hedgerow'));
    const commandOf = (container: string): string => {
      const { env = [] } = (pod && containersOf(pod).find(({ name }) => name === container)) ?? {};
      const variables = env.flatMap(({ name, value }) => (value ? `${name}=${value}` : []));
      return `env ${variables.join(' ').replace('/etc/hedgerow-network', home)} ${program} ${container}`;
    };
    await stopAgent();
    await shellIn(
      member.host,
      `${commandOf('install')} --bin-dir ${home}/bin --conf-dir ${home}/net.d --conf ${home}/${fileName}`,
    );
    await between?.();
    const { stateDir, runDir } = member.node.place;
    const ended = shellIn(
      member.host,
      `echo $$ >${home}/pid; rm -f ${runDir}/kernel.json
      exec ${commandOf('agent')} --routes vxlan --state ${stateDir} --run ${runDir}`,
    );
    stopAgent = () => {
      process.kill(Number(readFileSync(join(home, 'pid'), 'utf8')));
      return ended;
    };
    await until('the agent has written its rules', () =>
      shellIn(
        member.host,
        `${program} status --wait ready --run ${runDir}; ls ${runDir}/kernel.json`,
      ),
    );
    return JSON.parse(readFileSync(join(home, 'net.d', fileName), 'utf8')).plugins[0].ipMasq;
  }

  function start(ipMasq: boolean): Promise<Pod> {
    const routes = [{ dst: '0.0.0.0/0' }];
    const ipam = { type: 'hedgerow-ipam', runDir: member.node.place.runDir, routes };
    return startPod(subnets, member, { ipMasq, ipam });
  }

  test('lasts through an upgrade and a rollback, without rules of ptp', async () => {
    const pods = [await start(await rollOut(old, {}))];
    await untilReached(pods[0] as Pod, { addresses: [outside.address] });
    const expectOutsideReached = async (): Promise<void> => {
      for (const pod of pods) expect(await canPing(pod, outside.address)).toBe(true);
    };
    for (const program of [hedgerow, old]) {
      const ipMasq = await rollOut(program, {}, async () => {
        pods.push(await start(false));
        await expectOutsideReached();
      });
      expect(ipMasq).toBe(false);
      pods.push(await start(ipMasq));
      await expectOutsideReached();
    }
  });

  test("stays off if the user has turned it off, and is left to ptp without the agent's rules", async () => {
    expect(await rollOut(hedgerow, { network: { masquerade: false } })).toBe(false);
    const pod = await start(false);
    await untilReached(pod, { addresses: [member.host.address] });
    expect(await pingsArrive(pod, outside, [outside.address])).toEqual([false, false]);
    expect(await rollOut(hedgerow, { config: { forwarding: 'off' } })).toBe(true);
  });
});
