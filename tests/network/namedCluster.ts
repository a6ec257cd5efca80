// Turns names on in a routed cluster, and looks them up.
import { spawn } from 'node:child_process';
import type { Cleanup } from '../support/cleanup.ts';
import type { Namespace } from '../support/namespaces.ts';
import { shellIn } from '../support/subnets.ts';
import { hedgerow } from '../support/testNode.ts';
import { type Member, type RoutedCluster, restart } from './routedCluster.ts';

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
