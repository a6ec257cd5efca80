// Situations for the handover of a VM's address, with the files and the code of the plugin. Each says what is wrong, or nothing.
import type { Checker, Cluster, SimNode } from '@hedgerow/core/testing';
import { equivocate } from '../../../packages/core/src/testing/events/byzantine.ts';
import { syncStickyNames } from '../../../packages/core/src/testing/machine/names.ts';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
import { cutLink, forget, minute, nodeAt, type Simulator, wait } from './helpers.ts';
import { startContainer } from './stickyNames.ts';

const vm = 'virt-launcher-db';
const lan = {
  name: 'default',
  prefix: '10.32.0.0/29',
  blockLength: 32,
  subnet: 'pool',
  stickyMs: 20_000,
} as const;
const lan6 = { ...lan, name: 'six', prefix: 'fd00::/125', blockLength: 128 };
/** Names expire, reserve is reclaimed and hold-downs end within `allTimeoutsMs`. */
const tuning = {
  heartbeatMs: 5_000,
  reclaimMs: 30_000,
  forgetRestMs: minute,
  reserveBlocks: 0,
  lowFree: 1,
  highFree: 1,
};
const allTimeoutsMs = 90_000;

interface Fixture {
  readonly all: Simulator;
  readonly cluster: Cluster;
  readonly holder: SimNode;
  readonly target: SimNode;
  readonly other: SimNode;
  /** Of the VM, as `start` returns them. */
  readonly addresses: string;
  /** Its IPv4 address. */
  readonly prefix: string;
  /** Called after each step of each node. */
  onStep?: (() => void) | undefined;
}

/** The VM runs on `holder`. */
function setUp(sim: Simulator, overrides: object = {}, name = vm): Fixture {
  let fixture: Fixture | undefined;
  const watcher: Checker = { invariant: 'own', says: '', stepped: () => void fixture?.onStep?.() };
  const checkers = () => [...sim.allCheckers(), watcher];
  const options = {
    checkers,
    tolerated: ['L1'],
    tuning,
    pools: [lan],
    featureLevels: [3],
    runDir: claimsRunDir,
  };
  const cluster = new sim.Cluster(7, 5, { ...options, ...overrides });
  wait(cluster, minute);
  const [target, holder, other] = [nodeAt(cluster, 1), nodeAt(cluster, 2), nodeAt(cluster, 3)];
  const addresses = startContainer(holder, name);
  const prefix = cluster.space.prefixOf(Number.parseInt(addresses, 10) >> 8);
  fixture = { all: sim, cluster, holder, target, other, addresses, prefix };
  return fixture;
}

function endPod({ containers }: SimNode): void {
  const index = containers.running.findIndex(({ name }) => name === vm);
  if (index >= 0) containers.del(index);
}

function runsVm({ containers }: SimNode): boolean {
  return containers.running.some(({ name }) => name === vm);
}

function holdingOn({ state }: SimNode, prefix: string) {
  return state?.register.value.estate.holdings.find((each) => each.prefix === prefix);
}

function phaseOn({ state }: SimNode, prefix: string): string | undefined {
  return state?.blocks.get(`${lan.name} ${prefix}`)?.phase;
}

function isolate(node: SimNode): void {
  for (const other of node.cluster.nodes) if (other !== node) cutLink(node.cluster, node, other);
}

/** Drops the VM's name, lets every timeout pass, and asks for all addresses on all nodes. True if a container got the VM's. */
function canStealAddress(
  { cluster, prefix, addresses }: Fixture,
  afterMs = allTimeoutsMs,
): boolean {
  nodeAt(cluster, 0).take({ type: 'dropName', pool: lan.name, prefix });
  wait(cluster, afterMs);
  for (const node of cluster.nodes) {
    node.take({ type: 'wanted', pool: lan.name, requested: prefix });
    for (let count = 0; count < 5; count++) node.containers.add();
  }
  wait(cluster, 7_000);
  let isTaken = false;
  for (const { containers } of cluster.nodes) {
    for (const each of containers.running.filter(({ name }) => name === undefined)) {
      isTaken ||= each.addresses.join() === addresses;
      containers.del(containers.running.indexOf(each));
    }
  }
  return isTaken;
}

