/** Decides which names of pods and containers keep an address, and binds those of running containers. */

import { readAnsweredMarker } from '../layout/addOutcome.ts';
import { type Attachment, onlyInterface } from '../layout/attachment.ts';
import { listEntries, ownerOf } from '../layout/list.ts';
import type { RunPlace } from '../layout/paths.ts';
import { podOf } from '../layout/podName.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import type { Files } from '../types.ts';
import { bindSticky, nameKey, readStickyAddress, readStickyKey } from './stickyLinks.ts';

/** Kubernetes cuts the prefix of a generated name to 58 characters, and adds five. */
const maxGeneratedLength = 63;

/**
 * True for `namespace/pod` of a Deployment, a DaemonSet or a Job. Kubernetes generates the suffix, so the next pod has
 * another name and no address is kept for it. Controllers end the prefix with a hyphen, which is missing only if the
 * prefix was truncated. Source: `SimpleNameGenerator` of k8s.io/apiserver.
 */
function hasGeneratedName(pod: string): boolean {
  const slash = pod.indexOf('/');
  const length = pod.length - slash - 1;
  if (slash < 0 || length < 7 || length > maxGeneratedLength) return false;
  if (length < maxGeneratedLength && pod.at(-6) !== '-') return false;
  return /^[bcdfghjklmnpqrstvwxz2456789]{5}$/.test(pod.slice(-5));
}

/** A pod's primary interface. A VM that can migrate is normally behind masquerade there, and does not use the pod's address. */
export const primaryInterface = 'eth0';

/** True for `namespace/pod` of a KubeVirt VM. */
export function isVmLauncher(pod: string): boolean {
  return pod.includes('/virt-launcher-') && hasGeneratedName(pod);
}

/**
 * Returns a pod's sticky name, or undefined if the pod that replaces it will have a different name.
 *
 * KubeVirt generates the name of a VM's pod from the prefix `virt-launcher-<vm>-`, so that prefix is the sticky name. A
 * prefix that Kubernetes may have truncated is not used, because several VMs could share it.
 */
export function stickyNameOf(pod: string): string | undefined {
  if (!hasGeneratedName(pod)) return pod;
  const prefix = pod.slice(0, -5);
  return /\/virt-launcher-.{1,42}-$/.test(prefix) ? prefix : undefined;
}

/** Removes the task id that Swarm appends to a service and slot (`web.1`), because Swarm never uses that id again. */
export function withoutTaskId(container: string): string {
  return container.replace(/\.[\da-z]{25}$/, '');
}

/**
 * Binds the addresses of running containers to their names in a pool that has become sticky, in small steps. Of two
 * containers with one name, the first that is found gets it. Safe to repeat: it replaces no link in `kept/`.
 */
export function* bindRunningContainers(
  files: Files,
  place: RunPlace,
  pool: Pick<OpenPool, 'name' | 'prefix'>,
): Generator<void, void> {
  for (const entry of listEntries(files, place)) {
    yield;
    if (entry.pool !== pool.name || readStickyKey(files, place, pool.name, entry.address) !== '')
      continue;
    const owner = ownerOf(files, place, entry);
    const answeredMarker = owner && readAnsweredMarker(files, place, owner);
    if (owner === undefined || answeredMarker === undefined) continue;
    const key = answeredMarker.key ?? stickyKeyFromPodName(owner, podOf(files, place, owner));
    if (key !== '' && readStickyAddress(files, place, pool, key) === undefined)
      bindSticky(files, place, pool.name, entry.address, key);
  }
}

/**
 * Derives the sticky key from the display name, as the plugin and the Docker driver do. Release 0.1.2 stored no key.
 */
function stickyKeyFromPodName(owner: Attachment, pod: string | undefined): string {
  if (pod === undefined || owner.ifname === onlyInterface) return '';
  if (owner.network === 'docker') return nameKey(owner, withoutTaskId(pod));
  const name = stickyNameOf(pod);
  return name === undefined ? '' : nameKey(owner, `${name}:${owner.ifname}`);
}
