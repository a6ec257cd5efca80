// Which prefix an estate grants, and which block it opens, when it has a choice.
import { describe, expect, it } from 'vitest';
import { covers, formatPrefix, prefixOf, splitInto } from '../address/index.ts';
import type { Pool } from '../pool/types.ts';
import {
  applyChange,
  firstEstate,
  grantBody,
  type Holding,
  pickCommit,
  pickGrant,
  pickOutside,
  reserveBlocks,
  reservedBlock,
} from './index.ts';

const pool: Pool = { name: 'p', prefix: '10.0.0.0/24', blockLength: 28, subnet: 'pool' };

function reserve(...prefixes: readonly string[]): ReturnType<typeof firstEstate> {
  const holdings = prefixes.map((prefix, index): Holding => {
    return { pool: 'p', prefix, version: 1, record: `r${index}`, use: 'reserve' };
  });
  return firstEstate('a', holdings);
}

describe('a grant', () => {
  it('comes out of the smallest piece that is large enough, the first of equal ones', () => {
    const estate = reserve('10.0.0.0/28', '10.0.0.32/27', '10.0.0.96/27', '10.0.0.128/25');
    expect(pickGrant(estate, pool, 27)).toBe('10.0.0.32/27');
    expect(pickGrant(estate, pool, 26)).toBe('10.0.0.192/26');
    expect(pickGrant(estate, pool, 28)).toBe('10.0.0.0/28');
  });

  it('takes the first of the largest pieces if none has the requested size', () => {
    const small = ['10.0.0.0/28', '10.0.0.64/28', '10.0.0.96/28'];
    const large = ['10.0.0.32/27', '10.0.0.128/27', '10.0.0.192/27'];
    expect(pickGrant(reserve(...small, ...large), pool, 25)).toBe('10.0.0.32/27');
  });

  it('leaves the donor its minimum reserve, and is not made if only that remains', () => {
    const estate = reserve('10.0.0.0/24');
    const given = [0, 8, 9, 12, 15, 16, 17].map((keep) => pickGrant(estate, pool, 24, keep));
    expect(given.slice(0, 2)).toEqual(['10.0.0.128/25', '10.0.0.128/25']);
    expect(given.slice(2, 4)).toEqual(['10.0.0.192/26', '10.0.0.192/26']);
    expect(given.slice(4)).toEqual(['10.0.0.240/28', undefined, undefined]);
  });

  it('uses only reserve of the requested pool', () => {
    const other: Pool = { ...pool, name: 'q' };
    expect(pickGrant(reserve('10.0.0.0/24'), other, 24)).toBeUndefined();
  });
});

describe('pickCommit', () => {
  it('picks the first block of the reserve, or none if the reserve is empty', () => {
    expect(pickCommit(reserve('10.0.0.0/24'), pool)).toBe('10.0.0.0/28');
    expect(pickCommit(firstEstate('a', []), pool)).toBeUndefined();
  });
});

describe('the body of a grant', () => {
  it('lists the records of its parts as sorted predecessors, and has a version above theirs', () => {
    const part = (prefix: string, record: string, version: number): Holding => {
      return { pool: 'p', prefix, version, record, use: 'reserve' };
    };
    const parts = [part('10.0.0.0/28', 'z', 3), part('10.0.0.16/28', 'b', 9)];
    const rest = [part('10.0.0.32/28', 'm', 4), part('10.0.0.48/28', 'z', 3)];
    const estate = firstEstate('a', [...parts, ...rest]);
    expect(grantBody(estate, 'net', 'p', '10.0.0.0/26', 'b')).toEqual({
      network: 'net',
      pool: 'p',
      prefix: '10.0.0.0/26',
      version: 10,
      owner: 'b',
      predecessors: ['b', 'm', 'z'],
      kind: 'grant',
    });
  });
});

