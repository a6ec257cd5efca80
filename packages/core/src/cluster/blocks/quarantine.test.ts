import { describe, expect, it } from 'vitest';
import type { Alarm } from '../contract/index.ts';
import { pool } from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import { raiseAlarm } from '../state/index.ts';
import { isServingAddresses } from './close.ts';
import { addHandoverBlock, keepHandoverBlock, withdrawHandoverBlock } from './handover.ts';
import { quarantine } from './quarantine.ts';
import { bringToPhase } from './testBlock.ts';

const block = '10.0.0.0/26';
const other = '10.0.9.0/26';

function alarm(code: Alarm['code']): Alarm {
  return { code, message: 'something is wrong' };
}

/** Quarantines the node, and returns the effects. */
function stopping(node: TestNode, code: Alarm['code']): readonly string[] {
  const turn = node.turn();
  quarantine(turn, '', alarm(code));
  return describeEffects(turn.effects);
}

describe('quarantine', () => {
  it('closes every open or opening block before it raises the alarm', () => {
    const node = bootedNode();
    bringToPhase(node.turn(), 'opening', other);
    expect(stopping(node, 'rolled-back')).toEqual([
      `closeBlock ${block}`,
      `closeBlock ${other}`,
      'alarm rolled-back',
    ]);
    expect([node.isQuarantined, isServingAddresses(node.turn().state)]).toEqual([true, false]);
  });

  it('leaves intact blocks open if its cause is a wiped run directory', () => {
    const node = bootedNode();
    expect(stopping(node, 'wiped')).toEqual(['alarm wiped']);
    expect(node.blocks).toEqual([`${block} open`]);
    expect(node.isQuarantined).toBe(true);
  });

  it('lets the agent finish starting if its cause is a wiped run directory, but not if it is a clone', () => {
    const boots = (code: Alarm['code']): boolean => {
      const node = new TestNode();
      bringToPhase(node.turn(), 'found', block);
      stopping(node, code);
      node.start({ isAlone: true });
      return node.isBooted;
    };
    expect([boots('wiped'), boots('clone')]).toEqual([true, false]);
  });
});

describe('a block that a node uses during a handover', () => {
  const borrowed = { pool: pool.name, prefix: '10.0.9.1/32' };

  it.each(['revoked', 'forgotten', 'clone', 'rolled-back', 'wiped'] as const)(
    'closes in every quarantine except after a wipe: %s',
    (code) => {
      const node = bootedNode();
      addHandoverBlock(node.turn(), borrowed, 'vm');
      expect(stopping(node, code).includes(`closeBlock ${borrowed.prefix}`)).toBe(code !== 'wiped');
    },
  );

  it('closes if its withdrawal fails during a quarantine', () => {
    const node = bootedNode();
    withdrawHandoverBlock(node.turn(), borrowed);
    stopping(node, 'revoked');
    const turn = node.turn();
    keepHandoverBlock(turn, borrowed);
    expect(turn.effects).toEqual([
      { type: 'closeBlock', ...borrowed, request: expect.any(Number) },
    ]);
  });
});

describe('a node whose run directory was wiped', () => {
  const waits = { type: 'wanted', pool: pool.name } as const;
  const lost = { type: 'wiped', pool: pool.name, prefix: block, lost: 'block' } as const;

  it('withdraws the lost block and opens a spare block instead', () => {
    const node = bootedNode();
    expect(node.apply(lost)).toContain('publishBlock 10.0.0.64/26');
    expect(node.blocks).toEqual([`${block} withdrawing`, '10.0.0.64/26 open']);
    expect([node.isQuarantined, node.alarms]).toEqual([true, ['wiped']]);
  });

  it('opens no block if it was also rolled back', () => {
    const node = bootedNode();
    stopping(node, 'rolled-back');
    expect([...node.apply(lost), ...node.apply(waits)].join()).not.toContain('publishBlock');
  });

  it('requests no space', () => {
    const asks = (node: TestNode): boolean =>
      [...node.connect('a'), ...node.apply(waits)].join().includes('request');
    expect(asks(bootedNode({ member: 'b' }))).toBe(true);
    const node = bootedNode({ member: 'b' });
    stopping(node, 'wiped');
    expect(asks(node)).toBe(false);
  });
});

describe('the alarm of a quarantine', () => {
  const messages = (node: TestNode, code: Alarm['code']): readonly string[] => {
    const turn = node.turn();
    quarantine(turn, '', alarm(code));
    return turn.effects.flatMap((effect) =>
      effect.type === 'event' && effect.event.type === 'alarm' ? [effect.event.alarm.message] : [],
    );
  };
  const used = { type: 'usage', blocks: [{ pool: pool.name, prefix: block, used: 3 }] } as const;

  it('counts the addresses that are still in use', () => {
    const node = bootedNode();
    node.applyRaw(used);
    expect(messages(node, 'clone')).toEqual([
      'something is wrong. 3 addresses are still in use here (in 1 block)',
    ]);
  });

  it('replaces a warning with the same code, and is raised once', () => {
    const node = bootedNode();
    node.applyRaw(used);
    raiseAlarm(node.turn(), '', alarm('clone'));
    expect(messages(node, 'clone')).toHaveLength(1);
    expect(messages(node, 'clone')).toEqual([]);
  });
});
