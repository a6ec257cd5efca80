// Machines on one link whose containers get their addresses from host-local or whereabouts, each with a Hedgerow node beside them.

import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { must } from '@hedgerow/core';
import { callAgent } from '../../packages/node-agent/src/api/index.ts';
import type { MigrationReport } from '../../packages/node-agent/src/contract/migrations.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { debianPluginDir } from '../support/cni.ts';
import { createLan } from '../support/namespaces.ts';
import { createPrivateHost, type PrivateHost } from '../support/privateHost.ts';
import type { RunResult } from '../support/run.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../support/testNode.ts';
import { unitCapabilities } from '../support/unitCapabilities.ts';
import { commonBinaries } from './callerSetup.ts';

/** Programs that these machines need. */
export const oldClusterNeeds: readonly string[] = [
  ...commonBinaries,
  'ptp',
  'macvlan',
  'host-local',
  'jq',
];

/** One machine. */
export interface Machine {
  readonly name: string;
  readonly host: PrivateHost;
  readonly node: TestNode;
  /** Runs a script with `hedgerow` on the path, and resolves whatever its exit code. */
  type(script: string): Promise<RunResult>;
  /** Starts a script in the same way. `kill` sends SIGKILL to the program that it ends with `exec`. */
  begin(script: string): { readonly ended: Promise<unknown>; kill(): void };
  /** Adds a container with the file as it is now. Resolves to its address, or to undefined if the ADD failed. */
  add(conf: string, id: string, pod?: string): Promise<string | undefined>;
  /** Why the last ADD that failed did. */
  lastFailure(): string;
  remove(conf: string, id: string): Promise<void>;
  migration(): Promise<MigrationReport | undefined>;
}

/** The machines, and whereabouts' data: a file for each address, named by its last byte. */
export interface OldCluster {
  readonly machines: readonly Machine[];
  readonly store: string;
  /** What `kubectl get ippools` prints at this moment. */
  ipPools(range: string): string;
}

/** A runtime: calls the first plugin of a list. The process is a CNI call from the moment that it reads the file. */
const CALL_PLUGIN_SCRIPT = `
set -e
config=$(jq -c '.plugins[0] + {name, cniVersion}' "$1")
printf %s "$config" >"/run/$CNI_CONTAINERID.json"
exec "$CNI_PATH/$(printf %s "$config" | jq -r .type)" <"/run/$CNI_CONTAINERID.json"`;

/** Like whereabouts, it allocates the lowest free address of a range that all nodes share. The range must begin at .0. */
const fakeWhereaboutsScript = (store: string): string => `#!/bin/sh
range=$(jq -r .ipam.range)
if [ "$CNI_COMMAND" = DEL ]; then
  grep -ls "^$CNI_CONTAINERID " ${store}/* | xargs rm -f
  exit
fi
set -C
for at in $(seq 1 $(((1 << (32 - \${range#*/})) - 2))); do
  { echo "$CNI_CONTAINERID \${CNI_ARGS##*=}" >${store}/$at; } 2>/dev/null || continue
  echo '{"cniVersion":"1.0.0","ips":[{"address":"'\${range%.*}.$at/\${range#*/}'"}]}'
  exit
done
echo '{"cniVersion":"1.0.0","code":11,"msg":"the range is full"}'
exit 1
`;

/** The file of a network with one plugin. */
export function networkText(name: string, plugin: object): string {
  return JSON.stringify({ cniVersion: '1.0.0', name, plugins: [plugin] });
}

