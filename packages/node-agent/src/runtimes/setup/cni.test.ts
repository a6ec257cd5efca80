import { expect, it } from 'vitest';
import { FakeHost } from '../../cli/commands/up/testHost.ts';
import { findCni } from './cni.ts';
import { readCniFiles } from './cniFiles.ts';

it.each([
  [['nerdctl', 'ctr'], false, /^nerdctl /],
  [['ctr'], false, /^ctr /],
  [['ctr'], true, /^with containerd/],
  [[], false, /^with containerd/],
])(
  "up's example command uses only an installed program (installed: %j, other CNI networks: %s)",
  async (programs, hasOthers, example) => {
    const host = new FakeHost();
    host.state.programs = new Set(['containerd', ...programs]);
    if (hasOthers) host.write('/etc/cni/net.d/a.conf', '{"name":"a","type":"ptp"}');
    expect((await findCni(host, readCniFiles(host), false))[0]?.example).toMatch(example);
  },
);
