/**
 * Keeps the roster in a Secret that no manifest contains, so that neither an upgrade nor a rollback empties it.
 * The roster names the uid of that Secret. Kubernetes gives a restored Secret a new uid, so a copy is recognized.
 */
import { gunzipSync, gzipSync } from 'node:zlib';
import { ok, type Result } from '@hedgerow/core';
import * as z from 'zod';
import {
  type KubernetesClient,
  openSecret,
  type Secret,
  secretValue,
  writeValue,
} from '../client/index.ts';
import { parseTimers, type TimerStore } from '../controller/index.ts';
import type { Roster } from './roster.ts';

/** The roster is compressed, because that of 5,000 nodes would exceed a Secret's 1 MiB. */
const dataKey = 'roster.json.gz';

const timersKey = 'timers.json';

const rosterSchema = z.object({
  network: z.string(),
  bindings: z.array(
    z.object({
      member: z.string(),
      name: z.string(),
      uid: z.string(),
      machineId: z.string(),
      address: z.string().optional(),
      generation: z.int(),
    }),
  ),
  unstarted: z.record(z.string(), z.array(z.string())).optional(),
  remainder: z.string().optional(),
  home: z.string().optional(),
});

/** The Secret as it was read. A damaged roster reads as none, so the manager then removes nothing. */
interface StoredRoster {
  readonly secret: Secret;
  readonly roster: Roster | undefined;
  /** False if the roster was written into another Secret, or by 0.5.0. Its Nodes may then be those of another Kubernetes cluster. */
  readonly isOfThisCluster: boolean;
}

/** The name of the roster's Secret. */
export function rosterSecretName(joinSecret: string): string {
  return `${joinSecret}-roster`;
}

/** Reads the roster, and creates its Secret if that is missing. Codes: those of the client. */
export async function readRoster(
  client: KubernetesClient,
  name: string,
): Promise<Result<StoredRoster>> {
  const secret = await openSecret(client, name);
  if (!secret.ok) return secret;
  const found = parseRoster(secret.value);
  if (found === undefined)
    return ok({ secret: secret.value, roster: undefined, isOfThisCluster: true });
  const { home, ...roster } = found;
  return ok({ secret: secret.value, roster, isOfThisCluster: home === secret.value.metadata.uid });
}

/** Stores the roster as that of this Kubernetes cluster, or removes it. Refused as `conflict` if the Secret has changed since it was read. */
export function writeRoster(
  client: KubernetesClient,
  { secret }: StoredRoster,
  roster: Roster | undefined,
): Promise<Result<void>> {
  const stored = roster && gzipSync(JSON.stringify({ ...roster, home: secret.metadata.uid }));
  return writeValue(client, secret, dataKey, stored ?? '');
}

/** Keeps the timers of `--forget-deleted-after` beside the roster. It writes only if they have changed. */
export function openTimers(client: KubernetesClient, name: string): TimerStore {
  let lastSecret: Secret | undefined;
  return {
    async read() {
      const read = await openSecret(client, name);
      if (!read.ok) return read;
      lastSecret = read.value;
      return ok(
        parseTimers(secretValue(lastSecret, timersKey)?.toString(), lastSecret.metadata.uid),
      );
    },
    async write(memory) {
      if (lastSecret === undefined) return ok(false);
      const text = JSON.stringify({ ...memory, home: lastSecret.metadata.uid });
      const written = await writeValue(client, lastSecret, timersKey, text);
      if (written.ok) return ok(true);
      return written.error.code === 'conflict' ? ok(false) : written;
    },
  };
}

function parseRoster(secret: Secret): z.infer<typeof rosterSchema> | undefined {
  try {
    return rosterSchema.parse(JSON.parse(`${gunzipSync(secretValue(secret, dataKey) ?? '')}`));
  } catch {
    return undefined;
  }
}