/** The handover is over: this node has the address in an open block, and no promise is left. */
function whyNotSettled({ cluster, prefix }: Fixture, owner: SimNode): string | undefined {
  wait(cluster, 30_000);
  if (cluster.violation !== undefined) return cluster.violation.message;
  const holding = holdingOn(owner, prefix);
  if (holding?.use !== 'committed' || holding.promisedTo)
    return `${owner.name} does not have ${prefix} to itself`;
  const stuck = cluster.nodes.find((node) => node !== owner && phaseOn(node, prefix) !== undefined);
  return stuck && `${prefix} is still ${phaseOn(stuck, prefix)} on ${stuck.name}`;
}

/** Both pods run. */
function startHandover(
  sim: Simulator,
  overrides: object = {},
): Fixture & { readonly problem: string | undefined } {
  const fixture = setUp(sim, overrides);
  const allocated = startContainer(fixture.target, vm);
  const problem =
    allocated === fixture.addresses && allocated !== ''
      ? undefined
      : `the second pod has [${allocated}], not [${fixture.addresses}]`;
  return Object.assign(fixture, { problem });
}

function vmMovesAround(sim: Simulator): string | undefined {
  const fixture = setUp(sim, { pools: [lan, lan6] });
  const { cluster, holder, target, other, addresses } = fixture;
  let from = holder;
  for (const to of [target, other, target, holder]) {
    const allocated = startContainer(to, vm, 4_000);
    if (allocated !== addresses || allocated === '')
      return `the second pod on ${to.name} has [${allocated}], not [${addresses}]`;
    endPod(from);
    wait(cluster, 3_000);
    if (phaseOn(to, fixture.prefix) !== 'open') return `the block is not open on ${to.name}`;
    from = to;
  }
  return whyNotSettled(fixture, holder);
}

function vmStays(sim: Simulator): string | undefined {
  const fixture = startHandover(sim);
  endPod(fixture.target);
  const problem = fixture.problem ?? whyNotSettled(fixture, fixture.holder);
  if (problem !== undefined) return problem;
  if (phaseOn(fixture.holder, fixture.prefix) !== 'open') return 'the block did not open again';
  return startContainer(fixture.other, vm) === fixture.addresses
    ? undefined
    : 'the VM cannot migrate again';
}

/** Onward, back, and on a node that has a pod already. */
function noThirdPod(sim: Simulator): string | undefined {
  const fixture = startHandover(sim);
  const { cluster, holder, target, other } = fixture;
  for (const node of [other, other, holder, target])
    if (startContainer(node, vm) !== '') return `a third pod started on ${node.name}`;
  isolate(target);
  endPod(holder);
  if (startContainer(holder, vm) !== '') return 'the VM went back before the handover had ended';
  cluster.links.mendAll();
  return fixture.problem ?? whyNotSettled(fixture, target);
}

/** These two names have one 32-bit hash. */
const [collidingName, otherCollidingName] = ['virt-launcher-4akfgm', 'virt-launcher-cni914'];

function namesakeRefused(sim: Simulator): string | undefined {
  const fixture = setUp(sim, {}, collidingName);
  if (startContainer(fixture.target, otherCollidingName) !== '')
    return 'another VM with the same hash got an address';
  return whyNotSettled(fixture, fixture.holder);
}

/** The heir keeps the promise, also without a hold-down, and while the target cannot claim it. */
function heirKeepsEarmark(now: boolean): (sim: Simulator) => string | undefined {
  return (sim) => {
    const fixture = startHandover(sim);
    const { cluster, holder, target } = fixture;
    sim.bury(holder, 'die');
    wait(cluster, 20_000);
    forget(cluster, holder, now);
    const isSealed = () => nodeAt(cluster, 0).replica?.registers.isGone(holder.member) === true;
    fixture.onStep = () => {
      if (isSealed() && target.isUp) cluster.after(0, () => target.crash('crash', false));
    };
    wait(cluster, 20_000);
    fixture.onStep = undefined;
    if (!isSealed())
      return (
        cluster.violation?.message ??
        'the situation does not come about: the holder is not forgotten'
      );
    if (canStealAddress(fixture)) return 'the heir gave the address to another container';
    target.start();
    return fixture.problem ?? whyNotSettled(fixture, target);
  };
}

