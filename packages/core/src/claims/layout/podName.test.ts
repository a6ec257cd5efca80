import { expect, test } from 'vitest';
import { createTestbed, smallPool } from '../testbed.ts';
import { podOf } from './podName.ts';

const container = { network: 'pods', containerId: 'c1', ifname: 'eth0' };

test('the pod name that the runtime passed is stored until DEL', () => {
  const bed = createTestbed({ pools: [smallPool('10.244.0.4/30')] });
  expect(podOf(bed.files, bed.place, container)).toBeUndefined();
  bed.add(container, { pod: 'default/web-1' });
  expect(podOf(bed.files, bed.place, container)).toBe('default/web-1');
  bed.del(container);
  expect(bed.leftoverPaths()).toEqual([]);
});

test('no pod name is stored if the ADD fails or the runtime passed none', () => {
  const bed = createTestbed({ pools: [smallPool()] });
  bed.add(container, { pod: 'default/web-1' });
  expect(bed.leftoverPaths()).toEqual([]);
  const other = createTestbed({ pools: [smallPool('10.244.0.4/30')] });
  other.add(container);
  expect(podOf(other.files, other.place, container)).toBeUndefined();
});