describe('picking space from the reserve', () => {
  it('grants about the requested size and at most half of the reserve, except for the last block', () => {
    expect(pickGrant(reserve('10.0.0.0/24'), pool, 24)).toBe('10.0.0.128/25');
    expect(pickGrant(reserve('10.0.0.0/24'), pool, 27)).toBe('10.0.0.224/27');
    expect(pickGrant(reserve('10.0.0.0/24'), pool, 32)).toBe('10.0.0.240/28');
    expect(pickGrant(reserve('10.0.0.16/28'), pool, 24)).toBe('10.0.0.16/28');
    expect(pickGrant(firstEstate('a', []), pool, 24)).toBeUndefined();
  });

  it('combines adjacent holdings of at most 16 records into one grant', () => {
    const pieces = [...splitInto(prefixOf('10.0.0.0/16'), 22)].map(
      (prefix, index): Holding => ({
        pool: 'big',
        prefix: formatPrefix(prefix),
        version: index,
        record: `r${String(index).padStart(2, '0')}`,
        use: 'reserve',
      }),
    );
    const big: Pool = { name: 'big', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' };
    const estate = firstEstate('a', pieces);
    const prefix = pickGrant(estate, big, 16) as string;
    expect(prefix).toBe('10.0.192.0/18');
    const body = grantBody(estate, 'net', 'big', prefix, 'b');
    expect(body.predecessors).toHaveLength(16);
    expect(body.version).toBe(64);
    expect([...body.predecessors].sort()).toEqual(body.predecessors);
  });

  it('opens a block of the smallest piece first', () => {
    const estate = firstEstate('a', [
      { pool: 'p', prefix: '10.0.0.0/25', version: 1, record: 'x', use: 'reserve' },
      { pool: 'p', prefix: '10.0.0.192/28', version: 1, record: 'y', use: 'reserve' },
    ]);
    expect(pickCommit(estate, pool)).toBe('10.0.0.192/28');
  });

  it('never grants more than half, even where the block count exceeds a safe integer', () => {
    const holding: Holding = {
      pool: 'six',
      prefix: 'fd00::/48',
      version: 1,
      record: 'x',
      use: 'reserve',
    };
    const six: Pool = { name: 'six', prefix: 'fd00::/48', blockLength: 122, subnet: 'pool' };
    expect(reserveBlocks([holding], 'six', 122)).toBe(Number.MAX_SAFE_INTEGER);
    const estate = firstEstate('a', [holding]);
    expect(pickGrant(estate, six, 49)).toBe('fd00:0:0:8000::/49');
    // One block of 2^74 is in use: half of the rest is less than a /49.
    const block = 'fd00::/122';
    const used = applyChange(estate, { kind: 'commit', pool: 'six', block });
    expect(used.ok && pickGrant(used.value, six, 49)).toBe('fd00:0:0:4000::/50');
  });
});

describe('picking a block for a network with exclusions', () => {
  const outside = (
    estate: ReturnType<typeof reserve>,
    excluded: readonly string[],
    isUsable: (block: string) => boolean = (block) =>
      !excluded.some((one) => covers(prefixOf(one), prefixOf(block))),
  ): string | undefined =>
    pickOutside(estate, pool, excluded.map(prefixOf), (block) => isUsable(formatPrefix(block)));

  it('returns the first usable block of the smallest piece that has one', () => {
    const estate = reserve('10.0.0.0/26', '10.0.0.128/27');
    expect(outside(estate, [])).toBe('10.0.0.128/28');
    expect(outside(estate, ['10.0.0.128/28'])).toBe('10.0.0.144/28');
    expect(outside(estate, ['10.0.0.128/27'])).toBe('10.0.0.0/28');
    expect(outside(estate, ['10.0.0.128/25', '10.0.0.0/27'])).toBe('10.0.0.32/28');
    expect(outside(estate, ['10.0.0.128/25', '10.0.0.0/27', '10.0.0.32/28'])).toBe('10.0.0.48/28');
  });

  it('returns nothing if the reserve is excluded, unusable, or smaller than a block', () => {
    expect(outside(reserve('10.0.0.0/26'), ['10.0.0.0/24'])).toBeUndefined();
    expect(outside(reserve('10.0.0.0/28'), [], () => false)).toBeUndefined();
    expect(outside(reserve('10.0.0.0/29'), [])).toBeUndefined();
    expect(outside(reserve('10.0.0.0/28'), [])).toBe('10.0.0.0/28');
  });

  it('does not examine blocks that are entirely excluded', () => {
    const seen: string[] = [];
    const isUsable = (block: string): boolean => seen.push(block) > 9;
    outside(reserve('10.0.0.0/26'), ['10.0.0.32/27', '10.9.0.0/16'], isUsable);
    expect(new Set(seen)).toEqual(new Set(['10.0.0.0/28', '10.0.0.16/28']));
  });
});

it('a block counts as reserve if all its parts are, whatever records they have', () => {
  const estate = reserve('10.0.0.0/29', '10.0.0.8/29', '10.0.0.32/29');
  const named = (block: string): string | undefined => reservedBlock(estate, pool, prefixOf(block));
  expect(named('10.0.0.0/28')).toBe('10.0.0.0/28');
  expect([named('10.0.0.32/28'), named('10.0.0.16/28')]).toEqual([undefined, undefined]);
});
