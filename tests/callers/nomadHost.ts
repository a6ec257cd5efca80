// Nomad clients on one link, each with an agent, set up as docs/reference/nomad.md says. The first also runs the server.

import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AgentProcess } from '../support/agentProcess.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { condaBin } from '../support/conda.ts';
import { createLan, type Lan } from '../support/namespaces.ts';
import { createPrivateHost, type PrivateHost } from '../support/privateHost.ts';
import { formCluster } from '../support/processCluster.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { installPlugins, type ListedAddress } from './callerSetup.ts';
import { openPage, type Page } from './docPage.ts';
import { startService } from './service.ts';

/** docs/reference/nomad.md. */
export const page: Page = openPage('reference/nomad.md');

/** A host with a Nomad client. */
export interface NomadHost {
  readonly host: PrivateHost;
  readonly node: TestNode;
  readonly address: string;
  /** It runs, or ran last. */
  agent: AgentProcess;
  /** Resolves when it is ready. */
  startAgent(): Promise<void>;
  /** Resolves when it has restored its allocations and reached the server. */
  startNomad(): Promise<void>;
  /** As its service does: a client that is killed may not have stored the networks of its allocations, and then fails them. */
  stopNomad(): Promise<void>;
  /** Runs a script in the folder of the job files, and resolves to its output. Rejects when it fails. */
  type(script: string): Promise<string>;
  /** Writes a file into that folder. */
  writeJob(name: string, text: string): Promise<void>;
  /** Reads a path of Nomad's API. */
  get<T>(path: string): Promise<T>;
  /** The node's addresses; its agent must run. */
  held(): Promise<readonly ListedAddress[]>;
}

const serverAddress = '192.0.2.1';

/** Nomad contacts nothing but the other host: no update check, no cloud metadata, no Consul and no Vault. */
function configOf(name: string, address: string): string {
  const deniedFingerprints = [
    'env_aws',
    'env_azure',
    'env_digitalocean',
    'env_gce',
    'consul',
    'vault',
  ];
  return `
name                        = "${name}"
data_dir                    = "/run/nomad"
disable_update_check        = true
disable_anonymous_signature = true
advertise {
  http = "${address}"
  rpc  = "${address}"
  serf = "${address}"
}
consul {
  auto_advertise   = false
  client_auto_join = false
  server_auto_join = false
}
server {
  enabled          = ${address === serverAddress}
  bootstrap_expect = 1
  heartbeat_grace  = "10m" # a client on a busy machine is not lost
}
client {
  enabled           = true
  servers           = ["${serverAddress}"]
  network_interface = "eth0"
  cpu_total_compute = 10000
  memory_total_mb   = 10000
  options = {
    "driver.allowlist"     = "raw_exec"
    "fingerprint.denylist" = "${deniedFingerprints.join()}"
  }
}
plugin "raw_exec" {
  config { enabled = true }
}
`;
}

/** Two clients of one Nomad, whose nodes form one cluster. The first call downloads Nomad. */
export async function createNomadHosts(cleanup: Cleanup): Promise<readonly [NomadHost, NomadHost]> {
  const bin = await condaBin('nomad', ['nomad=1.11']);
  const lab = { cleanup, bin, home: createHome(cleanup), lan: await createLan(cleanup) };
  const [first, second] = await Promise.all([createHost(lab, 1), createHost(lab, 2)]);
  await formCluster([first, second], ['default=10.244.0.0/16'], (host) =>
    Promise.all([host.startAgent(), host.startNomad()]),
  );
  await until('both clients are ready', async () => {
    const nodes = await first.get<readonly { readonly Status: string }[]>('nodes');
    return nodes.filter(({ Status }) => Status === 'ready').length === 2;
  });
  return [first, second];
}

interface Lab {
  readonly cleanup: Cleanup;
  readonly bin: string;
  readonly home: string;
  readonly lan: Lan;
}

async function createHost({ cleanup, bin, home, lan }: Lab, at: number): Promise<NomadHost> {
  const name = `client-${at}`;
  const lanHost = await lan.addHost(name, `192.0.2.${at}`);
  const runDir = join(home, name, 'run');
  mkdirSync(runDir, { recursive: true, mode: 0o755 });
  const host = await createPrivateHost(cleanup, runDir, { on: lanHost, name });
  const node = await createNode(
    cleanup,
    home,
    name,
    host.enter,
    `/ip4/${lanHost.address}/tcp/4710`,
  );
  const PATH = `${dirname(hedgerow)}:/usr/sbin:/usr/bin:/sbin:/bin:${bin}`;
  const env = { PATH, HEDGEROW_STATE: node.place.stateDir, NOMAD_ADDR: 'http://127.0.0.1:4646' };
  const nomadHost: NomadHost = {
    ...{ host, node, address: lanHost.address, agent: undefined as never },
    async startAgent() {
      nomadHost.agent = node.start('--routes', 'host-gw');
      await nomadHost.agent.untilReady();
    },
    async startNomad() {
      const command = [
        'sh',
        '-c',
        'echo $$ >/run/nomad.pid && exec nomad agent -config /etc/nomad.hcl',
      ];
      await nomadHost.type('rm -f nomad.log');
      startService(cleanup, host, 'nomad', command, env);
      await until('Nomad has registered', () =>
        nomadHost.type('grep "registration complete" nomad.log'),
      );
    },
    async stopNomad() {
      await nomadHost.type('kill -INT $(cat /run/nomad.pid)');
      await until('Nomad has ended', () => nomadHost.type('test ! -e /proc/$(cat /run/nomad.pid)'));
    },
    async type(script) {
      const args = ['-ec', `cd ${host.scratch}\n${script}`];
      return (await host.must('sh', args, { env, timeoutMs: 240_000 })).stdout;
    },
    writeJob: (file, text) => host.write(`${host.scratch}/${file}`, text),
    get: async (path) =>
      JSON.parse(await nomadHost.type(`busybox wget -Y off -qO- $NOMAD_ADDR/v1/${path}`)),
    held: () => nomadHost.agent.ask('/v1/addresses'),
  };
  await installPlugins(host);
  await host.write('/opt/cni/config/pods.conflist', page.file('/opt/cni/config/pods.conflist'));
  await host.write('/etc/nomad.hcl', configOf(name, lanHost.address));
  // Where Nomad finds cgroups it creates its own, which would outlive this host.
  await nomadHost.type('mount -t ramfs none /sys/fs/cgroup\nsysctl -w net.ipv4.ip_forward=1');
  return nomadHost;
}
