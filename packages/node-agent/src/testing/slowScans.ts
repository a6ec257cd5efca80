/**
 * Simulates delays between the reducer and the run directory. They arise because an agent inspects its host before it
 * opens a block, and before it reports one as withdrawn.
 */
import { type FaultEvent, type Machine, Random, type Script } from '@hedgerow/core/testing';
import { ClaimsRunDir } from './claimsRunDir.ts';

/** The milliseconds that a stopping agent gets to send its last heartbeat. */
const shutdownGraceMs = 5;

const nodeArg = { name: 'node', says: 'picks the node', least: 0, most: 11 };

/** Makes one node slow to open blocks and to report them as withdrawn, until the faults end. */
export const slowHostScans: FaultEvent = {
  name: 'slowLooks',
  args: [nodeArg, { name: 'mostMs', says: 'the longest look', least: 50, most: 5_000 }],
  hourly: () => 0,
  draw: () => [],
  play(cluster, [pick = 0, maxScanMs = 0]) {
    const machine = cluster.nodes[pick % cluster.nodes.length] as Machine;
    const { run } = machine;
    if (!(run instanceof ClaimsRunDir)) return undefined;
    const random = new Random(cluster.seed, 640_000 + pick);
    run.afterHostScan = (callback) => {
      if (cluster.healedAtMs !== undefined) return callback();
      scheduleInAgent(machine, random.next() * maxScanMs, callback);
    };
    return `each look of ${machine.name} at its host takes up to ${maxScanMs} ms`;
  },
};

/**
 * This fault stops a node's agent and containers, and wipes its run directory. It then restarts the agent, and
 * simulates `run-dir accept-loss` during that start.
 */
export const acceptLossAtStart: FaultEvent = {
  name: 'acceptLossAtStart',
  args: [nodeArg, { name: 'afterMs', says: 'the time since the start', least: 1, most: 5_000 }],
  hourly: () => 0,
  draw: () => [],
  play(cluster, [pick = 0, afterMs = 0]) {
    const machine = cluster.nodes[pick % cluster.nodes.length] as Machine;
    const { run, containers } = machine;
    if (!(run instanceof ClaimsRunDir) || !machine.isUp) return undefined;
    // Stop the agent cleanly, so that the next start opens its blocks without waiting for a heartbeat.
    machine.take({ type: 'stopping' });
    scheduleInAgent(machine, shutdownGraceMs, () => {
      machine.crash('stop', false);
      while (containers.running.length > 0) containers.del(0);
      cluster.tried.add('wipeRun');
      run.wipe();
      containers.isWiped = true;
      machine.start();
      scheduleInAgent(machine, afterMs, () => {
        if (containers.running.length === 0 && !machine.disk.isFull) run.acceptLoss();
      });
    });
    return `${machine.name} restarts without containers and run directory; the loss is accepted after ${afterMs} ms`;
  },
};

/** Runs `callback` in the agent, later. A suspended agent runs it when it resumes, and one that has ended never does. */
function scheduleInAgent(machine: Machine, afterMs: number, callback: () => void): void {
  const { cluster, life } = machine;
  cluster.after(afterMs, () => {
    if (life !== machine.life || !machine.isUp) return;
    const isSuspended = machine.slowMs === 0 && machine.pausedUntilMs > cluster.nowMs;
    if (isSuspended) return scheduleInAgent(machine, 1_000, callback);
    callback();
    machine.pollSoon(1);
  });
}

/** Draws the actions that delay the run directory in a seed of the main mix. They use a separate random stream. */
export function slowScanActions(
  seed: number,
  nodes: number,
  lastsMs: number,
): NonNullable<Script['events']['actions']> {
  const random = new Random(seed, 116);
  if (!random.chance(0.2)) return [];
  return Array.from({ length: nodes }, (_, pick) => {
    const maxScanMs = Math.round(random.scaled(50, 5_000));
    const slowAction = { atMs: 0, name: slowHostScans.name, args: [pick, maxScanMs] };
    const args = [pick, 1 + random.below(Math.max(1_000, maxScanMs))];
    const lossAction = { atMs: random.below(lastsMs), name: acceptLossAtStart.name, args };
    return random.chance(0.3) ? [slowAction, lossAction] : [slowAction];
  }).flat();
}
