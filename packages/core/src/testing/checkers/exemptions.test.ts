// Each exemption of a checker, beside the nearest case that the checker must still report.
import { describe, expect, it } from 'vitest';
import { prefixOf } from '../../address/index.ts';
import { moveToGeneration } from '../../cluster/reducer/testSets.ts';
import type { NodeState } from '../../cluster/state/index.ts';
import type { Estate, Holding, OutboxEntry } from '../../estate/types.ts';
import type { PlainReplica } from '../../replica/plainReplica.ts';
import type { Machine } from '../contract/index.ts';
import { tellForget } from '../events/index.ts';
import { bury, type SimNode } from '../machine/index.ts';
import { destroyMachines, forceForget, settledCluster } from '../run/lossFixtures.ts';
import {
  hasNoQuorum,
  hasVoidAdmission,
  isMisledByFastClock,
  OldAllocator,
} from '../truth/index.ts';
import { Cluster } from '../world/index.ts';
import { noCheckpointFork } from './checkpointsSafe.ts';
import { convergence } from './convergence.ts';
import { durableKept, noteAnswer } from './durableKept.ts';
import { grantedByOwner } from './grantedByOwner.ts';
import { safeHandover } from './handedOver.ts';
import { liveOnce } from './liveOnce.ts';
import { noFencedAllocation } from './notFenced.ts';
import { blockTimeoutMs, noStarvedNode, recoveryGraceMs } from './notStarved.ts';
import { mayOpenOfflineBlocks, offlineBlocksServed } from './offline.ts';
import { oneOwnerPerBlock } from './ownerCounts.ts';
import { rangeListsConverge } from './ranges.ts';
import { ReclaimedBlocks } from './reclaimedBlocks.ts';
import { spaceRequestsServed } from './served.ts';

function stage(size: number): { cluster: Cluster; one: SimNode; other: SimNode } {
  const cluster = settledCluster(size);
  const [one, other] = cluster.nodes as [SimNode, SimNode];
  return { cluster, one, other };
}

function estateOf({ disk }: SimNode): Estate {
  return disk.register.estate;
}

function openBlock(node: SimNode): Holding {
  return estateOf(node).holdings.find(({ use }) => use === 'committed') as Holding;
}

/** Changes the true register of a node without guardians. */
function store(node: SimNode, change: Partial<Estate>): void {
  const { cluster, disk } = node;
  cluster.registers.stored(node, { ...disk.register, estate: { ...estateOf(node), ...change } });
}

describe.each([
  ['S3', oneOwnerPerBlock],
  ['S8', grantedByOwner],
] as const)(
  'the ownership checker %s, when a node takes over the space of a member that a force-forget named,',
  (_, create) => {
    it.each([
      ['accepts it if the member is off and barred', true, true],
      ['reports it if the member runs', false, true],
      ['reports it if the command was refused', true, false],
    ])('%s', (_title, isOff, isFenced) => {
      const { cluster, one, other } = stage(2);
      const checker = create();
      for (const node of cluster.nodes) checker.register?.(node, undefined, estateOf(node));
      cluster.givenUp.members.add(other.member);
      if (isOff) bury(other, 'die');
      if (isFenced) store(one, { shut: [other.member] });
      const before = estateOf(one);
      const after = {
        ...before,
        in: { ...before.in },
        holdings: [...before.holdings, openBlock(other)],
      };
      expect(checker.register?.(one, before, after) === undefined).toBe(isOff && isFenced);
    });
  },
);

it.each([
  { isSealed: true, share: 1, isEarly: false },
  { isSealed: true, share: 0.9, isEarly: true },
  { isSealed: false, share: 1, isEarly: true },
])(
  "the duplicate checker (S1) counts a hold-down from the owner's seal, if any, and not from a later census: %o",
  ({ isSealed, share, isEarly }) => {
    const { cluster, one, other } = stage(2);
    const holdDownMs = one.state?.tuning.forgetRestMs ?? 0;
    const sinceMs = cluster.nowMs;
    const block = openBlock(other);
    const taken = new ReclaimedBlocks();
    taken.stepped(one, { type: 'start' } as never);
    if (isSealed)
      taken.onRegisterChange(other, estateOf(other), {
        ...estateOf(other),
        sealed: true,
        holdings: [],
      });
    cluster.runUntil(sinceMs + holdDownMs / 2);
    cluster.givenUp.members.add(other.member);
    const fenced = { ...estateOf(one), holdings: [], shut: [other.member] };
    const withBlock = (use: Holding['use']): Estate => ({
      ...fenced,
      in: { [other.member]: 99 },
      holdings: [{ ...block, use }],
    });
    taken.onRegisterChange(one, fenced, withBlock('resting'));
    cluster.runUntil(sinceMs + share * holdDownMs);
    expect(
      taken.onRegisterChange(one, withBlock('resting'), withBlock('reserve')) !== undefined,
    ).toBe(isEarly);
  },
);

