// Turns names on in a routed cluster, and looks them up.
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import {
  dockerNamesFileText,
  dockerNamesPath,
  endpointKey,
} from '../../packages/node-agent/src/containers/rundir/dockerNames.ts';
import { replaceFile } from '../../packages/node-agent/src/dns/hostsFiles.ts';
import type { Cleanup } from '../support/cleanup.ts';
import type { Namespace } from '../support/namespaces.ts';
import { shellIn } from '../support/subnets.ts';
import { hedgerow } from '../support/testNode.ts';
import { type Member, type RoutedCluster, restart, startPod } from './routedCluster.ts';

/** Restarts the agent with names on, and starts dnsmasq as on a host without systemd. */
export async function turnNamesOn(
  cleanup: Cleanup,
  { home }: RoutedCluster,
  member: Member,
): Promise<void> {
  const { runDir } = member.node.place;
  // dnsmasq reads the run directory as the user nobody.
  await shellIn(member.host, `chmod o+x ${home} ${runDir}/..`);
  await restart(member, 'vxlan', '--forwarding', 'on', '--dns', 'on');
  const command = [
    'setpriv',
    '--no-new-privs',
    '--bounding-set=-all,+setuid,+setgid',
    hedgerow,
    'dns',
    '--run',
    runDir,
  ];
  const server = spawn('env', [...member.host.enter, ...command], { stdio: 'ignore' });
  cleanup.add('dnsmasq', () => server.kill('SIGKILL'));
}

/** The service `db` of the project `shop`, with a volume. */
export interface Database {
  readonly addresses: readonly string[];
  /** Writes the file in which the Docker driver would list the container. */
  list(state: 'running' | 'stopped' | 'removed' | 'before Docker starts'): void;
}

/** Starts a container that the agent takes for a database of Docker Compose. */
export async function startDatabase(cluster: RoutedCluster, member: Member): Promise<Database> {
  const pod = await startPod(cluster, member);
  const path = dockerNamesPath(member.node.place.runDir);
  const names = ['shop-db-1', 'db', 'db.shop'];
  const textOf = (addresses: readonly string[]): string => {
    const endpoints = addresses.map((address) => endpointKey(pod.name, address));
    const project = { name: 'shop', endpoints, stopped: addresses.length > 0 ? [] : names };
    const settings = { dependsOn: [], links: [], searchesDomain: false, isStateful: true };
    const networks = [{ name: 'hedgerow', names, addresses }];
    const container = { name: 'shop-db-1', project: 'shop', service: 'db', networks, ...settings };
    return dockerNamesFileText({
      names: Object.fromEntries(endpoints.map((key) => [key, names])),
      details: { projects: [project], containers: [container] },
    });
  };
  const texts = {
    running: textOf(pod.addresses),
    stopped: textOf([]),
    removed: dockerNamesFileText({ names: {}, details: { projects: [], containers: [] } }),
  };
  const list: Database['list'] = (state) =>
    state === 'before Docker starts' ? rmSync(path) : replaceFile(path, texts[state]);
  list('running');
  return { addresses: pod.addresses, list };
}

/** Returns the sorted addresses of a container's name, in both families. Nothing needs to listen at `server`. */
export async function resolveIn(
  from: Namespace,
  name: string,
  server = '127.0.0.1',
): Promise<readonly string[]> {
  const output = await shellIn(from, `busybox nslookup ${name}.hedgerow.internal ${server} || :`);
  return Array.from(
    output.matchAll(/^Name:.*\nAddress: (\S+)/gm),
    ([, address = '']) => address,
  ).sort();
}
