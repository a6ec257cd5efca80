// The simulator's model of a run directory and the real one (the plugin's claims and the agent's block keeper) report the same events for
// every block, also when the database is rolled back or the directory is wiped.

import { firstEstate } from '@hedgerow/core/internal/estate';
import type { Disk, RunDir } from '@hedgerow/core/testing';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Space } from '../../packages/core/src/testing/contract/index.ts';
import { SimDisk } from '../../packages/core/src/testing/machine/disk.ts';
import { ModelRunDir } from '../../packages/core/src/testing/machine/modelRunDir.ts';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';

/** Each pool has one block, so that both sides allocate from the same block. */
const pools = ['p0', 'p1', 'p2'].map((name, at) => ({
  name,
  prefix: `10.0.${at}.0/29`,
  blockLength: 29,
  subnet: 'pool' as const,
}));

/** The weight of each kind of step. A step's number selects a pool or a container, or counts lost writes. */
const kinds = {
  publish: 6,
  withdraw: 4,
  close: 1,
  reopen: 2,
  add: 8,
  del: 4,
  second: 4,
  halfMinute: 3,
  write: 3,
  restart: 2,
  goBack: 2,
  full: 1,
  wipe: 1,
  tidy: 1,
  reboot: 1,
} as const;
type Step = readonly [keyof typeof kinds, number];

/** The model or the real run directory, with its own database. */
class Side {
  readonly disk: Disk;
  readonly run: RunDir;
  private nowMs = 1_000_000;
  private seed = 1;

  constructor(make: (parts: ConstructorParameters<typeof ModelRunDir>[0]) => RunDir) {
    const ballot = { counter: 0, proposer: 'node', bootNonce: '' };
    this.disk = new SimDisk({ ballot, estate: firstEstate('node', []) }, 'store');
    // Never so low that a call of the plugin is killed.
    const random = (): number => {
      this.seed = (Math.imul(this.seed, 1_664_525) + 1_013_904_223) >>> 0;
      return 0.1 + (this.seed / 2 ** 32) * 0.9;
    };
    const { disk } = this;
    const space = new Space(pools);
    this.run = make({ space, disk, machine: 0, wallMs: () => this.nowMs, random });
    this.run.agentStarted();
  }

  /** Performs a step, and returns the reported events as sorted strings. */
  play([kind, number]: Step): readonly string[] {
    const said = this.done(kind, number);
    for (const event of this.run.poll(this.nowMs)) {
      if (event.type === 'usage' || event.type === 'lossAccepted') continue;
      const lost = event.type === 'wiped' ? event.lost : '';
      said.push(`${event.type} ${event.prefix} ${lost}`);
    }
    const held = containers.map((name) => this.run.held(name).length).join();
    return [...said.sort(), `held ${held}`];
  }

  private done(kind: Step[0], number: number): string[] {
    const { run, disk } = this;
    const pool = pools[number % pools.length] as (typeof pools)[number];
    const container = containers[number % containers.length] as string;
    switch (kind) {
      case 'publish':
      case 'withdraw':
      case 'close':
      case 'reopen':
        run.aim(kind, pool.name, pool.prefix);
        return [];
      case 'add':
        return [`got ${run.add(container, [pool.name], this.nowMs)?.length ?? 'nothing'}`];
      case 'del':
        return [`freed ${run.del(container, this.nowMs).length}`];
      case 'second':
      case 'halfMinute':
        this.nowMs += kind === 'second' ? 1_000 : 30_000;
        return [];
      case 'write':
        disk.commit(disk.register, undefined);
        return [];
      case 'goBack':
        disk.rollBack(number);
        run.agentStarted();
        return [];
      case 'restart':
        run.agentStarted();
        return [];
      case 'full':
        disk.isFull = !disk.isFull;
        return [];
      case 'reboot':
        run.reboot();
        run.agentStarted();
        return [];
      default:
        run[kind]();
        return [];
    }
  }
}

const containers = ['c0', 'c1', 'c2', 'c3', 'c4', 'c5'];

const steps = fc.array(
  fc.tuple(
    fc.oneof(
      ...Object.entries(kinds).map(([kind, weight]) => ({
        arbitrary: fc.constant(kind as keyof typeof kinds),
        weight,
      })),
    ),
    fc.nat(5),
  ),
  { minLength: 1, maxLength: 60 },
);

test('the simulated and the real run directory report the same events for every block', async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(steps, (all) => {
      const model = new Side((parts) => new ModelRunDir(parts));
      const real = new Side(claimsRunDir);
      for (const step of all) {
        const told = model.play(step);
        expect(real.play(step)).toEqual(told);
        for (const each of told) seen.add(each.replace(/10\S+ /, ''));
      }
    }),
    { numRuns: 1_000 },
  );
  for (const event of ['published ', 'withdrawn ', 'wiped block', 'wiped entries', 'wiped notes'])
    expect(seen).toContain(event);
});

test('a database rollback is never reported as a wipe of the run directory', async () => {
  await fc.assert(
    fc.property(steps, (all) => {
      for (const side of [new Side((parts) => new ModelRunDir(parts)), new Side(claimsRunDir)]) {
        const harmless = all.filter(([kind]) => kind !== 'wipe' && kind !== 'tidy');
        const told = harmless.flatMap((step) => side.play(step));
        expect(told.filter((each) => each.startsWith('wiped'))).toEqual([]);
      }
    }),
    { numRuns: 500 },
  );
});

test('a DEL is still reported to the agent if its address is in a pool that the agent no longer knows', () => {
  const side = new Side(claimsRunDir);
  side.play(['publish', 0]);
  expect(side.play(['add', 0])).toContain('got 1');
  side.run.setPools(new Map());
  expect(side.play(['del', 0])).toEqual(['freed 1', 'held 0,0,0,0,0,0']);
});

test('a block that was reported as withdrawn does not reopen', () => {
  const side = new Side(claimsRunDir);
  side.play(['publish', 0]);
  expect(side.play(['withdraw', 0])).toContain('withdrawn 10.0.0.0/29 ');
  side.run.aim('reopen', 'p0', '10.0.0.0/29');
  expect(side.play(['second', 0])).toContain('withdrawn 10.0.0.0/29 ');
  expect(side.play(['add', 0])).toContain('got nothing');
  side.play(['publish', 0]);
  expect(side.play(['add', 0])).toContain('got 1');
});

test('the simulated and the real run directory answer with the latest request id, and keep a block withdrawn', () => {
  const at = { pool: 'p0', prefix: '10.0.0.0/29' };
  for (const { run } of [new Side((parts) => new ModelRunDir(parts)), new Side(claimsRunDir)]) {
    const answers = (['publish', 'withdraw', 'reopen'] as const).flatMap((goal, index) => {
      run.aim(goal, at.pool, at.prefix, false, false, undefined, index + 1);
      return run.poll(0).filter(({ type }) => type !== 'usage');
    });
    expect(answers).toEqual([
      { type: 'published', ...at, request: 1 },
      { type: 'withdrawn', ...at, request: 2 },
      { type: 'withdrawn', ...at, request: 3 },
    ]);
  }
});
