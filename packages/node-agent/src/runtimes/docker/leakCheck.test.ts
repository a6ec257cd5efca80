// Which claims and reserved addresses a comparison with Docker finds unused. No I/O.
import { expect, it } from 'vitest';
import type { Held } from '../../containers/allocator/index.ts';
import { findLeaks } from './leakCheck.ts';

function claim(address: string, container: string): Held {
  const attachment = { container, interface: 'a.b' };
  const rest = { cidr: `${address}/24`, gateway: undefined, pool: 'lan', changedMs: 0 };
  return { address, attachment, ...rest };
}

const nobody = { inUse: new Set<string>(), reserved: new Set<string>() };
const [one, two] = [claim('10.0.0.4', 'm1'), claim('10.0.0.4', 'm2')];

it('the driver releases an address only if Docker lacks it in two consecutive comparisons', () => {
  const first = findLeaks([one], ['10.0.0.9'], nobody, new Set());
  expect(first).toMatchObject({ leakedAllocations: [], leakedReservations: [] });
  expect(findLeaks([one], ['10.0.0.9'], nobody, first.missing)).toMatchObject({
    leakedAllocations: [one],
    leakedReservations: ['10.0.0.9'],
  });
});

it('the driver needs two new comparisons with Docker if an address was in use in between, or has a new holder', () => {
  const first = findLeaks([one], [], nobody, new Set());
  const between = findLeaks([one], [], { ...nobody, inUse: new Set(['10.0.0.4']) }, first.missing);
  expect(between).toMatchObject({ leakedAllocations: [], missing: new Set() });
  expect(findLeaks([one], [], nobody, between.missing).leakedAllocations).toEqual([]);
  expect(findLeaks([two], [], nobody, first.missing).leakedAllocations).toEqual([]);
});
