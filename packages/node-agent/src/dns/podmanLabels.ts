/** Reads the labels of Podman's containers, which the Podman driver fetches shortly after each start. */
import { existsSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { podmanLabelsPath } from '@hedgerow/core/internal/claims';
import type { Labels } from '../containers/composeLabels.ts';
import { listDirectory, textOrEmpty } from '../support/files.ts';
import type { ContainerTraits } from './compose.ts';
import { isStateful } from './stateful.ts';

/** After this long, a container whose labels have not arrived counts as having none. */
const labelTimeoutMs = 15_000;
/** The driver writes before the container has an address, so a file without an allocation stays this long. */
const retentionMs = 600_000;

function fileAgeMs(path: string): number {
  return Date.now() - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? -Infinity);
}

/** Returns a container's labels, or `pending` while the driver fetches them. Containers of other runtimes have none. */
export function readPodmanLabels(runDir: string, container: string): Labels | 'pending' {
  const path = podmanLabelsPath(runDir, container);
  // Look at the pending file first, because the driver renames it to the final one.
  const isPending = Math.abs(fileAgeMs(`${path}.pending`)) < labelTimeoutMs;
  if (!existsSync(path)) return isPending ? 'pending' : {};
  try {
    return { ...JSON.parse(textOrEmpty(path)) };
  } catch {
    return {};
  }
}

/** Returns a container's traits, if the driver has fetched them with its labels. */
export function readPodmanTraits(runDir: string, container: string): ContainerTraits | undefined {
  const text = textOrEmpty(`${podmanLabelsPath(runDir, container)}.details`).trim();
  try {
    const [labels, mounts, networks] = text.split(/\n+/).map((line) => JSON.parse(line));
    return {
      isStateful: isStateful(labels ?? {}, mounts ?? []),
      hasOwnNetwork: Object.keys(networks ?? {}).length > 1,
    };
  } catch {
    return undefined;
  }
}

/** Removes the old files of all containers but these. */
export function prunePodmanLabels(runDir: string, containers: readonly string[]): void {
  const prefix = podmanLabelsPath(runDir, '');
  const wanted = new Set(containers.map((container) => podmanLabelsPath(runDir, container)));
  for (const name of listDirectory(dirname(prefix))) {
    const path = join(dirname(prefix), name);
    if (
      name.startsWith(basename(prefix)) &&
      !wanted.has(path.replace(/\.details$/, '')) &&
      fileAgeMs(path) > retentionMs
    )
      rmSync(path, { force: true });
  }
}
