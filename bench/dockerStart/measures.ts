// What the benchmark does on one side. Each figure is in milliseconds.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { textOrEmpty } from '../../packages/node-agent/src/support/files.ts';
import type { BareHost } from '../../tests/packages/bareHost.ts';
import type { Side } from './sides.ts';

const sleepContainerArgs = '--stop-signal KILL busybox sleep 86400';
/** The CPU count includes this time after the last command, for work that Hedgerow defers. */
const deferredWorkMs = 1200;

/** Returns when a command began and ended, without the time to enter the host. */
async function timeCommand(
  host: BareHost,
  command: string,
): Promise<{ beganMs: number; ms: number }> {
  const printed = await host.sh(`began=$EPOCHREALTIME; ${command} >&2; echo $began $EPOCHREALTIME`);
  const [began = 0, ended = 0] = printed.split(' ').map(Number);
  return { beganMs: began * 1000, ms: (ended - began) * 1000 };
}

/** Starts containers until `count` run. */
export async function startContainersUpTo({ host, bridge }: Side, count: number): Promise<void> {
  for (let running = Number(await host.sh('docker ps -q | wc -l')); running < count; running++)
    await host.sh(`docker run -d --network ${bridge} ${sleepContainerArgs}`);
}

/** Leaves the stopped container that `timeStart` starts. */
export async function prepareStart({ host, bridge }: Side): Promise<void> {
  await host.sh(
    `docker run -d --name again --network ${bridge} ${sleepContainerArgs}; sleep 2; docker stop again`,
  );
}

/** Times the start of a container that has run before. */
export async function timeStart({ host }: Side): Promise<number> {
  const { ms } = await timeCommand(host, 'docker start again');
  await host.sh('docker stop again');
  return ms;
}

/** Returns the CPU time of the whole host for one container's life. */
export async function lifecycleCpuMs({ host, bridge }: Side): Promise<number> {
  const usedMs = async (): Promise<number> =>
    Number(/usage_usec (\d+)/.exec(await host.sh('cat /sys/fs/cgroup/cpu.stat'))?.[1]) / 1000;
  const beforeMs = await usedMs();
  await host.sh(`id=$(docker run -d --network ${bridge} ${sleepContainerArgs})
    for verb in stop start stop rm; do docker $verb $id; done`);
  await sleep(deferredWorkMs);
  return (await usedMs()) - beforeMs;
}

/** Times `compose up` of a project with 15 services, all on the side's bridge. Each `run` has its own project. */
export async function timeCompose({ host, bridge }: Side, run: number): Promise<number> {
  const service = { image: 'busybox', command: 'sleep 86400', stop_signal: 'SIGKILL' };
  const file = {
    name: `project${run}`,
    services: Object.fromEntries(Array.from({ length: 15 }, (_, at) => [`s${run}-${at}`, service])),
    networks: { default: { name: bridge, external: true } },
  };
  await host.sh(`echo '${JSON.stringify(file)}' >compose.yaml`);
  const { ms } = await timeCommand(host, 'docker compose up -d');
  await host.sh('docker compose down');
  return ms;
}

/** Starts a container on the shared network of both hosts, so that `timeName` finds it set up. */
export async function prepareNames({ host, other, shared }: Side): Promise<void> {
  for (const each of [host, other])
    await each.sh(`docker run -d --network ${shared} ${sleepContainerArgs}`);
}

/** Times a new container from the call of `docker start` until the container of the other host resolves its name. */
export async function timeName(
  { host, other, shared, suffix }: Side,
  run: number,
): Promise<number> {
  const name = `db${run}`;
  await host.sh(`docker create --name ${name} --network ${shared} ${sleepContainerArgs}`);
  const client = other.processes().find((pid) => textOrEmpty(`/proc/${pid}/comm`) === 'sleep\n');
  const lookup = [process.execPath, `${import.meta.dirname}/lookup.mjs`, name + suffix];
  const { stdout } = spawn('nsenter', [`--net=/proc/${client}/ns/net`, ...lookup], {
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: 30_000,
  });
  const lines = createInterface(stdout)[Symbol.asyncIterator]();
  await lines.next();
  const { beganMs } = await timeCommand(host, `docker start ${name}`);
  const answerLine = await lines.next();
  if (answerLine.done) throw new Error(`${name}${suffix} did not resolve`);
  await host.sh(`docker rm -f ${name}`);
  return Number(answerLine.value) - beganMs;
}
