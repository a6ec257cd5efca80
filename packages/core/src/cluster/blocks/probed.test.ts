import { describe, expect, it } from 'vitest';
import { formatPrefix } from '../../address/index.ts';
import type { EarmarkFields } from '../../estate/types.ts';
import { checkRequestedBlock } from '../exchange/specificBlock.ts';
import { holdingsToProbe, waitingForHoldDowns } from '../reducer/report.ts';
import { grantedHolding, grantRecord } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import {
  extendHoldDowns,
  holdDownLeftMs,
  isHoldDownExtended,
  startHoldDowns,
} from './holdDowns.ts';
import { prefixesToProbeFirst } from './probeOrder.ts';

const minute = 60_000;
const whole = '10.0.1.0/24';

/** The heir of four blocks whose hold-down has expired. */
function heir(prefix = whole, promised: EarmarkFields = {}): TestNode {
  const holdings = [
    { ...grantedHolding(grantRecord(prefix, 'b')), ...promised, use: 'resting' as const },
  ];
  const tuning = { forgetRestMs: 10 * minute, heartbeatMs: minute, reserveBlocks: 0 };
  const node = bootedNode({ member: 'b', past: { holdings }, tuning });
  startHoldDowns(node.turn(), true);
  node.advance(10 * minute);
  return node;
}

const poolOf = (node: TestNode): string => [...node.turn().state.pools.keys()][0] ?? '';
const resting = (node: TestNode): string[] =>
  node.holdings.filter((each) => each.endsWith('resting'));
const causes = (node: TestNode) => waitingForHoldDowns(node.turn().state).map(({ cause }) => cause);

function due(node: TestNode): readonly string[] {
  const { state, env } = node.turn();
  return holdingsToProbe(state, env.nowMs).map(({ prefix }) => prefix);
}

function report(node: TestNode, prefix: string, result: object = {}): void {
  node.apply({
    type: 'probed',
    pool: poolOf(node),
    prefix,
    answered: [],
    ...result,
  });
}

describe('an expired hold-down', () => {
  it('continues only for a block in which an address answers a probe, which is repeated after a heartbeat', () => {
    const node = heir();
    expect([resting(node), due(node)]).toEqual([[`${whole} resting`], [whole]]);
    report(node, whole, { answered: ['10.0.1.70'] });
    expect([resting(node), due(node), causes(node)]).toEqual([
      ['10.0.1.64/26 resting'],
      [],
      ['answers'],
    ]);
    node.advance(minute);
    expect(due(node)).toEqual(['10.0.1.64/26']);
    report(node, '10.0.1.64/26');
    expect([resting(node), causes(node)]).toEqual([[], []]);
  });

  it('ends for each block that was probed without an answer, while other blocks still await their probe', () => {
    const node = heir();
    report(node, '10.0.1.192/26');
    expect(due(node)).toEqual(['10.0.1.0/25', '10.0.1.128/26']);
    report(node, '10.0.1.0/26', { answered: ['10.0.1.7'] });
    report(node, '10.0.1.64/26');
    report(node, '10.0.1.128/26');
    expect([resting(node), causes(node)]).toEqual([['10.0.1.0/26 resting'], ['answers']]);
  });

  it('continues for a probed block if its former owner was in contact during the probe', () => {
    const node = heir();
    extendHoldDowns(node.turn());
    report(node, '10.0.1.192/26');
    expect(resting(node)).toEqual([`${whole} resting`]);
  });

  it('gives priority to probing a block that another node has requested', () => {
    const turn = heir().turn();
    const wanted = [...turn.state.pools.values()].flatMap((pool) => {
      checkRequestedBlock(turn, pool, '10.0.1.128/26');
      checkRequestedBlock(turn, pool, '10.0.1.128/26');
      return prefixesToProbeFirst(turn.state, pool).map(formatPrefix);
    });
    expect(wanted).toEqual(['10.0.1.128/26']);
  });

  it.each(['b', 'c'])(
    'ends without a probe if its block is being handed over to member %s',
    (member) => {
      const node = heir('10.0.1.0/26', { promisedTo: { member, id: '0123456789abcdef' } });
      expect(due(node)).toEqual([]);
      node.advance(minute);
      expect(node.holdings).toEqual(['10.0.1.0/26 committed']);
    },
  );

  it.each([
    ['probe-failed', { failure: 'no ip' }],
    ['answers', { answered: ['10.0.1.70'], failure: 'no ip' }],
  ])(
    'continues for all blocks if the probe fails, and is reported with the cause %s',
    (cause, result) => {
      const node = heir();
      report(node, whole, result);
      expect([resting(node), causes(node)]).toEqual([[`${whole} resting`], [cause]]);
    },
  );

  it('is reported as extended, and not released, if its former owner is in contact during the probe', () => {
    const node = heir();
    const { state, env } = node.turn();
    expect(isHoldDownExtended(state, poolOf(node))).toBe(false);
    extendHoldDowns(node.turn());
    report(node, whole);
    expect([resting(node), causes(node)]).toEqual([[`${whole} resting`], ['contact']]);
    expect(isHoldDownExtended(state, poolOf(node))).toBe(true);
    expect(holdDownLeftMs(state, poolOf(node), env.nowMs)).toBe(2 * minute);
  });
});
