// One seeded run of the name log: a minute of random calls and faults, then the checks that the cluster has recovered.
import type { NameCommand } from '@hedgerow/core/internal/nameLog';
import { Checker, Violation } from './checker.ts';
import { type FaultContext, faults } from './faults.ts';
import { noAddress, type Operation } from './linearizable.ts';
import type { Machine } from './machine.ts';
import { checkSleep } from './sleep.ts';
import { checkLostVolume } from './tolerance.ts';
import { Updates, updatedPools } from './updates.ts';
import { poolsOf, World } from './world.ts';

/** What a run did. */
export interface Run {
  readonly violation: string | undefined;
  /** One line per fault. */
  readonly trace: readonly string[];
  /** The number of answered calls and updates, of reported losses, and of the faults of each kind. */
  readonly counts: ReadonlyMap<string, number>;
}

const faultsEndMs = 60_000;
/** There are more names than the pool has addresses, so it fills up and reuses them. */
const names = Array.from({ length: 20 }, (_, at) => `device${at}`);

export function simulateNameLog(seed: number): Run {
  const sizes = { names: seed % 2 ? 8 : 100, tailRows: seed % 3 ? 24 : 2000, chunkRows: 8 };
  const pools = poolsOf({}, ...updatedPools);
  const world = new World(seed, [3, 1, 3, 2, 3, 5, 4][seed % 7] ?? 3, pools, sizes);
  const checker = new Checker();
  const trace: string[] = [];
  const counts = new Map<string, number>();
  const updates = new Updates({ world, checker }, faultsEndMs);
  world.observe = (machine, output) => {
    checker.observe(machine, output);
    updates.observe(machine, output);
  };
  let violation: string | undefined;
  try {
    runWithFaults({ world, checker }, (kind, victim) => {
      trace.push(`${world.nowMs} ms: ${kind} ${victim.member}`);
      counts.set(kind, (counts.get(kind) ?? 0) + 1);
    });
    settle({ world, checker }, counts);
    checker.checkHistories();
    updates.checkHistory();
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    violation = `seed ${seed}, at ${world.nowMs} ms: ${error.message}`;
  }
  counts
    .set('answered calls', checker.answered)
    .set('answered updates', updates.completed.filter(({ method }) => method === 'update').length)
    .set(
      'answered conditional releases',
      updates.completed.filter((call) => call.method === 'release' && call.ifRevision).length,
    )
    .set('reported losses', Number(checker.hasReportedLoss));
  return { violation, trace, counts };
}

function runWithFaults(
  context: FaultContext,
  onFault: (kind: string, victim: Machine) => void,
): void {
  const { world } = context;
  const { random } = world;
  const rate = (): number => (random.chance(0.6) ? random.scaled(0.01, 0.2) : 0);
  world.rates = { lose: rate(), duplicate: rate(), delay: rate(), slowDisk: rate() };
  const chosen = Object.entries(faults).filter(
    ([kind]) => kind === 'join' || random.chance(kind === 'forceForget' ? 0.25 : 0.6),
  );
  const faultShare = random.scaled(0.02, 0.1);
  while (world.nowMs < faultsEndMs) {
    world.run(random.wait(80));
    const type = world.pick(['allocate', 'release', 'read'] as const);
    call(context, world.pick(world.machines), type, world.pick(names));
    if (random.chance(0.015)) world.cuts.clear();
    if (!random.chance(faultShare)) continue;
    world.run(random.below(30));
    const [kind, fault] = world.pick(chosen);
    const victim = (random.chance(0.5) && world.leader()) || world.pick(world.machines);
    if (fault(context, victim)) onFault(kind, victim);
  }
}

function call(
  { world, checker }: FaultContext,
  machine: Machine,
  type: Operation['type'],
  name: string,
): void {
  const { random } = world;
  const address = random.chance(0.2) ? `10.0.0.${2 + random.below(12)}` : undefined;
  const commands: Record<Operation['type'], NameCommand> = {
    allocate: { type: 'allocate', requests: [{ name, pools: ['vpn'], address }] },
    release: { type: 'release', name, pools: ['vpn'] },
    read: { type: 'read' },
  };
  const recordResult = checker.begin(name, type);
  machine.call(commands[type], random.scaled(random.chance(0.2) ? 5 : 1000, 10_000), (result) => {
    if (result === 'unconfirmed') {
      recordResult(result);
      return world.after(1, () => followUp({ world, checker }, type, name));
    }
    if (result === 'unsent') return recordResult(undefined);
    if (type === 'read')
      return recordResult(machine.log?.table.byName('vpn', name)?.address ?? noAddress);
    if (result.ok) return recordResult(result.value[0]?.address ?? noAddress);
    recordResult(
      result.error.code === 'has-other' ? /has (\S+)/.exec(result.error.message)?.[1] : noAddress,
    );
  });
}

/** After an unconfirmed call, its caller often repeats it on any replica, or changes the name in another way. */
function followUp(context: FaultContext, type: Operation['type'], name: string): void {
  const { world } = context;
  if (type === 'read' || world.random.chance(0.4)) return;
  call(context, world.pick(world.machines), world.pick([type, 'allocate', 'release']), name);
}

/** Once the faults end, leaves finish, every member serves, and a dead leader is replaced within 10 s. */
function settle(context: FaultContext, counts: Map<string, number>): void {
  const { world, checker } = context;
  world.cuts.clear();
  world.rates = { lose: 0, duplicate: 0, delay: 0, slowDisk: 0 };
  world.run(18_000);
  for (const machine of world.machines) {
    const isServing = world.ask(machine, { type: 'read' })?.ok;
    if (!isServing || machine.isLeaving || !machine.status()?.hasJoined)
      throw new Violation(`${machine.member} is stuck: ${JSON.stringify(machine.status())}`);
  }
  checkLostVolume(world);
  const sleepFault = checkSleep(world);
  if (sleepFault) counts.set(sleepFault, 1);
  const leader = world.leader();
  if (leader && world.machines.length >= 3) world.destroy(leader);
  const survivor = world.pick(world.machines);
  if (!world.ask(survivor, { type: checker.hasReportedLoss ? 'resume' : 'read' })?.ok)
    throw new Violation('no leader took over within 10 s');
  for (const name of names) call(context, survivor, 'read', name);
  world.run(500);
}
