/** Gives running containers their names in a pool that has become sticky. Safe to repeat: it replaces no link in `kept/`. */

import { type Attachment, onlyInterface } from './attachment.ts';
import { answeredAs } from './ending.ts';
import { keepFor, keptFor, keyOf, nameKey } from './kept.ts';
import { lastingName, withoutTaskId } from './lastingNames.ts';
import type { RunPlace } from './layout.ts';
import { listEntries, ownerOf } from './list.ts';
import { podOf } from './podName.ts';
import type { OpenPool } from './poolFile.ts';
import type { Files } from './types.ts';

/** In small steps. Of two containers with one name, the first that is found gets it. */
export function* keepRunning(
  files: Files,
  place: RunPlace,
  pool: Pick<OpenPool, 'name' | 'prefix'>,
): Generator<void, void> {
  for (const entry of listEntries(files, place)) {
    yield;
    if (entry.pool !== pool.name || keyOf(files, place, pool.name, entry.address) !== '') continue;
    const owner = ownerOf(files, place, entry);
    const answered = owner && answeredAs(files, place, owner);
    if (owner === undefined || answered === undefined) continue;
    const key = answered.key ?? derivedKey(owner, podOf(files, place, owner));
    if (key !== '' && keptFor(files, place, pool, key) === undefined)
      keepFor(files, place, pool.name, entry.address, key);
  }
}

/** Release 43d9bbca recorded only what people call a container. The plugin and the Docker driver derive the name from that. */
function derivedKey(owner: Attachment, pod: string | undefined): string {
  if (pod === undefined || owner.ifname === onlyInterface) return '';
  if (owner.network === 'docker') return nameKey(owner, withoutTaskId(pod));
  const name = lastingName(pod);
  return name === undefined ? '' : nameKey(owner, `${name}:${owner.ifname}`);
}
