// A run that would test nothing because of a typo is refused before it starts.
import { describe, expect, it } from 'vitest';
import type { Checker, ClusterOptions, Script } from '../contract/index.ts';
import { action, allFaultEvents } from '../events/index.ts';
import { checkScript } from './checkRun.ts';
import { Cluster } from './cluster.ts';

const pool = { name: 'default', prefix: '10.32.0.0/24', blockLength: 28, subnet: 'pool' } as const;
const one = { invariant: 'P1', says: 'one' };
const looks = (): undefined => undefined;

/** Options as a caller without type checking may write them. */
const watchedBy = (checker: object) => ({ checkers: () => [{ ...one, ...checker } as Checker] });

describe('a simulated cluster', () => {
  it.each<[string, object]>([
    ['no hook of checker P1 is named steped: claimed, freed, ', watchedBy({ steped: looks })],
    ['checker P1 has no hook: give it one of claimed, freed, ', watchedBy({ seen: 0 })],
    [
      'no limit or invariant of this run is named S99: P1, ',
      {
        ...watchedBy({ stepped: looks }),
        tolerated: ['S99'],
      },
    ],
    ['blocks of /16 do not fit into 10.32.0.0/24', { pools: [{ ...pool, blockLength: 16 }] }],
    [
      'pools default (10.32.0.0/24) and spare',
      { pools: [pool], spare: { ...pool, name: 'spare' } },
    ],
    ['no option is named tolerate: pools, ', { tolerate: [] }],
    ['no tuning is named reclaimMS: ', { tuning: { reclaimMS: 1 } }],
    ['reclaimMs is "10m", not a number of at least 0', { tuning: { reclaimMs: '10m' } }],
    ['founders is 0, not a whole number of at least 1', { founders: 0 }],
    ['maxSteps is NaN, not a whole number', { maxSteps: Number.NaN }],
  ])('with invalid options is refused with the message "%s"', (message, options) => {
    expect(() => new Cluster(1, 1, options as ClusterOptions)).toThrow(message);
  });

  it('accepts a checker with its own state, and an unlimited duration', () => {
    const options = { tolerated: ['P1', 'linearizable'], untilMs: Number.POSITIVE_INFINITY };
    const checkers = watchedBy({ seen: new Set(), stepped: looks });
    expect(new Cluster(1, 1, { ...options, ...checkers }).violation).toBe(undefined);
  });
});

describe('a simulation script', () => {
  const script: Script = { seed: 1, nodes: 2, lastsMs: 600_000, events: { faults: {} } };
  const net = { from: 0, to: 1, n: 0, kind: 'loose', byMs: 0 };

  it.each<[string, object]>([
    ['lastsMs is "10m", not a number of milliseconds', { lastsMs: '10m' }],
    ['no fault is named crush: ', { events: { faults: { crush: 1 } } }],
    [
      'the rate of lose is 2, but must be between 0 and 1 (share)',
      { events: { faults: { lose: 2 } } },
    ],
    ['no workload event is named ad (', { events: { faults: {}, workload: { ad: 60 } } }],
    [
      'no workload event is named crash (fault rates belong in `faults`): add, ',
      {
        events: { faults: {}, workload: { crash: 60 } },
      },
    ],
    [
      'the rate of add is NaN, not a number of times an hour',
      {
        events: { faults: {}, workload: { add: Number.NaN } },
      },
    ],
    [
      'crash is scheduled after 700000 ms, but the run ends after 600000',
      {
        events: { faults: {}, actions: [action(700_000, 'crash')] },
      },
    ],
    [
      'no event is named crush: ',
      {
        events: { faults: {}, actions: [{ atMs: 0, name: 'crush', args: [] }] },
      },
    ],
    [
      'no message fault is named loose: lose, ',
      {
        events: { actions: [], net: [net], writeErrors: 0 },
      },
    ],
  ])('with an invalid field is refused with the message "%s"', (message, wrong) => {
    expect(() => checkScript({ ...script, ...wrong }, allFaultEvents)).toThrow(message);
  });

  it('may have custom workload events, and higher fault rates than a random mix draws', () => {
    const deploy = { name: 'deploy', hourly: () => 1, draw: () => [], play: looks };
    const events = { faults: { lose: 0.9, lie: 4_000 }, workload: { deploy: 2 } };
    checkScript({ ...script, events }, [...allFaultEvents, deploy]);
  });
});

it('reads pools that are written as strings', () => {
  const { genesis } = new Cluster(1, 1, {
    pools: ['a=10.8.0.0/24,block=28'],
    spare: 'b=10.9.0.0/24',
  });
  expect(genesis.pools).toEqual([
    { name: 'a', prefix: '10.8.0.0/24', blockLength: 28, subnet: 'pool' },
  ]);
  expect(() => new Cluster(1, 1, { pools: ['a=10.8.0.1/24'] })).toThrow('write 10.8.0.0/24');
});
