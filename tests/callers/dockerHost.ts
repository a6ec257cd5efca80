// Hosts on one link, each with an agent, a driver and a dockerd of its own, set up as docs/reference/docker.md says.

import { mkdirSync } from 'node:fs';
import { request } from 'node:http';
import { dirname, join } from 'node:path';
import type { AgentProcess } from '../support/agentProcess.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { debianRoot } from '../support/debianRoot.ts';
import { createLan, type Lan } from '../support/namespaces.ts';
import { createPrivateHost, type PrivateHost } from '../support/privateHost.ts';
import { formCluster } from '../support/processCluster.ts';
import type { RunResult } from '../support/run.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../support/testNode.ts';
import { unitCapabilities } from '../support/unitCapabilities.ts';
import { until } from '../support/until.ts';
import { createRootfs } from './callerSetup.ts';
import { openPage, type Page, poolSpecsOnPage } from './docPage.ts';
import { type Service, startService } from './service.ts';

/** docs/reference/docker.md. */
export const page: Page = openPage('reference/docker.md');

/** A suite of Debian whose Docker is newer than that of Debian 12: forky has 28 or later, trixie has 26. */
export type Suite = 'forky' | 'trixie';

/** The bare hosts of tests/packages use the same root, and need the last line. */
export const packages: readonly string[] = [
  ...['docker.io', 'docker-cli', 'docker-compose', 'crun', 'iptables', 'nftables'],
  ...['iproute2', 'busybox-static', 'libatomic1', 'libstdc++6', 'mount', 'procps', 'systemd'],
  ...['podman', 'netavark', 'containernetworking-plugins'],
];

/** A host with its own agent, driver and dockerd. */
export interface DockerHost {
  readonly host: PrivateHost;
  readonly node: TestNode;
  /** On the common link. */
  readonly address: string;
  /** These three run, or ran last. */
  agent: AgentProcess;
  driver: Service;
  dockerd: Service;
  /** Resolves when it is ready. */
  startAgent(): Promise<void>;
  startDriver(...args: readonly string[]): void;
  /** Resolves once it answers. */
  startDockerd(...args: readonly string[]): Promise<void>;
  /** Runs a shell script. Rejects if it fails. */
  type(script: string): Promise<RunResult>;
  /** Runs `docker`, and resolves whatever its exit code. */
  docker(...args: readonly string[]): Promise<RunResult>;
  /** Asks dockerd itself, which costs no program; rejects when it refuses. */
  ask<T>(method: 'GET' | 'POST' | 'DELETE', path: string, body?: object): Promise<T>;
}

const driver = [...unitCapabilities('hedgerow-docker.service'), hedgerow, 'docker'];

const env = {
  /** Debian's Docker comes first: a machine may have another command line, too new for its dockerd. */
  PATH: `${dirname(hedgerow)}:/usr/sbin:/usr/bin:/sbin:/bin`,
  /** Certificates that this machine has, and a host with another Debian lacks. */
  NODE_EXTRA_CA_CERTS: '',
  /** Swarm would look for the image in the world first. */
  DOCKER_SERVICE_PREFER_OFFLINE_IMAGE: '1',
};

/**
 * runc would want cgroups of its own, which not every machine that runs tests has to give. Without them crun knows no processes of a
 * container, and containerd 1.7, when it comes back, ends one that has none: so the first is named. For the same reason `kill --all` would
 * end nothing, and Docker 28 waits for that when a container gets no address.
 */
export const crunWrapperScript: string = `#!/bin/sh
all=$*
case $all in
  *' ps '*) crun \${all%% ps *} state "\${all##* }" | sed -n 's/.*"pid": *\\([0-9]*\\).*/[\\1]/p' ;;
  *' kill --all '*) exec crun \${all%% kill --all *} kill \${all##* kill --all } ;;
  *) exec crun --cgroup-manager=disabled "$@" ;;
esac
`;

/** Configures dockerd to run without cgroups, a file system of its own or a default bridge. */
function daemonConfig(runtime: string): string {
  return JSON.stringify({
    bridge: 'none',
    'default-runtime': 'crun',
    runtimes: { crun: { path: runtime } },
    'storage-driver': 'vfs',
    'userland-proxy': false,
  });
}

/**
 * Creates `count` hosts that form one cluster with the pools of the page. Each has an image `busybox`. Those whose
 * numbers, from 1 on, are in `newerDockerHosts` run that suite of Debian, and the others this machine's Docker.
 */
