// Imitates a Kubernetes volume.

import { chmodSync, readdirSync } from 'node:fs';

/** Changes the modes as Kubernetes does when it mounts a volume with `fsGroup`. */
export function applyFsGroup(directory: string): void {
  chmodSync(directory, 0o2770);
  for (const file of readdirSync(directory)) chmodSync(`${directory}/${file}`, 0o660);
}
