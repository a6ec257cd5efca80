// What netavark 1.14 writes and runs to connect a container by a driver of others (its plugin-API.md, and traced with Podman 5.4).

import type { Cleanup } from '../support/cleanup.ts';
import { hedgerow } from '../support/testNode.ts';
import type { CallerSetup } from './callerSetup.ts';
import type { Caller } from './contract.ts';

/** Where netavark looks for drivers, one of which is ours. */
const driverDir = '/usr/local/lib/netavark';

type Json = Readonly<Record<string, unknown>>;

/** A caller of the driver, whose single calls a test may make too. */
export interface Netavark extends Caller {
  /** The driver's words, what it reads and its environment. */
  call(
    args: readonly string[],
    request: unknown,
    env?: Readonly<Record<string, string>>,
  ): Promise<{ readonly code: number; readonly answer: Json | undefined }>;
}

/** As `podman network create --driver hedgerow` fills it in. */
export const networkDefinition: Json = {
  ...{ name: 'pods', id: 'b'.repeat(64), driver: 'hedgerow', created: '2026-12-21T00:00:00Z' },
  ...{ ipv6_enabled: false, internal: false, dns_enabled: true, ipam_options: {}, labels: {} },
  options: { pools: 'default+default6' },
};

/** Returns netavark's request for a container: its name, its user's options and its ports. */
export function setupRequest(
  name: string,
  options: Json = { interface_name: 'eth0' },
  ports: readonly Json[] | null = null,
): Json {
  return {
    container_id: Buffer.from(name).toString('hex').padEnd(64, '0'),
    container_name: name,
    port_mappings: ports,
    network: {
      ...networkDefinition,
      dns_enabled: false,
      ipam_options: { driver: 'none' },
      subnets: null,
    },
    network_options: options,
  };
}

/** Installs the driver. Containers are network namespaces. */
export async function createNetavark({ host }: CallerSetup, cleanup: Cleanup): Promise<Netavark> {
  await host.must('mkdir', ['-p', driverDir]);
  cleanup.add('driver', () => host.run('rm', ['-r', driverDir]));
  const directoryFlags = ['--bin-dir', '/opt/cni/bin', '--netavark-dir', driverDir];
  await host.must(hedgerow, ['install', ...directoryFlags]);
  const call: Netavark['call'] = async (args, request, env = {}) => {
    const input = JSON.stringify(request);
    const { code, stdout } = await host.run(`${driverDir}/hedgerow`, args, { input, env });
    return { code, answer: stdout === '' ? undefined : JSON.parse(stdout) };
  };
  const must = async (verb: string, name: string): Promise<void> => {
    const { code, answer } = await call([verb, `/run/netns/${name}`], setupRequest(name));
    if (code !== 0) throw new Error(`${verb} ${name}: ${JSON.stringify(answer)}`);
  };
  return {
    call,
    async start(name) {
      await host.must('ip', ['netns', 'add', name]);
      await must('setup', name);
    },
    exec: (name, command) => host.run('ip', ['netns', 'exec', name, 'busybox', ...command]),
    async remove(name) {
      await must('teardown', name);
      await host.must('ip', ['netns', 'del', name]);
    },
  };
}
