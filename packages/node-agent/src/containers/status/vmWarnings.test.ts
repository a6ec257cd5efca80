import { warningText } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import { expect, it } from 'vitest';
import type { ClaimWithNetns } from '../leaks/claimList.ts';
import { vmWarnings } from './vmWarnings.ts';

const single: Pool = { name: 'lan', prefix: '10.0.0.0/24', blockLength: 32, subnet: 'pool' };
const sticky = { ...single, stickyMs: 60_000 };
const launcher = 'lab/virt-launcher-db-x7k2p';

function claim(pod: string, ifname = 'eth0', network = 'lan'): ClaimWithNetns {
  const attachment = { network, containerId: 'c1', ifname };
  return { attachment, claim: '', netns: '', pool: 'lan', createdAtMs: 0, pod };
}

it.each([
  [single, launcher, '"hedgerow pool set lan sticky=1d"'],
  [{ ...sticky, blockLength: 28 }, launcher, 'block=32,sticky=1d'],
  [{ ...single, prefix: 'fd00::/64', blockLength: 120 }, launcher, 'block=128,sticky=1d'],
  [sticky, `lab/virt-launcher-${'a'.repeat(44)}x7k2p`, 'shorter name'],
])(
  'the warning about a VM that cannot migrate safely names the remedy (%#)',
  (pool, pod, remedy) => {
    const [warning, ...others] = vmWarnings([pool], [claim(pod), claim(pod, 'eth0', 'other')]).map(
      warningText,
    );
    expect(warning).toContain(`${pod} has an address of pool lan`);
    expect(warning).toContain('live migration');
    expect(warning).toContain(remedy);
    expect(others).toEqual([]);
  },
);

it('there is no VM warning for a pool that supports handover, for the pod network, or for other pods', () => {
  expect(vmWarnings([sticky], [claim(launcher)])).toEqual([]);
  expect(vmWarnings([single], [claim(launcher, 'eth0', 'pods'), claim('lab/web-x7k2p')])).toEqual(
    [],
  );
});

it('there is no VM warning on a secondary network, where ADD refuses the migration', () => {
  expect(vmWarnings([single], [claim(launcher, 'pod16477688c0e')])).toEqual([]);
});
