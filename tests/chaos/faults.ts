// What goes wrong in a run. Two faults strike at once, on different machines. All are within the fault model of
// docs/explanation/safety.md, so the checks excuse nothing.

import { rmSync } from 'node:fs';
import type { Random } from '@hedgerow/core/testing';
import { mustRun } from '../support/run.ts';
import { fillDisk } from '../support/smallDisk.ts';
import { until } from '../support/until.ts';
import { type Cluster, untilNoProblems } from './cluster.ts';
import type { Machine } from './machine.ts';

/** One occurrence of a fault. */
export interface FaultContext {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly victim: Machine;
  /** For a fault that hits two machines. */
  readonly second: Machine;
  /** Waits for as long as the fault lasts. */
  outage(): Promise<void>;
  /** Registers what to do once the cluster has recovered. */
  afterwards(step: () => Promise<void>): void;
}

/** Resolves when the fault is over. */
export type Fault = (context: FaultContext) => Promise<void>;

/** Cuts one or two machines off, silently or with resets. Both sides filter, because a reboot clears a firewall. */
async function partition({ cluster, random, victim, second, outage }: FaultContext): Promise<void> {
  const all = [...cluster.machines];
  const minority = random.chance(0.5) ? [victim] : [victim, second];
  const verdict = random.chance(0.5) ? 'drop' : 'reject with tcp reset';
  const nft = ({ network }: Machine, input: string): Promise<unknown> =>
    mustRun('ip', ['netns', 'exec', network.name, 'nft', '-f', '-'], { input: `${input}\n` });
  for (const machine of all) {
    const otherSide = all.filter(
      (other) => minority.includes(other) !== minority.includes(machine),
    );
    const addresses = otherSide.map(({ network }) => network.address).join();
    const chain = (hook: string, field: string): string =>
      `chain ${hook} { type filter hook ${hook} priority 0; ip ${field} { ${addresses} } ${verdict}; }\n`;
    await nft(machine, `table ip cut { ${chain('input', 'saddr')} ${chain('output', 'daddr')} }`);
  }
  cluster.note(`cut off (${verdict}): ${minority.map(({ name }) => name).join(', ')}`);
  await outage();
  for (const machine of all) await nft(machine, 'table ip cut {}\ndelete table ip cut');
}

async function kill({ victim, outage }: FaultContext): Promise<void> {
  await victim.agent.kill();
  await outage();
  victim.startAgent();
}

/** The agent is the child of `nsenter`, which passes no signal on, and stops when its child does. */
async function agentPid({ agent }: Machine): Promise<number> {
  return Number((await mustRun('ps', ['-o', 'pid=', '--ppid', `${agent.pid}`])).stdout);
}

async function pause({ victim, outage }: FaultContext): Promise<void> {
  const pid = await agentPid(victim);
  process.kill(pid, 'SIGSTOP');
  await outage();
  for (const each of [pid, victim.agent.pid]) process.kill(each, 'SIGCONT');
}

async function reboot({ random, victim, outage }: FaultContext): Promise<void> {
  await victim.powerOff();
  if (random.chance(0.5)) await outage();
  await victim.powerOn();
}

/** The agent restarts first: SQLite's write-ahead log needs no new space once it has its full length, and a clean stop removes it. */
async function fullDisk({ cluster, victim, outage }: FaultContext): Promise<void> {
  process.kill(await agentPid(victim), 'SIGTERM');
  await victim.agent.ended;
  victim.startAgent();
  await until(`${victim.name} answers`, () => victim.agent.status());
  const ballast = fillDisk(victim.node.place.stateDir);
  await outage();
  const { alarms } = await until(`${victim.name} answers`, () => victim.agent.status());
  cluster.note(`alarms of ${victim.name}: ${alarms.map(({ code }) => code)}`);
  rmSync(ballast);
}

/** The operator forgets the machine, and a new one joins. */
async function loseOne({ cluster, victim }: FaultContext): Promise<void> {
  await victim.powerOff();
  cluster.machines.delete(victim);
  cluster.lost.add(victim.id);
}

/** The others lose their quorum, so the operator must force-forget. */
async function loseTwo(context: FaultContext): Promise<void> {
  await Promise.all([loseOne(context), loseOne({ ...context, victim: context.second })]);
}

async function rotateKey({ cluster, victim, afterwards }: FaultContext): Promise<void> {
  await victim.node.json('key', 'rotate');
  afterwards(() =>
    untilNoProblems(cluster, 'the key rotation does not end', async () => {
      const { code, stderr } = await victim.node.cli('key', 'rotate', '--end');
      return code === 0 ? [] : [stderr];
    }),
  );
}

/** The faults of the short run. */
export const commonFaults: readonly Fault[] = [
  partition,
  kill,
  pause,
  reboot,
  fullDisk,
  loseOne,
  rotateKey,
];

export const allFaults: readonly Fault[] = [...commonFaults, loseTwo];
