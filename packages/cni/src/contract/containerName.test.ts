import { stickyNameOf } from '@hedgerow/core/internal/claims';
import { expect, test } from 'vitest';

const vm42 = 'a'.repeat(42);

test.each([
  ['lab/db-0', 'lab/db-0'],
  ['lab/web-6d5f7c8b4-x2k9p', undefined],
  ['lab/virt-launcher-db-x7k2p', 'lab/virt-launcher-db-'],
  ['lab/virt-launcher-db-1-9wz4q', 'lab/virt-launcher-db-1-'],
  [`lab/virt-launcher-${vm42}-x7k2p`, `lab/virt-launcher-${vm42}-`],
  // Cut to 58 characters, without a hyphen before the suffix.
  [`lab/${'a'.repeat(50)}-2940962b7k2p`, undefined],
  [`lab/virt-launcher-${vm42}aax7k2p`, undefined],
  // An indexed Job keeps its index when it is cut.
  [`lab/${'a'.repeat(54)}-12-b7k2p`, undefined],
  [`lab/${'a'.repeat(61)}-2`, `lab/${'a'.repeat(61)}-2`],
  [`lab/${'a'.repeat(58)}-b7k2p`, `lab/${'a'.repeat(58)}-b7k2p`],
  ['lab/lighttpd', 'lab/lighttpd'],
  ['podman-b7k2p', 'podman-b7k2p'],
  // The VM's name may have been cut after a hyphen.
  [`lab/virt-launcher-${vm42}a-x7k2p`, undefined],
])('the sticky name of the pod %s is %s', (pod, name) => {
  expect(stickyNameOf(pod)).toBe(name);
});