function targetInherits(sim: Simulator): string | undefined {
  const fixture = startHandover(sim);
  const { cluster, holder, target } = fixture;
  sim.bury(holder, 'die');
  wait(cluster, 20_000);
  sim.tellForget(target, holder.member, false);
  cluster.tried.add('forget');
  if (canStealAddress(fixture)) return 'the target gave the address to another container';
  return fixture.problem ?? whyNotSettled(fixture, target);
}

/** Seed 2400044: the holder dies and is not forgotten. The target's table must still show the borrowed address as in use. */
function holderStaysDead(sim: Simulator): string | undefined {
  const { cluster, holder, target, prefix, problem } = startHandover(sim);
  sim.bury(holder, 'die');
  wait(cluster, allTimeoutsMs);
  const checkNames = () =>
    sim
      .allCheckers()
      .find(({ invariant }) => invariant === 'L9')
      ?.settled?.(cluster);
  const falseAlarm = problem ?? cluster.violation?.message ?? checkNames();
  if (falseAlarm !== undefined) return falseAlarm;
  if (phaseOn(target, prefix) !== 'borrowed')
    return 'the situation does not come about: the block is not borrowed';
  for (const { state } of cluster.nodes)
    if (state?.names) Object.assign(state.names, { bindings: new Map() });
  return checkNames() === undefined ? 'L9 accepts a table without the address' : undefined;
}

/** A census knows no promises, so S19 does not hold. Without a hold-down the target gets the block; with one, it stays out of use. */
function holderForceForgotten(now: boolean): (sim: Simulator) => string | undefined {
  return (sim) => {
    const fixture = startHandover(sim, { tolerated: ['L1', 'S19'] });
    const { cluster, holder, target, other } = fixture;
    const lost = [holder, other, nodeAt(cluster, 4)];
    for (const node of lost) sim.bury(node, 'dieBeyond');
    wait(cluster, 30_000);
    for (const fault of ['dieBeyond', 'forgetUnsafe'] as const) cluster.tried.add(fault);
    sim.tellGiveUp(
      nodeAt(cluster, 0),
      lost.map(({ member }) => member),
      now,
    );
    wait(cluster, minute);
    if (nodeAt(cluster, 0).replica?.registers.isGone(holder.member) !== true)
      return 'the situation does not come about: the holder is not forgotten';
    if (canStealAddress(fixture)) return 'the heir gave the address to another container';
    return fixture.problem ?? (now ? whyNotSettled(fixture, target) : cluster.violation?.message);
  };
}

/** The target is forgotten while its pod runs: before the first pod ends, or with the grant on its way. */
function targetForgotten(isGranted: boolean): (sim: Simulator) => string | undefined {
  return (sim) => {
    const fixture = startHandover(sim, { tuning: { ...tuning, forgetRestMs: 3 * minute } });
    const { cluster, holder, target } = fixture;
    isolate(target);
    if (isGranted) endPod(holder);
    wait(cluster, 20_000);
    cluster.wronglyForgotten.add(target.member);
    forget(cluster, target, false);
    wait(cluster, 20_000);
    endPod(holder);
    if (canStealAddress(fixture, 40_000))
      return 'the address of a forgotten target had no hold-down';
    sim.bury(target, 'die');
    if (!canStealAddress(fixture, 4 * minute)) return 'the address never came back into use';
    return fixture.problem ?? cluster.violation?.message;
  };
}

