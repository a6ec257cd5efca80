// Hosts on one link, each with a Debian 13, its Podman 5 and an agent, set up as docs/reference/podman.md says.

import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AgentProcess } from '../support/agentProcess.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { createLan, ip, type Lan } from '../support/namespaces.ts';
import { createPrivateHost, type PrivateHost } from '../support/privateHost.ts';
import { formCluster } from '../support/processCluster.ts';
import type { RunResult } from '../support/run.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../support/testNode.ts';
import { createRootfs, type ListedAddress } from './callerSetup.ts';
import { debian13Root } from './debian13.ts';
import { openPage, type Page, poolSpecsOnPage } from './docPage.ts';
import { preparePodman } from './podman.ts';

/** docs/reference/podman.md. */
export const page: Page = openPage('reference/podman.md');

/** A Debian 13 host with Podman 5 and an agent. */
export interface PodmanHost {
  readonly host: PrivateHost;
  readonly node: TestNode;
  /** Runs, or ran last. */
  agent: AgentProcess;
  /** Runs a shell script. Rejects if it fails. */
  type(script: string): Promise<RunResult>;
  /** Runs `podman`, and resolves whatever its exit code. */
  podman(...args: readonly string[]): Promise<RunResult>;
  /** What is held there; its agent must run. */
  held(): Promise<readonly ListedAddress[]>;
}

/**
 * Creates `count` hosts that form one cluster with the pools of the page. Each has the driver and an image `busybox`.
 */
export async function createPodmanHosts(
  cleanup: Cleanup,
  count: number,
): Promise<readonly PodmanHost[]> {
  const [home, lan, root] = [createHome(cleanup), await createLan(cleanup), await debian13Root()];
  const numbers = Array.from({ length: count }, (_, at) => at + 1);
  const hosts = await Promise.all(numbers.map((at) => createHost(cleanup, lan, home, root, at)));
  await formCluster(hosts, poolSpecsOnPage(page), startAgent, 'at once');
  await Promise.all(hosts.map(install));
  return hosts;
}

/** Resolves when it is ready. */
export async function startAgent(podmanHost: PodmanHost): Promise<void> {
  podmanHost.agent = podmanHost.node.start('--routes', 'host-gw');
  await podmanHost.agent.untilReady();
}

async function createHost(
  cleanup: Cleanup,
  lan: Lan,
  home: string,
  root: string,
  at: number,
): Promise<PodmanHost> {
  const name = `p${at}`;
  const lanHost = await lan.addHost(name, `192.0.2.${at}`);
  await ip(lanHost, ['address', 'add', `fd00:2::${at}/64`, 'dev', 'eth0', 'nodad']);
  const runDir = join(home, name, 'run');
  mkdirSync(runDir, { recursive: true, mode: 0o755 });
  const host = await createPrivateHost(cleanup, runDir, { on: lanHost, name, root });
  const node = await createNode(
    cleanup,
    home,
    name,
    host.enter,
    `/ip4/${lanHost.address}/tcp/4710`,
  );
  // The last one: certificates that this machine has and that one lacks.
  const env = { PATH: `${dirname(hedgerow)}:/usr/sbin:/usr/bin`, NODE_EXTRA_CA_CERTS: '' };
  const podmanHost: PodmanHost = {
    ...{ host, node, agent: undefined as never },
    type: (script) => host.must('sh', ['-e', '-c', script], { env, timeoutMs: 300_000 }),
    podman: (...args) => host.run('podman', args, { env, timeoutMs: 300_000 }),
    held: () => podmanHost.agent.ask('/v1/addresses'),
  };
  return podmanHost;
}

async function install({ host, type }: PodmanHost): Promise<void> {
  await type(page.after('the rest. From a checkout:'));
  const rootfs = await createRootfs(host);
  await host.must('chroot', [rootfs, '/bin/busybox', '--install', '-s', '/bin']);
  await preparePodman(host, rootfs, 'overlay');
}