export async function createDockerHosts(
  cleanup: Cleanup,
  count: number,
  newerDockerHosts: readonly number[],
  suite: Suite = 'forky',
): Promise<readonly DockerHost[]> {
  const root = newerDockerHosts.length > 0 ? await debianRoot(suite, packages) : undefined;
  const [home, lan] = [createHome(cleanup), await createLan(cleanup)];
  const numbers = Array.from({ length: count }, (_, at) => at + 1);
  const hosts = await Promise.all(
    numbers.map((at) =>
      createHost(cleanup, lan, home, at, newerDockerHosts.includes(at) ? root : undefined),
    ),
  );
  await Promise.all([
    formCluster(hosts, poolSpecsOnPage(page), (host) => host.startAgent(), 'at once'),
    ...hosts.map((host) => startDocker(cleanup, host)),
  ]);
  return hosts;
}

async function createHost(
  cleanup: Cleanup,
  lan: Lan,
  home: string,
  at: number,
  root: string | undefined,
): Promise<DockerHost> {
  const name = `d${at}`;
  const lanHost = await lan.addHost(name, `192.0.2.${at}`);
  const runDir = join(home, name, 'run');
  mkdirSync(runDir, { recursive: true, mode: 0o755 });
  const host = await createPrivateHost(cleanup, runDir, {
    on: lanHost,
    name,
    ...(root && { root }),
  });
  const node = await createNode(
    cleanup,
    home,
    name,
    host.enter,
    `/ip4/${lanHost.address}/tcp/4710`,
  );
  const notStarted = undefined as never;
  const dockerHost: DockerHost = {
    ...{
      host,
      node,
      address: lanHost.address,
      agent: notStarted,
      driver: notStarted,
      dockerd: notStarted,
    },
    async startAgent() {
      dockerHost.agent = node.start('--routes', 'host-gw');
      await dockerHost.agent.untilReady();
    },
    startDriver(...args) {
      dockerHost.driver = startService(cleanup, host, 'driver', [...driver, ...args], env);
    },
    async startDockerd(...args) {
      const script = 'rm -f /run/docker.pid && exec dockerd "$@"';
      const service = ['sh', '-c', script, 'dockerd', ...args];
      dockerHost.dockerd = startService(cleanup, host, 'dockerd', service, env);
      // It takes a question as soon as it has a socket, and answers once it is ready.
      await until('dockerd answers', () => dockerHost.ask('GET', '/info'));
    },
    type: (script) => host.must('sh', ['-e', '-c', script], { env, timeoutMs: 300_000 }),
    ask: (...call) => callDockerApi(host.outside('/run/docker.sock'), ...call),
    docker: (...args) => host.run('docker', args, { env, timeoutMs: 300_000 }),
  };
  return dockerHost;
}

function callDockerApi<T>(
  socketPath: string,
  method: string,
  path: string,
  body?: object,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const headers = { 'content-type': 'application/json' };
    const call = request({ socketPath, method, path, headers }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
      });
      response.on('end', () => {
        if ((response.statusCode ?? 500) >= 300) reject(new Error(`${path}: ${text}`));
        else resolve(text === '' ? undefined : JSON.parse(text));
      });
    });
    call.on('error', reject);
    call.end(body && JSON.stringify(body));
  });
}

/** The driver as systemd starts it: when Docker first calls. */
const socketActivation = ['systemd-socket-activate', '--listen=/run/hedgerow-docker.sock'];

async function startDocker(cleanup: Cleanup, dockerHost: DockerHost): Promise<void> {
  const { host } = dockerHost;
  const runtime = `${host.scratch}/crun`;
  await host.write(runtime, crunWrapperScript, '755');
  await host.write('/etc/docker/daemon.json', daemonConfig(runtime));
  await dockerHost.type(page.after('write that file yourself:'));
  dockerHost.driver = startService(cleanup, host, 'driver', [...socketActivation, ...driver], env);
  await dockerHost.startDockerd();
  const rootfs = await createRootfs(host);
  // The first process of a container takes no milder signal, and Docker would wait for it for 10 s.
  const image =
    "printf 'FROM plain\\nSTOPSIGNAL SIGKILL\\n' | DOCKER_BUILDKIT=0 docker build -t busybox -";
  await dockerHost.type(`tar -C ${rootfs} -c . | docker import - plain\n${image}`);
}

/** Has the files of the page, and does for them what systemd does when the bridge appears and when Docker starts. */
export async function restoreBridgeSettings({ host, type }: DockerHost): Promise<void> {
  const [sysctlFile, dropIn] = [
    '/etc/sysctl.d/90-pods.conf',
    '/etc/systemd/system/docker.service.d/pods.conf',
  ];
  await host.write(sysctlFile, page.file(sysctlFile));
  await type(
    '/usr/lib/systemd/systemd-sysctl --prefix=/net/ipv4/conf/pods0 --prefix=/net/ipv4/neigh/pods0',
  );
  // Docker makes a chain for rules of others with its own bridge, which it has on all hosts but these.
  await type('docker network create own');
  for (const [, line = ''] of page.file(dropIn).matchAll(/^ExecStartPost=(.*)$/gm))
    await type(line);
}