/** A double grant uses up the counter under which the holder then grants the first of the VM's two addresses. */
function holderGrantedTwice(sim: Simulator): string | undefined {
  const pools = [
    { ...lan, prefix: '10.32.0.0/26' },
    { ...lan6, prefix: 'fd00::/122' },
  ];
  const fixture = startHandover(sim, { pools, tuning: { ...tuning, reserveBlocks: 2 } });
  const { cluster, holder, target, other } = fixture;
  const accepted = (): number => target.disk.register.estate.in[holder.member] ?? 0;
  const before = accepted();
  const nodes = [holder, target, other].map((node) => cluster.nodes.indexOf(node));
  cluster.tried.add('equivocate');
  equivocate.play(cluster, nodes);
  wait(cluster, 2_000);
  if (accepted() === before) return 'the situation does not come about: no counter is used up';
  endPod(holder);
  const problem = fixture.problem ?? whyNotSettled(fixture, target);
  if (problem !== undefined) return problem;
  return holder.disk.register.estate.outbox.length > 0 ? 'a grant stays in the outbox' : undefined;
}

/** The target dies. The VM goes on where it was, and migrates elsewhere. */
function targetReplaced(sim: Simulator): string | undefined {
  const fixture = startHandover(sim);
  const { cluster, holder, target, other } = fixture;
  sim.bury(target, 'die');
  wait(cluster, 20_000);
  if (startContainer(other, vm) !== '')
    return 'a promise ended although its target was only silent';
  forget(cluster, target, false);
  wait(cluster, 20_000);
  if (startContainer(other, vm) !== fixture.addresses)
    return 'the VM cannot migrate after its target was forgotten';
  endPod(holder);
  return fixture.problem ?? whyNotSettled(fixture, other);
}

/** The target's run directory is deleted under the second pod, while its agent is down. */
function targetWiped(sim: Simulator): string | undefined {
  const fixture = startHandover(sim);
  const { cluster, holder, target, prefix } = fixture;
  // The target withdraws its own blocks by beginning to leave.
  target.isLeaving = true;
  target.take({ type: 'leave' });
  wait(cluster, 10_000);
  if (target.state?.blocks.size !== 1)
    return 'the situation does not come about: another block would show the loss';
  target.crash('crash', false);
  target.isLeaving = false;
  cluster.tried.add('wipeRun');
  target.run.wipe();
  target.containers.isWiped = true;
  target.start();
  wait(cluster, 30_000);
  if (holdingOn(holder, prefix)?.promisedTo === undefined)
    return 'a wiped target released the promise';
  return fixture.problem ?? cluster.violation?.message;
}

/** Seed 4285000010: the target's agent stalls before it has counted the second pod, and withdraws the block by its old count. */
function targetStalls(sim: Simulator): string | undefined {
  const fixture = setUp(sim);
  const { cluster, holder, target, prefix } = fixture;
  fixture.onStep = () => {
    if (phaseOn(target, prefix) !== 'borrowed') return;
    fixture.onStep = undefined;
    cluster.after(0, () => {
      target.pausedUntilMs = cluster.nowMs + 8_000;
      target.take({ type: 'tick' });
    });
  };
  if (startContainer(target, vm, 10_000) !== fixture.addresses)
    return 'the situation does not come about: no second pod';
  endPod(holder);
  wait(cluster, 5_000);
  return phaseOn(target, prefix) === 'open'
    ? whyNotSettled(fixture, target)
    : 'the block did not open';
}

/** Both pods end, and the target never accepts the grant. */
function targetNeverAccepts(sim: Simulator): string | undefined {
  const { cluster, holder, target, other, prefix, problem } = startHandover(sim);
  target.crash('crash', true);
  // The holder withdraws the block before it has looked at its names.
  const before = holder.run.seenNames?.() ?? [];
  holder.run.seenNames = () => before;
  for (const node of [target, holder]) endPod(node);
  wait(cluster, 5_000);
  holder.run.seenNames = () => [];
  syncStickyNames(holder);
  wait(cluster, 5_000);
  if (problem !== undefined || holdingOn(holder, prefix))
    return 'the situation does not come about: no grant';
  const binding = other.state?.names?.bindings.get(`${lan.name} ${prefix}`);
  return binding?.releasedAtMs === undefined ? 'the name still counts as in use' : undefined;
}

