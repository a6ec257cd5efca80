/**
 * Lists this node's claims with their namespaces, cheaply enough to run every minute. A claim's record never changes,
 * so only the attachments whose directories changed are read again.
 */

import {
  type Attachment,
  attachmentPath,
  attachmentsPath,
  claimsOf,
  durableNetwork,
  type Files,
  type NamespaceSight,
  namesIn,
  networkPath,
  parseOwnerText,
  parseRecord,
  podOf,
  type RunPlace,
  recordPath,
} from '@hedgerow/core/internal/claims';
import { runInTurns, type Steps } from '../../support/turns.ts';

/** A claim, and the path of the namespace for which it was made. */
export interface ClaimWithNetns {
  readonly attachment: Attachment;
  readonly claim: string;
  /** The path of the network namespace, or '' if the ADD named none. */
  readonly netns: string;
  /** The identity of the namespace and of its directory, as the ADD observed them. */
  readonly sight?: NamespaceSight;
  readonly pool: string;
  /** When the claim was made, by the wall clock. */
  readonly createdAtMs: number;
  /** The name of the claim's pod or container, if the runtime supplied one. */
  readonly pod?: string;
}

interface CachedAttachment {
  /**
   * The directory's modification time. Undefined if it was so recent that a further change could have the same time.
   */
  readonly changedMs: number | undefined;
  readonly claims: readonly ClaimWithNetns[];
}

/** The coarsest resolution of file times that must be expected. */
const mtimeResolutionMs = 1_000;

/** Lists all claims but the durable ones. Calls may overlap. */
export type ClaimLister = () => Promise<readonly ClaimWithNetns[]>;

/** Returns a function that lists this node's claims, and caches what it has read between calls. */
export function createClaimLister(files: Files, place: RunPlace): ClaimLister {
  let cache = new Map<string, CachedAttachment>();
  function* list(): Steps<readonly ClaimWithNetns[]> {
    const next = new Map<string, CachedAttachment>();
    const claims: ClaimWithNetns[] = [];
    for (const network of namesIn(files, attachmentsPath(place))) {
      if (network === durableNetwork) continue;
      for (const name of namesIn(files, networkPath(place, network))) {
        yield;
        const attachmentKey = `${network}/${name}`;
        const found = readAttachment(files, place, attachmentKey, cache.get(attachmentKey));
        if (found === undefined) continue;
        next.set(attachmentKey, found);
        claims.push(...found.claims);
      }
    }
    cache = next;
    return claims;
  }
  return () => runInTurns(list());
}

function readAttachment(
  files: Files,
  place: RunPlace,
  text: string,
  before: CachedAttachment | undefined,
): CachedAttachment | undefined {
  const attachment = before?.claims[0]?.attachment ?? parseOwnerText(text);
  if (attachment === undefined) return undefined;
  const stat = files.lstat(attachmentPath(place, attachment));
  if (typeof stat === 'string') return undefined;
  if (before?.changedMs === stat.mtimeMs) return before;
  const claims = claimsOf(files, place, attachment);
  if (typeof claims === 'string') return undefined;
  const pod = podOf(files, place, attachment);
  const podField = pod === undefined ? {} : { pod };
  return {
    changedMs: Date.now() - stat.mtimeMs > mtimeResolutionMs ? stat.mtimeMs : undefined,
    claims: claims.flatMap((claim) => {
      const path = recordPath(place, attachment, claim);
      const link = files.readlink(path);
      const record = typeof link === 'string' ? undefined : parseRecord(link.target);
      const recordStat = files.lstat(path);
      if (record === undefined || typeof recordStat === 'string') return [];
      const { netns, pool, sight } = record;
      const observationField = sight === undefined ? {} : { sight };
      return [
        {
          attachment,
          claim,
          netns,
          pool,
          createdAtMs: recordStat.mtimeMs,
          ...observationField,
          ...podField,
        },
      ];
    }),
  };
}