it.each([
  { now: true, pinners: ['forgotten', 'heir'], isReported: false },
  { now: false, pinners: ['heir'], isReported: false },
  { now: false, pinners: ['forgotten'], isReported: true },
  { now: false, pinners: ['forgotten', 'heir'], isReported: true },
] as const)(
  'the duplicate checker (S1) reports a duplicate after the hold-down only if the forgotten node pins the block: %o',
  ({ now, pinners, isReported }) => {
    const { cluster, one: heir, other: forgotten } = stage(2);
    const { pool, prefix } = openBlock(forgotten);
    const checker = liveOnce();
    checker.stepped?.(heir, { type: 'start' } as never);
    checker.stepped?.(heir, { type: 'forget', member: forgotten.member, now });
    const before = estateOf(forgotten);
    checker.register?.(forgotten, before, { ...before, sealed: true, holdings: [] });
    cluster.runUntil(cluster.nowMs + (heir.state?.tuning.forgetRestMs ?? 0));
    cluster.wronglyForgotten.add(forgotten.member);
    store(forgotten, { sealed: true });
    for (const role of pinners)
      Object.assign({ heir, forgotten }[role].disk, { offline: { pinned: [{ pool, prefix }] } });

    const address = (cluster.space.range(pool, prefix).from << 8) + 2;
    expect(checker.claimed?.(heir, address)).toBe(undefined);
    expect(checker.claimed?.(forgotten, address) !== undefined).toBe(isReported);
  },
);

it.each([
  { now: true, named: 'other', isEarly: false },
  { now: false, named: 'other', isEarly: true },
  { now: true, named: 'one', isEarly: true },
] as const)(
  'a repeated force-forget may end a hold-down early only with --now for the former owner: %o',
  ({ now, named, isEarly }) => {
    const staged = stage(2);
    const { cluster, one, other } = staged;
    const block = openBlock(other);
    const withBlock = (use: Holding['use']): Estate => ({
      ...estateOf(one),
      holdings: [{ ...block, use }],
    });
    const taken = new ReclaimedBlocks();
    taken.stepped(one, { type: 'start' } as never);
    taken.onRegisterChange(other, estateOf(other), {
      ...estateOf(other),
      sealed: true,
      holdings: [],
    });
    taken.onRegisterChange(one, estateOf(one), withBlock('resting'));
    const replica = { registers: { isGone: () => true }, pins: { of: () => undefined } };
    const heir = { cluster, forgotten: [], replica };
    const orders = [{ member: staged[named].member }];
    taken.stepped(heir as never, { type: 'giveUp', orders, now } as never);
    const violation = taken.onRegisterChange(one, withBlock('resting'), withBlock('reserve'));
    expect(violation !== undefined).toBe(isEarly);
  },
);

it.each([
  { named: 'owner', isEarly: false },
  { named: 'bystander', isEarly: true },
])(
  "after a force-forget of two members, --now ends a block's hold-down only if it names its former owner: %o",
  ({ named, isEarly }) => {
    const { cluster, one, other } = stage(2);
    const block = openBlock(other);
    const before: Estate = { ...estateOf(one), holdings: [], shut: ['bystander', 'owner'] };
    const withBlock = (use: Holding['use']): Estate => ({
      ...before,
      in: { owner: 1, bystander: 1 },
      holdings: [{ ...block, use }],
    });
    cluster.givenUp.members.add('owner').add('bystander');
    for (const each of cluster.givenUp.blocksOf([block])) cluster.givenUp.take('owner', each);
    const taken = new ReclaimedBlocks();
    taken.stepped(one, { type: 'start' } as never);
    taken.onRegisterChange(one, before, withBlock('resting'));
    const replica = { registers: { isGone: () => true }, pins: { of: () => undefined } };
    const heir = { cluster, forgotten: [], replica };
    taken.stepped(heir as never, { type: 'forget', member: named, now: true } as never);
    const violation = taken.onRegisterChange(one, withBlock('resting'), withBlock('reserve'));
    expect(violation !== undefined).toBe(isEarly);
  },
);

