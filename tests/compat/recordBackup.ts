// For `record.ts`: a backup of `openIpam`, which the release's library makes in this process.

import { type ReleaseBuild, releaseLibrary } from '../support/releases.ts';
import type { RecordedBackup } from './recording.ts';

/** Exports a cluster with one name, and with an added pool, which is a fallback. `stateDir` must be empty. */
export async function recordBackup(build: ReleaseBuild, stateDir: string): Promise<RecordedBackup> {
  const { must, openIpam } = releaseLibrary(build);
  const pools = ['vpn=10.52.0.0/24'];
  const ipam = must(await openIpam({ stateDir, pools, create: true, listen: [] }));
  try {
    must(await ipam.setPool('spare=10.53.0.0/24'));
    const addresses = must(await ipam.allocate('laptop')).map(({ address }) => address);
    return { text: must(await ipam.export()), name: 'laptop', addresses };
  } finally {
    await ipam.close();
  }
}
