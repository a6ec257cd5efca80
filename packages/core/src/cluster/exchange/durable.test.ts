import { expect, it } from 'vitest';
import type { SignedRecord } from '../../entries/types.ts';
import { applyDurableChange, durableKey, maxEstateWeightForNames } from '../../estate/durable.ts';
import type { Estate, Holding } from '../../estate/types.ts';
import type { Pool } from '../../pool/types.ts';
import { maxHoldings } from '../contract/index.ts';
import { fitGrantToCapacity, validBindings } from './durable.ts';

const key = durableKey('laptop');
const bound = { durableKeys: `${key}:5`, durableNames: 'laptop' };
const open: Holding = {
  pool: 'vpn',
  prefix: '10.0.0.0/29',
  version: 1,
  record: 'r',
  use: 'committed',
};
const bind = {
  kind: 'bindDurable',
  pool: 'vpn',
  block: open.prefix,
  key,
  offset: '5',
  durableName: 'laptop',
} as const;

function estateWith(others: number, other: Partial<Holding> = {}): Estate {
  const holdings = [open, ...new Array(others).fill({ ...open, prefix: '10.0.0.8/29', ...other })];
  const guardians = { epoch: 1, members: [] };
  return { member: 'alder', holdings, out: {}, in: {}, outbox: [], guardians, bootNonce: '' };
}

it('as a register fills up, it stores durable bindings with their names, then without, and then refuses them', () => {
  expect(fitGrantToCapacity(estateWith(1), bound)).toEqual(bound);
  expect(fitGrantToCapacity(estateWith(maxEstateWeightForNames), bound)).toEqual({
    ...bound,
    durableNames: '',
  });
  expect(fitGrantToCapacity(estateWith(maxHoldings), bound)).toBe(undefined);
});

it('a large register stores a durable binding by its key, without the name', () => {
  const changed = applyDurableChange(estateWith(maxEstateWeightForNames), bind);
  expect(changed.ok && changed.value.holdings[0]).toEqual({ ...open, durableKeys: `${key}:5` });
});

it('a register binds no second address to a name that was just inherited', () => {
  expect(applyDurableChange(estateWith(1, bound), bind)).toMatchObject({
    error: { code: 'overlap' },
  });
});

it.each([
  ['10.0.0.0/29', `${key}:7`, true],
  ['10.0.0.0/28', `${key}:7`, false],
  ['10.0.0.0/29', `${key}:8`, false],
  ['10.0.0.0/29', `${key}:07`, false],
  ['10.0.0.0/29', `${key}:7 ${key}-2:7`, false],
])(
  'for a grant of %s with the durable bindings %s, validBindings keeps the bindings: %s',
  (prefix, durableKeys, isValid) => {
    const pools = new Map([['vpn', { blockLength: 29 } as Pool]]);
    const record = { body: { pool: 'vpn', prefix } } as SignedRecord;
    expect('durableKeys' in validBindings({ pools }, { record, durableKeys })).toBe(isValid);
  },
);