it('the handover checker (S19) reports a block that stays closed only while its node has a quorum', () => {
  const { cluster, one } = stage(3);
  for (const block of one.state?.blocks.values() ?? []) Object.assign(block, { phase: 'lent' });
  expect(safeHandover().settled?.(cluster)).toContain('still lent on n0');
  for (const node of cluster.nodes.slice(1)) bury(node, 'die');
  expect(safeHandover().settled?.(cluster)).toBe(undefined);
});

it('the fence checker (S10) excuses a cut-off node only once it is forgotten, and excuses no other node', () => {
  const { cluster, one, other } = stage(5);
  new OldAllocator(cluster, true).isGuarded = true;
  const judge = (node: Machine): string | undefined => noFencedAllocation().claimed?.(node, 2);
  cluster.links.divide(new Set([other]));
  for (const peer of cluster.links.peersOf(other)) cluster.links.disconnect(other, peer);
  cluster.wronglyForgotten.add(other.member);
  cluster.runUntil(cluster.nowMs + 60_000);
  expect(judge(other)).toContain('the old allocator');
  tellForget(one, other.member, false);
  cluster.runUntil(cluster.nowMs + 60_000);
  expect(judge(other)).toBe(undefined);
  expect(judge(one)).toContain('the old allocator');
});

it.each([
  ['excuses an unacknowledged grant behind', 0, undefined],
  ['reports an unacknowledged grant ahead of', 1, expect.stringContaining('acknowledge grant 1')],
])('the convergence checker (L1) %s a grant of disputed space', (_, tainted, verdict) => {
  const { cluster, one, other } = stage(2);
  const outbox = [0, 1].map((block) => {
    const body = { pool: cluster.space.poolOf(block), prefix: cluster.space.prefixOf(block) };
    return { to: other.member, counter: block + 1, record: { body } } as OutboxEntry;
  });
  store(one, { outbox });
  cluster.tainted.add(tainted);
  expect(convergence().settled?.(cluster)).toEqual(verdict);
});

it.each([
  ['counts towards a quorum if only the clone is off', ['clone'], false],
  ['counts towards a quorum if only the original is off', ['original'], false],
  ['is lost if both machines are off', ['clone', 'original'], true],
] as const)('a cloned guardian %s', (_, off, isLost) => {
  const { cluster, one, other } = stage(3);
  bury(cluster.nodes[2] as SimNode, 'die');
  const machines = { original: other, clone: cluster.place(other.signer, other.disk.copy()) };
  for (const name of off) bury(machines[name], 'die');
  expect(hasNoQuorum(cluster, one.member)).toBe(isLost);
});

it.each([
  { fenced: 'all', isReported: false },
  { fenced: 'one address', isReported: true },
])(
  'the space request checker (L2) excuses an unserved request only if all reserve is fenced: $fenced fenced',
  ({ fenced, isReported }) => {
    const { cluster, one } = stage(2);
    const pool = one.state?.pools.get('default') ?? { prefix: '' };
    const reserve = prefixOf(
      estateOf(one).holdings.find(({ use }) => use === 'reserve')?.prefix ?? '',
    );
    const prefix = fenced === 'all' ? prefixOf(pool.prefix) : { ...reserve, length: 32 };
    const fences = new Map([['default', { state: 'ended', fenced: [prefix] }]]);
    Object.assign(one.state ?? {}, { fences, wanted: new Set(['default']) });
    expect(spaceRequestsServed().settled?.(cluster) !== undefined).toBe(isReported);
  },
);

it.each([
  [
    'excuses closed offline blocks if the clock gain explains them',
    { earliestStartMs: 900 },
    101,
    true,
  ],
  [
    'reports closed offline blocks if the gain is too small to explain them',
    { earliestStartMs: 900 },
    100,
    false,
  ],
  ['reports closed offline blocks if the wall clock was right at the start', {}, 101, false],
  ['reports closed pinned blocks', { earliestStartMs: 900, stored: { pinned: [{}] } }, 101, false],
])(
  'the offline block checker (L7), on a node with a fast monotonic clock, %s',
  (_title, offline, gainMs, isExcused) => {
    const node = { cluster: { excuse() {} }, state: { offline } } as unknown as Machine;
    expect(isMisledByFastClock(node, 1_000, gainMs)).toBe(isExcused);
  },
);