/** A release of an earlier migration arrives again. */
function staleRelease(sim: Simulator): string | undefined {
  const fixture = startHandover(sim);
  const { cluster, holder, target, prefix } = fixture;
  const { id = '' } = holdingOn(holder, prefix)?.promisedTo ?? {};
  endPod(target);
  wait(cluster, 20_000);
  if (startContainer(target, vm) !== fixture.addresses) return 'the VM cannot migrate again';
  const message = {
    type: 'handover',
    pool: lan.name,
    prefix,
    id,
    step: { kind: 'released' },
  } as const;
  holder.take({ type: 'message', from: target.member, message });
  wait(cluster, 5_000);
  return fixture.problem ?? cluster.violation?.message;
}

const lateVm = 'virt-launcher-late';

/** A VM starts while the target is away. `beforeAdd` runs just before the ADD of its second pod. */
function unknownToTarget(
  beforeAdd: (fixture: Fixture) => void,
  outcome: 'migrates' | 'refused',
): (sim: Simulator) => string | undefined {
  return (sim) => {
    const fixture = setUp(sim, {
      pools: [{ ...lan, prefix: '10.32.0.0/26' }],
      tuning: { ...tuning, forgetRestMs: 60 * minute },
    });
    const { cluster, holder, target } = fixture;
    // The target keeps a free address in an open block.
    startContainer(target);
    target.containers.del(0);
    target.crash('crash', true);
    const vmAddresses = startContainer(holder, lateVm, 35_000);
    if (vmAddresses === '') return 'a VM cannot start while one member is off';
    beforeAdd(fixture);
    const allocated = startContainer(target, lateVm) || startContainer(target, lateVm);
    const isRight = allocated === (outcome === 'migrates' ? vmAddresses : '');
    return (
      cluster.violation?.message ??
      (isRight ? undefined : `the second pod has [${allocated}], and its guest [${vmAddresses}]`)
    );
  };
}

function startAmongBusyPeers({ cluster, target }: Fixture): void {
  for (const node of cluster.nodes) if (node !== target) node.pausedUntilMs = cluster.nowMs + 1_000;
  target.start();
}

function startCutOff({ target }: Fixture): void {
  target.start();
  wait(target.cluster, 15_000);
  isolate(target);
  loseNames(target);
}

/** As if every message with a binding had been lost. */
function loseNames(node: SimNode): void {
  const names = node.state?.names;
  if (names === undefined) return;
  Object.assign(names, { bindings: new Map(), kept: new Map() });
  syncStickyNames(node);
}

/** Only the other members can tell the target of the VM. */
function startWithoutHolder({ cluster, holder, target }: Fixture): void {
  holder.crash('crash', true);
  target.start();
  wait(cluster, 15_000);
  loseNames(target);
}

/** No table has the name, and the holder is the last to answer. */
function startWithoutName({ cluster, holder, target }: Fixture): void {
  target.start();
  wait(cluster, 15_000);
  holder.pausedUntilMs = cluster.nowMs + 800;
  for (const { pool, prefix } of target.state?.names?.kept.values() ?? [])
    target.take({ type: 'dropName', pool, prefix });
}

/** The steps of a handover that succeeds, then those of one that is cancelled. */
const steps = {
  requested: ({ target }) => target.state?.handovers?.requests.size === 1,
  closing: ({ holder, prefix }) => phaseOn(holder, prefix) === 'lent',
  writing: ({ holder }) =>
    holder.state?.handovers?.receivedRequests.size === 1 &&
    holder.state?.register.writing !== undefined,
  promised: ({ holder, prefix }) => holdingOn(holder, prefix)?.promisedTo !== undefined,
  borrowed: ({ target, prefix }) => phaseOn(target, prefix) === 'borrowed',
  bothRun: ({ target }) => runsVm(target),
  withdrawing: ({ holder, prefix }) => phaseOn(holder, prefix) === 'withdrawing',
  withdrawn: ({ holder, prefix }) => phaseOn(holder, prefix) === 'withdrawn',
  granted: ({ holder }) =>
    holder.state?.register.value.estate.outbox.some(({ promisedTo }) => promisedTo) === true,
  accepting: ({ target }) =>
    target.state?.register.writing?.some(({ change }) => change?.kind === 'accept') === true,
  accepted: ({ target, prefix }) => holdingOn(target, prefix) !== undefined,
  cancelReturning: ({ target, prefix }) => phaseOn(target, prefix) === 'lost',
  cancelWriting: ({ holder }) =>
    holder.state?.register.writing?.some(({ change }) => change?.kind === 'cancelPromise') === true,
} satisfies Record<string, (fixture: Fixture) => boolean>;

