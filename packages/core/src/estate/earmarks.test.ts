import { expect, it } from 'vitest';
import { must } from '../result.ts';
import { applyChange } from './change.ts';
import { firstEstate } from './estate.ts';

const [pool, block] = ['vms', '10.0.0.4/32'];
const promisedTo = { member: 'birch', id: 'one' };
const holding = { pool, prefix: block, version: 1, record: 'r', use: 'committed' } as const;
const open = firstEstate('alder', [holding]);
const promised = must(applyChange(open, { kind: 'promise', pool, block, promisedTo }));

it('only a committed block can be set aside for a handover, and only for one at a time', () => {
  const reserve = firstEstate('alder', [{ ...holding, use: 'reserve' }]);
  const promise = {
    kind: 'promise',
    pool,
    block,
    promisedTo: { ...promisedTo, id: 'two' },
  } as const;
  expect([reserve, promised].map((estate) => applyChange(estate, promise).ok)).toEqual([
    false,
    false,
  ]);
});

it('a block in a handover can be released only after that same handover is cancelled', () => {
  const cancel = { kind: 'cancelPromise', pool, block, promisedTo } as const;
  expect(applyChange(promised, { kind: 'release', pool, block }).ok).toBe(false);
  expect(applyChange(promised, { ...cancel, promisedTo: { ...promisedTo, id: 'two' } }).ok).toBe(
    false,
  );
  expect(must(applyChange(promised, cancel))).toEqual(open);
  expect(must(applyChange(promised, { ...cancel, rest: true })).holdings).toEqual([
    { ...holding, use: 'resting' },
  ]);
});

it('a block keeps its handover through a hold-down, and is not merged with its neighbour', () => {
  const resting = { ...holding, use: 'resting' } as const;
  const heir = firstEstate('cedar', [
    { ...resting, promisedTo },
    { ...resting, prefix: '10.0.0.5/32' },
  ]);
  const { holdings } = must(applyChange(heir, { kind: 'rested', pool, prefix: block }));
  expect(holdings).toMatchObject([{ use: 'committed', promisedTo }, { use: 'resting' }]);
});