it('the checkers do not treat an admission as void if its sponsor is not retired', () => {
  const { cluster, one } = stage(2);
  expect(hasVoidAdmission(cluster.addNode(one), one.member)).toBe(false);
});

it.each([
  ['skips a force-forgotten node that is ahead', true, 'other', false],
  ['reports a force-forgotten node that is behind', true, 'one', true],
  ['reports a member that is ahead', false, 'other', true],
] as const)(
  'the convergence checker (L1) %s by a checkpoint',
  (_, isForgotten, ahead, isReported) => {
    const { cluster, one, other } = stage(2);
    if (isForgotten) {
      destroyMachines(cluster, [other]);
      forceForget(one, [other]);
      other.isGone = false;
      other.start();
      cluster.runUntil(cluster.nowMs + 60_000);
    }
    moveToGeneration({ one, other }[ahead].replica as PlainReplica, 1);
    expect(convergence().settled?.(cluster)?.includes('different sets') === true).toBe(isReported);
  },
);

it.each([
  ['skips a force-forgotten member', true, undefined],
  ['reports a remaining member', false, expect.stringContaining('holds 10.96.0.0/26')],
])(
  'the convergence checker (L1) %s with space of a pool that the view lacks',
  (_, isForgotten, verdict) => {
    const spare = {
      name: 'more',
      prefix: '10.96.0.0/24',
      blockLength: 26,
      subnet: 'pool',
    } as const;
    const cluster = settledCluster(2, 7, spare);
    const [one, other] = cluster.nodes as [SimNode, SimNode];
    const holdings = [{ ...openBlock(other), pool: 'more', prefix: '10.96.0.0/26' }];
    if (isForgotten) {
      destroyMachines(cluster, [other]);
      forceForget(one, [other]);
      other.isGone = false;
    }
    store(other, { holdings });
    expect(convergence().settled?.(cluster)).toEqual(verdict);
  },
);

it.each([
  ['ignores a conflicting checkpoint that only a force-forgotten member adopted', false, undefined],
  [
    'reports a conflicting checkpoint that a remaining member also adopted',
    true,
    expect.stringContaining('took old'),
  ],
])('the checkpoint checker (S17) %s', (_, isShared, verdict) => {
  const { cluster, one, other } = stage(2);
  const checker = noCheckpointFork();
  const take = (node: SimNode, id: string) =>
    checker.checkpoint?.(node, { generation: 1, id, isChecked: true });
  take(other, 'old');
  if (isShared) take(one, 'old');
  destroyMachines(cluster, [other]);
  forceForget(one, [other]);
  expect(take(one, 'new')).toEqual(verdict);
});

describe('the starvation checker (L8), when a container waits and another member has reserve,', () => {
  it.each([
    [
      'excuses the wait if the reserve is kept for a sticky name and a block is in cooldown',
      true,
      true,
    ],
    ['reports the wait if no block is in cooldown', true, false],
    ['reports the wait if the reserve is not kept for a sticky name', false, true],
  ])('%s', (_title, isKept, isCooling) => {
    const { cluster, one, other } = stage(2);
    const { pool, prefix } = openBlock(other);
    const cooling = isCooling ? [{ prefix, used: 0, free: 1, cooldownMs: 20_000 }] : [];
    Object.assign(other.run, { stock: () => cooling });
    Object.assign(one.run, { stock: () => [] });
    Object.assign(one.state ?? {}, { names: { kept: { has: () => isKept } } });
    cluster.healedAtMs = cluster.nowMs - recoveryGraceMs;
    const checker = noStarvedNode();
    let report: string | undefined;
    for (let waitedMs = 0; waitedMs <= blockTimeoutMs; waitedMs += 500) {
      report = checker.stepped?.(one, { type: 'wanted', pool });
      cluster.nowMs += 500;
    }
    expect(report).toEqual(isKept && isCooling ? undefined : expect.stringContaining('in reserve'));
  });
});