const faults = {
  crash: (node) => node.crash('crash', true),
  reboot(node) {
    node.crash('reboot', true);
    node.containers.reboot();
  },
  partition: isolate,
} satisfies Record<string, (node: SimNode) => void>;

/** A step, a fault, and the node that it strikes. */
export type Interruption = readonly [keyof typeof steps, keyof typeof faults, 'holder' | 'target'];

/** Every combination. */
export const interruptions: readonly Interruption[] = Object.keys(steps).flatMap((step) =>
  Object.keys(faults).flatMap((fault) =>
    ['holder', 'target'].map((side) => [step, fault, side] as unknown as Interruption),
  ),
);

/** The fault lasts until every timeout has passed, while other containers want the address. Then the handover must end. */
export function interrupted([step, fault, side]: Interruption): (
  sim: Simulator,
) => string | undefined {
  return (sim) => {
    const fixture = setUp(sim);
    const { cluster, holder, target } = fixture;
    fixture.onStep = () => {
      if (!steps[step](fixture)) return;
      fixture.onStep = undefined;
      cluster.after(0, () => faults[fault](fixture[side]));
    };
    if (startContainer(target, vm) !== '') endPod(step.startsWith('cancel') ? target : holder);
    wait(cluster, 15_000);
    if (fixture.onStep !== undefined)
      return cluster.violation?.message ?? `the situation does not come about: no step ${step}`;
    if (canStealAddress(fixture) && (runsVm(holder) || runsVm(target)))
      return 'another container got the address';
    cluster.links.mendAll();
    fixture[side].start();
    const owner = [holder, target].find(runsVm);
    if (owner !== undefined) return whyNotSettled(fixture, owner);
    return canStealAddress(fixture)
      ? cluster.violation?.message
      : 'the address never came back into use';
  };
}

export const handoverSituations = {
  vmMovesAround,
  vmStays,
  noThirdPod,
  namesakeRefused,
  heirHoldsDown: heirKeepsEarmark(false),
  heirAtOnce: heirKeepsEarmark(true),
  targetInherits,
  holderStaysDead,
  holderForceForgotten: holderForceForgotten(false),
  holderForceForgottenNow: holderForceForgotten(true),
  targetForgottenFirst: targetForgotten(false),
  targetForgottenLater: targetForgotten(true),
  targetReplaced,
  targetWiped,
  targetStalls,
  staleRelease,
  holderRebootsMidway: interrupted(['bothRun', 'reboot', 'holder']),
  cancelledAfterWithdrawal: interrupted(['promised', 'reboot', 'holder']),
  targetRebootsMidway: interrupted(['borrowed', 'reboot', 'target']),
  targetCrashesMidway: interrupted(['bothRun', 'crash', 'target']),
  targetCrashesAccepted: interrupted(['accepted', 'crash', 'target']),
  targetNeverAccepts,
  targetStarting: unknownToTarget(startAmongBusyPeers, 'migrates'),
  targetStopped: unknownToTarget(() => undefined, 'refused'),
  targetCutOff: unknownToTarget(startCutOff, 'refused'),
  targetMissedName: unknownToTarget(startWithoutHolder, 'refused'),
  guestNameDropped: unknownToTarget(startWithoutName, 'migrates'),
  holderGrantedTwice,
};
