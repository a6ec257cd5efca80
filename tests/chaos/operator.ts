// An operator who knows which machines are permanently off, and otherwise only does what `hedgerow status --verbose` prints.

import { setTimeout as sleep } from 'node:timers/promises';
import type { AgentStatus } from '../support/agentProcess.ts';
import { run } from '../support/run.ts';
import { thisBuild } from '../support/testNode.ts';
import { type Cluster, untilNoProblems } from './cluster.ts';
import type { Machine } from './machine.ts';

/** Follows the recovery steps until every node is ready, has no alarm, and reaches all members and guardians. */
export function recover(cluster: Cluster): Promise<void> {
  return untilNoProblems(cluster, 'the recovery steps do not restore service', async () => {
    const statuses = new Map<Machine, AgentStatus>();
    for (const machine of cluster.machines) {
      const status = await machine.agent.status().catch(() => undefined);
      if (status === undefined) return [`${machine.name} does not answer`];
      statuses.set(machine, status);
    }
    await runRecoveryStep(cluster, statuses);
    return [...statuses].flatMap(([{ name }, status]) =>
      problemsOf(cluster, status).map((problem) => `${name} ${problem}`),
    );
  });
}

function problemsOf({ lost }: Cluster, status: AgentStatus): readonly string[] {
  const { state, alarms, guardians, peers, recovery = [] } = status;
  const missingPeers = peers.filter(({ member, connected, gone }) =>
    lost.has(member) ? !gone : !connected,
  );
  return [
    ...(state === 'ready' ? [] : [`is ${state}`]),
    ...(guardians.reachable === guardians.members.length ? [] : ['misses a guardian']),
    ...missingPeers.map(({ name }) => `misses ${name}`),
    ...alarms.map(({ message }) => `has the alarm "${message}"`),
    ...recovery.map(({ action }) => `advises ${action}`),
  ];
}

/** Takes one step that names only lost machines. The steps say to check from other machines first, so all must agree who is off. */
async function runRecoveryStep(
  cluster: Cluster,
  statuses: ReadonlyMap<Machine, AgentStatus>,
): Promise<void> {
  const isLost = (member: string): boolean => cluster.lost.has(member);
  const peers = [...statuses.values()].flatMap((status) => status.peers);
  if (peers.some(({ member, connected }) => connected === isLost(member))) return;
  for (const [machine, { recovery = [] }] of statuses) {
    const step = recovery.find(
      ({ members, commands }) => commands.length > 0 && members.length > 0 && members.every(isLost),
    );
    if (step === undefined) continue;
    for (const command of step.commands) await runAdvisedCommand(cluster, machine, command);
    return;
  }
}

/** A command may fail, as when guardians cannot tell yet whether a member runs. The node then prints it again. */
async function runAdvisedCommand(
  cluster: Cluster,
  { name, node }: Machine,
  command: string,
): Promise<void> {
  const { stdout } = await node.cli('status', '--verbose');
  if (!stdout.includes(`${command}\n`)) return;
  const [, ...args] = command
    .split(' ')
    .map((word) => (word === 'FILE' ? cluster.authorityKey : word));
  const flags = [
    '--yes',
    '--timeout',
    '30s',
    '--state',
    node.place.stateDir,
    '--run',
    node.place.runDir,
  ];
  // With `--wait`, a command can outlast the minute that `cli` allows.
  const { code, stderr } = await run(thisBuild.hedgerow, [...args, ...flags], {
    timeoutMs: 300_000,
  });
  cluster.note(`${name}$ ${command}: ${code === 0 ? 'done' : stderr.trim().split('\n').at(-1)}`);
  if (code !== 0 && stdout.includes('wait a minute before you repeat it')) await sleep(60_000);
}