describe('the exemptions of peers are counted', () => {
  function stagePeer(): { cluster: Cluster; peer: SimNode; state: NodeState } {
    const cluster = new Cluster(1, 3, { ranges: true, pools: ['pods=10.244.0.0/20,block=24'] });
    cluster.runUntil(30_000);
    const peer = cluster.nodes[2] as SimNode;
    return { cluster, peer, state: peer.state as NodeState };
  }

  it('L18 skips a peer only while it is quarantined', () => {
    const { cluster, state } = stagePeer();
    expect([rangeListsConverge().settled?.(cluster), cluster.excused.size]).toEqual([undefined, 0]);
    Object.assign(state, { quarantined: true });
    expect(rangeListsConverge().settled?.(cluster)).toBeUndefined();
    expect(cluster.excused.get('L18: a quarantined node')).toBe(1);
  });

  it('L7 skips a starting peer only if none of its pins is a range', () => {
    const { cluster, peer, state } = stagePeer();
    const starting = { ...state, booted: false };
    expect(mayOpenOfflineBlocks(peer, starting)).toBe(true);
    Object.assign(peer.disk, { ranges: { ranges: [], sequence: 0 } });
    expect(mayOpenOfflineBlocks(peer, starting)).toBe(false);
    expect(cluster.excused.get('L7: a peer without a pinned range')).toBe(1);
  });
});

// Seed 2000265 of the main mix.
it('L7 gives a node one tick to finish its start once a force-forget has given it a quorum', () => {
  const checker = offlineBlocksServed();
  const cluster = new Cluster(7, 5, { checkers: () => [checker], offlineBlocks: 2 });
  const [survivor, ...lost] = cluster.nodes as [SimNode, ...SimNode[]];
  cluster.runUntil(120_000);
  destroyMachines(cluster, lost);
  survivor.crash('reboot', true);
  survivor.containers.reboot();
  survivor.start();
  cluster.runUntil(cluster.nowMs + 60_000);
  const { register, offline } = survivor.state as NodeState;
  Object.assign(survivor.state as NodeState, {
    needsConfirmation: false,
    register: { ...register, proposing: undefined },
    offline: { ...offline, untilMs: 0 },
  });
  const tick = () => checker.stepped?.(survivor, { type: 'tick' });
  expect([tick(), tick()]).toEqual([undefined, expect.stringContaining('does not open')]);
});

// Seed 2300011 of the main mix.
it.each([
  { replaced: 'other', isEarly: false },
  { replaced: 'one', isEarly: true },
] as const)(
  'a peer may return an inherited range during its hold-down only if it replaces the former owner: %o',
  ({ replaced, isEarly }) => {
    const staged = stage(2);
    const { cluster, one, other } = staged;
    const block = openBlock(other);
    const withBlock = (use: Holding['use']): Estate => ({
      ...estateOf(one),
      holdings: [{ ...block, use }],
    });
    const program = { replaces: { former: staged[replaced].member } };
    const heir = { cluster, member: one.member, name: one.name, program } as never;
    const taken = new ReclaimedBlocks();
    taken.stepped(one, { type: 'start' } as never);
    const sealed = { ...estateOf(other), sealed: true as const, holdings: [] };
    taken.onRegisterChange(other, estateOf(other), sealed);
    taken.onRegisterChange(heir, estateOf(one), withBlock('resting'));
    taken.onRegisterChange(heir, withBlock('resting'), withBlock('committed'));
    const violation = taken.onRegisterChange(heir, withBlock('committed'), withBlock('reserve'));
    expect(violation !== undefined).toBe(isEarly);
  },
);

// Seed 2300018 of the main mix.
it.each([
  { restore: 'after', isAlone: true, isReported: false },
  { restore: 'after', isAlone: false, isReported: true },
  { restore: 'before', isAlone: true, isReported: true },
  { restore: 'never', isAlone: true, isReported: true },
])(
  'S21 excuses a lost durable address only if the last member was restored after its allocation: %o',
  ({ restore, isAlone, isReported }) => {
    const { cluster, one, other } = stage(2);
    const { pool, prefix } = openBlock(one);
    const restoreDisk = () =>
      cluster.wentBack.set('register', { store: `${one.member}/1`, was: undefined });
    if (restore === 'before') restoreDisk();
    noteAnswer(one, { pool, block: prefix, offset: 5, key: 'printer' } as never, () => true);
    if (restore === 'after') restoreDisk();
    if (isAlone) cluster.givenUp.members.add(other.member);
    const violation = durableKept().register?.(one, estateOf(one), estateOf(one));
    expect(violation !== undefined).toBe(isReported);
  },
);
