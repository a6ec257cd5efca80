import { describe, expect, it } from 'vitest';
import { waiting } from '../../diagnostics/index.ts';
import { isClosable } from '../blocks/index.ts';
import type { Message, SurveyAnswer } from '../contract/index.ts';
import { buildSurveyAnswer } from '../exchange/index.ts';
import { founder, grantRecord, pool, root } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { sliceOf } from '../state/index.ts';

const block = { pool: pool.name, prefix: '10.0.0.0/26' } as const;

describe('a donor whose last block is requested for a waiting container', () => {
  const request: Message = {
    type: 'request',
    pool: pool.name,
    length: 26,
    needed: true,
    inCounter: 0,
    block: block.prefix,
    isWaiting: true,
  };
  function donor(): TestNode {
    const record = bootedNode().estate.holdings[0]?.record ?? '';
    const holdings = [{ ...block, version: root.version, record, use: 'committed' } as const];
    const node = bootedNode({ past: { holdings } });
    node.connect('b');
    return node;
  }

  it('refuses while the block has only just opened', () => {
    expect(donor().receive('b', request)).toEqual(['b: refusal no-reserve']);
  });

  it('closes it, and grants it without another request', () => {
    const node = donor();
    node.advance(1_000);
    expect(node.receive('b', request)).toEqual([`withdrawBlock ${block.prefix}`]);
    expect(node.apply({ type: 'withdrawn', ...block })).toContain(`b: grant 1 of ${block.prefix}`);
  });

  /** A donor at which a container has got a block of the pool `other`, 1 s after the requested block opened. */
  function donorAwaiting(other: string): TestNode {
    const node = donor();
    node.advance(1_000);
    const { blocks } = sliceOf(node.turn().state, 'blocks');
    for (const each of [...blocks.values()])
      blocks.set(other, { ...each, pool: other, isAwaited: true, openedAtMs: node.clock.nowMs });
    return node;
  }

  it("keeps the block for a local dual-stack container only if that container's other pool has a name that sorts later", () => {
    const closes = (other: string): boolean =>
      isClosable(donorAwaiting(other).turn(), block.pool, block.prefix);
    expect([closes('0-earlier'), closes('z-later')]).toEqual([true, false]);
  });

  it('refuses if a container took an address first', () => {
    const node = donor();
    node.advance(1_000);
    node.receive('b', request);
    expect(node.apply({ type: 'published', ...block })).toContain('b: refusal no-reserve');
    expect(node.holdings).toEqual([`${block.prefix} committed`]);
  });
});

it('a survey reply counts reserve whose record is not in the set yet as soon available', () => {
  const holdings = [
    {
      ...block,
      prefix: '10.0.0.0/25',
      version: 2,
      record: 'f'.repeat(64),
      use: 'reserve',
    } as const,
  ];
  const turn = bootedNode({ past: { holdings } }).turn();
  // It has begun to open the first block.
  expect(buildSurveyAnswer(turn, pool, [])).toMatchObject({ reserve: [], moving: 62 + 64 });
});

const none = { reserve: [], idle: [], moving: 0, cooling: 0, cooldownMs: 0, stranded: 0, held: 0 };

/** Lets a container wait until the node surveys the owners, and returns the survey's id. */
function beginSurvey(node: TestNode): number {
  node.apply({ type: 'wanted', pool: pool.name });
  node.clock.nowMs += 100;
  const [id = -1] = node
    .applyRaw({ type: 'tick' })
    .flatMap((each) =>
      each.type === 'send' && each.message.type === 'survey' ? [each.message.id] : [],
    );
  return id;
}

it.each<[string, Partial<SurveyAnswer>, string]>([
  ['has nothing', {}, 'full'],
  ['owns less than the view says', { owned: 65_472 }, 'requesting'],
  ['is closing a block', { moving: 1 }, 'requesting'],
  ['has a partly used block', { stranded: 3 }, 'stranded'],
  ['has a block in cooldown', { stranded: 3, cooling: 1, cooldownMs: 9_000 }, 'cooldown'],
])(
  'if the only owner %s and answers a survey with %j, the node reports the waiting cause "%s"',
  (_, stock, cause) => {
    const node = bootedNode({ member: 'new' });
    node.connect(founder);
    const id = beginSurvey(node);
    node.receive(founder, { type: 'stock', pool: pool.name, id, ...none, owned: 65_536, ...stock });
    expect(node.waiting.find(({ code }) => code === 'space')?.cause).toBe(cause);
  },
);

it('a node skips an offered block that another node has taken meanwhile', () => {
  const node = bootedNode({ member: 'new' });
  node.connect(founder);
  node.connect('b');
  const id = beginSurvey(node);
  const [first, taken, last] = ['10.0.1.0/26', '10.0.2.0/26', '10.0.3.0/26'] as const;
  const stock = { ...none, owned: 65_536, reserve: [first], idle: [taken, last] };
  node.receive(founder, { type: 'stock', pool: pool.name, id, ...stock });
  const requested = () => [...node.turn().state.sought.values()].map((each) => each.block);
  expect(requested()).toEqual([first]);

  node.receiveGossip(grantRecord(taken, 'b'));
  const why = { reason: 'no-reserve', message: '', hint: { left: 0, better: [] } } as const;
  const refusal = { type: 'refusal', pool: pool.name, ...why } as const;
  node.receive(founder, { ...refusal, block: first });
  expect(requested()).toEqual([last]);
  node.receive(founder, { ...refusal, block: last });
  expect(requested()).toEqual([]);
});

it.each([
  [60, false],
  [61, true],
])(
  'withheld and excluded addresses both count towards a full block: with %i in use, a survey starts: %s',
  (used, isFull) => {
    const prefix = '10.0.0.64/26';
    const node = bootedNode({ member: 'b' });
    node.connect(founder);
    node.receive(founder, { type: 'grant', counter: 1, record: grantRecord(prefix, 'b') });
    node.apply({ type: 'withheld', pool: pool.name, prefixes: ['10.0.0.66/31'] });
    node.apply({ type: 'usage', blocks: [{ pool: pool.name, prefix, used }] });
    node.advance(2_000);
    node.apply({ type: 'wanted', pool: pool.name, excluded: ['10.0.0.127/32'] });
    node.clock.nowMs += 100;
    const effects = node.applyRaw({ type: 'tick' });
    expect(effects.some((each) => each.type === 'send' && each.message.type === 'survey')).toBe(
      isFull,
    );
  },
);

it('an heir whose only free addresses are in hold-down says when that ends', () => {
  const record = bootedNode().estate.holdings[0]?.record ?? '';
  const holdings = [
    {
      pool: pool.name,
      prefix: pool.prefix,
      version: root.version,
      record,
      use: 'resting',
    } as const,
  ];
  const node = bootedNode({ past: { holdings } });
  node.apply({ type: 'wanted', pool: pool.name });
  node.advance(1_000);
  expect(node.waiting.find(({ code }) => code === 'space')).toMatchObject({
    cause: 'hold-down',
    message: expect.stringContaining('stay unused for another 24 h'),
  });
});

it.each([
  [false, '`hedgerow pool grow lan CIDR`'],
  [true, '`hedgerow pool set lan range+=FIRST-LAST`'],
])('the message for a full pool (with ranges: %s) suggests %s', (hasRanges, command) => {
  const args = { pool: 'lan', free: 0, isRestricted: false, hasRanges };
  expect(waiting('space', 'full', args).message).toContain(command);
});
