// containerd on a private host, with the configuration of docs/reference/cni-networks.md and its own directories; and `ctr`,
// which comes with it, as a caller.

import { spawn } from 'node:child_process';
import type { Cleanup } from '../support/cleanup.ts';
import { until } from '../support/until.ts';
import type { CallerSetup } from './callerSetup.ts';
import type { Caller } from './contract.ts';
import { pageFile } from './page.ts';

/** What containers consist of, in containerd's store; the one that keeps a pod's namespaces is the same. */
export const image = 'localhost/busybox:test';

const CONFIG = '/etc/containerd/config.toml';

/** runc would want cgroups of its own, which not every machine that runs tests has to give. */
const RUNTIME_TEXT = '#!/bin/sh\nexec crun --cgroup-manager=disabled "$@"\n';

const cri = 'plugins."io.containerd.grpc.v1.cri"';

/** Lets containerd run where there are no cgroups, no registry and no file system of its own. */
function sandboxConfig(runtime: string): string {
  return `
[${cri}]
sandbox_image = "${image}"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
[${cri}.containerd]
snapshotter = "native"
${runtimeHandlerConfig('runc', runtime)}`;
}

/** `networks`: the directory with the network of pods that ask for this handler. Default: that of all others. */
function runtimeHandlerConfig(name: string, runtime: string, networks = ''): string {
  return `
[${cri}.containerd.runtimes.${name}]
runtime_type = "io.containerd.runc.v2"
cni_conf_dir = "${networks}"
[${cri}.containerd.runtimes.${name}.options]
BinaryName = "${runtime}"
`;
}

/** Starts containerd with this network, and directories of others by handler; resolves once it answers. */
export async function startContainerd(
  { host }: CallerSetup,
  cleanup: Cleanup,
  network: string,
  handlers: Readonly<Record<string, string>> = {},
): Promise<{ readonly runtime: string }> {
  const runtime = `${host.scratch}/crun`;
  await host.write(runtime, RUNTIME_TEXT, '755');
  const handlerConfigs = Object.entries(handlers).map(([name, networks]) =>
    runtimeHandlerConfig(name, runtime, networks),
  );
  await host.write(CONFIG, [pageFile(CONFIG), sandboxConfig(runtime), ...handlerConfigs].join(''));
  await host.write(network, pageFile(network));
  const log = `${host.scratch}/containerd.log`;
  const script = 'exec containerd >"$0" 2>&1';
  const [command = '', ...enter] = host.enter;
  const child = spawn(command, [...enter, 'sh', '-c', script, log], { stdio: 'ignore' });
  const closed = new Promise((resolve) => child.once('close', resolve));
  cleanup.add('containerd', async () => {
    child.kill('SIGKILL');
    await closed;
  });
  await until('containerd answers', async () => {
    const { code, stderr } = await host.run('ctr', ['version']);
    if (code !== 0) throw new Error(`${stderr}${(await host.run('tail', [log])).stdout}`);
    return true;
  });
  return { runtime };
}

/** `ctr run --cni` in the foreground: it calls DEL, with an empty CNI_NETNS, when the container has ended. */
export async function createCtr(
  setting: CallerSetup,
  cleanup: Cleanup,
  network: string,
): Promise<Caller> {
  const { host, rootfs } = setting;
  const { runtime } = await startContainerd(setting, cleanup, network);
  const runs = new Map<string, Promise<{ readonly stderr: string }>>();
  const exec = createExec(setting, 'default');
  return {
    async start(name) {
      const runFlags = ['--rm', '--cni', '--null-io', '--runc-binary', runtime, '--rootfs', rootfs];
      const run = ['run', ...runFlags, name, '/bin/sleep', '100000'];
      const result = host.run('ctr', run, { timeoutMs: foregroundTimeoutMs });
      runs.set(name, result);
      let errorOutput: string | undefined;
      const onExit = ({ stderr }: { readonly stderr: string }): void => {
        errorOutput = stderr;
      };
      // It is ended with the host.
      result.then(onExit, () => undefined);
      // Before its network is there it is CREATED, and takes commands already.
      const isRunning = new RegExp(`^${name} .*RUNNING`, 'm');
      const list = () => host.must('ctr', ['task', 'ls']);
      await until(
        `${name} runs`,
        async () => errorOutput !== undefined || isRunning.test((await list()).stdout),
      );
      if (errorOutput !== undefined) throw new Error(`ctr run ${name}: ${errorOutput}`);
    },
    exec,
    async remove(name) {
      await host.must('ctr', ['task', 'kill', '--signal', 'SIGKILL', name]);
      const errorOutput = (await runs.get(name))?.stderr.trim();
      if (errorOutput !== '') throw new Error(`ctr run ${name}: ${errorOutput}`);
    },
  };
}

/** It stays in the foreground as long as its container lives. */
const foregroundTimeoutMs = 600_000;

let execCount = 0;

/** Runs busybox commands in tasks of one of containerd's namespaces. */
export function createExec({ host }: CallerSetup, namespace: string): Caller['exec'] {
  return (task, command) => {
    execCount += 1;
    const execArgs = ['--exec-id', `exec-${execCount}`, task, '/bin/busybox', ...command];
    return host.run('ctr', ['--namespace', namespace, 'task', 'exec', ...execArgs]);
  };
}
