/** Which containers of this boot hold addresses and may live: read from the run directory, without an agent. */
import { defaultRunDir, listAttachments, ownerText, podOf, runPlace } from '@hedgerow/core/claims';
import { machineNamespaces, namespaceState } from '../../host/leaks/index.ts';
import { nodeFiles, readBootId } from '../../rundir/index.ts';

/** Where the run directory is. */
export interface RunPlaceOptions {
  /** Absolute path. Default `/run/hedgerow`. */
  readonly runDir?: string;
  /** Boot id of the machine; for tests. */
  readonly bootId?: string;
}

/** By the name of the pod where the runtime told it. One whose network namespace is gone has ended, whoever did not say so. */
export function livingHere({
  runDir = defaultRunDir,
  bootId = readBootId(),
}: RunPlaceOptions): readonly string[] {
  const place = runPlace(runDir, bootId);
  if (place === undefined) return [];
  const listed = listAttachments(nodeFiles, place);
  // No agent has run on this boot.
  if (listed === 'ENOENT' || listed === 'ENOTDIR') return [];
  if (typeof listed === 'string')
    return [`unknown containers (cannot read ${place.boot}: ${listed})`];
  return listed.flatMap(({ attachment, claims }) => {
    const mayLive = claims.some(
      ({ record }) =>
        record !== undefined && namespaceState(machineNamespaces, record.netns) !== 'gone',
    );
    return mayLive ? [podOf(nodeFiles, place, attachment) ?? ownerText(attachment)] : [];
  });
}