/** Makes the machines. No node is a member of anything yet. Needs root. */
export async function createOldCluster(cleanup: Cleanup, count: number): Promise<OldCluster> {
  const [home, lan] = [createHome(cleanup), await createLan(cleanup)];
  const store = join(home, 'whereabouts');
  mkdirSync(store);
  const machines = await Promise.all(
    Array.from({ length: count }, async (_, at) => {
      const name = `m${at + 1}`;
      const lanHost = await lan.addHost(name, `192.0.2.${at + 1}`);
      const runDir = join(home, name, 'run');
      mkdirSync(runDir, { recursive: true });
      const host = await createPrivateHost(cleanup, runDir, { on: lanHost });
      const plugins = [`${debianPluginDir}/*`, `${dirname(hedgerow)}/hedgerow-ipam`];
      await host.must('sh', ['-c', `ln -s ${plugins.join(' ')} /opt/cni/bin/`]);
      writeFileSync(host.outside('/opt/cni/bin/whereabouts'), fakeWhereaboutsScript(store), {
        mode: 0o755,
      });
      const node = await createNode(
        cleanup,
        home,
        name,
        [...host.enter, ...unitCapabilities()],
        `/ip4/${lanHost.address}/tcp/4710`,
      );
      return createMachine(name, host, node);
    }),
  );
  return { machines, store, ipPools: (range) => renderIpPools(store, range) };
}

function createMachine(name: string, host: PrivateHost, node: TestNode): Machine {
  const PATH = `${host.scratch}:${dirname(hedgerow)}:${process.env['PATH']}:/usr/sbin:/sbin`;
  const env = { PATH, HEDGEROW_STATE: node.place.stateDir };
  const call = (verb: string, conf: string, id: string, pod = id): Promise<RunResult> =>
    host.run('sh', ['-c', CALL_PLUGIN_SCRIPT, 'runtime', conf], {
      env: {
        ...{ CNI_COMMAND: verb, CNI_CONTAINERID: id, CNI_NETNS: `/run/netns/${id}` },
        ...{ CNI_IFNAME: 'eth0', CNI_PATH: '/opt/cni/bin' },
        CNI_ARGS: `IgnoreUnknown=1;K8S_POD_NAMESPACE=shop;K8S_POD_NAME=${pod}`,
      },
    });
  const remove: Machine['remove'] = async (conf, id) => {
    const { code, stdout } = await call('DEL', conf, id);
    if (code !== 0) throw new Error(`DEL of ${id} on ${name} failed: ${stdout}`);
    await host.must('ip', ['netns', 'del', id]);
  };
  const shell = (script: string): string[] => ['-e', '-c', `cd ${host.scratch}\n${script}`];
  let failure = '';
  return {
    ...{ name, host, node, remove },
    lastFailure: () => failure,
    type: (script) => host.run('sh', shell(script), { env, timeoutMs: 300_000 }),
    begin(script) {
      const [command = '', ...enter] = host.enter;
      const options = { stdio: 'ignore', env: { ...process.env, ...env } } as const;
      const child = spawn(command, [...enter, 'sh', ...shell(script)], options);
      const ended = new Promise((resolve) => child.once('close', resolve));
      return { ended, kill: () => child.kill('SIGKILL') };
    },
    async add(conf, id, pod) {
      await host.must('ip', ['netns', 'add', id]);
      const { code, stdout } = await call('ADD', conf, id, pod);
      if (code === 0) return JSON.parse(stdout).ips[0].address.replace(/\/.*/, '');
      failure = stdout.replaceAll(/\s+/g, ' ');
      await remove(conf, id);
      return undefined;
    },
    migration: async () => must(await callAgent(node.place.runDir, 'GET /v1/migrations'))[0],
  };
}

function renderIpPools(store: string, range: string): string {
  const allocations = readdirSync(store).flatMap((offset) => {
    try {
      const [id, pod] = readFileSync(join(store, offset), 'utf8').trim().split(' ');
      return id ? [[offset, { id, podref: `shop/${pod}`, ifname: 'eth0' }]] : [];
    } catch {
      // Its pod has just ended.
      return [];
    }
  });
  const pool = {
    ...{ apiVersion: 'whereabouts.cni.cncf.io/v1alpha1', kind: 'IPPool' },
    metadata: { name: range.replace('/', '-'), namespace: 'kube-system' },
    spec: { range, allocations: Object.fromEntries(allocations) },
  };
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [pool] });
}
