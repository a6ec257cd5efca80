/**
 * Reads and writes Kubernetes Secrets that several pods may fill at once. The first write wins, and the other pods read
 * its value.
 */
import { ok, type Result } from '@hedgerow/core';
import type { KubernetesClient } from './client.ts';

/** A Secret as it was read. */
export interface Secret {
  readonly metadata: {
    readonly name: string;
    readonly uid?: string;
    readonly resourceVersion: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  /** The Secret's values in base64, by key. */
  readonly data?: Readonly<Record<string, string>>;
}

/** Reads a Secret in this pod's namespace. */
export function readSecret(client: KubernetesClient, name: string): Promise<Result<Secret>> {
  return client.request('GET', pathOf(client, name));
}

/** The decoded value of a key. Undefined if it is missing or empty. */
export function secretValue({ data }: Secret, key: string): Buffer | undefined {
  const value = data?.[key];
  return value ? Buffer.from(value, 'base64') : undefined;
}

/**
 * Reads a Secret, and creates it empty if it is missing. It uses a server-side apply, because RBAC can limit that to
 * one name, but not a POST.
 */
export async function openSecret(client: KubernetesClient, name: string): Promise<Result<Secret>> {
  const read = await readSecret(client, name);
  if (read.ok || read.error.code !== 'not-found') return read;
  const empty = { apiVersion: 'v1', kind: 'Secret', metadata: { name } };
  return client.request('PATCH', `${pathOf(client, name)}?fieldManager=hedgerow`, empty);
}

/** Sets one key. Refused as `conflict` if the Secret has changed since it was read. */
export async function writeValue(
  client: KubernetesClient,
  secret: Secret,
  key: string,
  value: Uint8Array | string,
): Promise<Result<void>> {
  const data = { [key]: Buffer.from(value).toString('base64') };
  const written = await updateSecret(client, secret, { data });
  return written.ok ? ok(undefined) : written;
}

/** New values by key. Undefined removes the key. */
type Edits = Readonly<Record<string, string | undefined>>;

/** Edits data (base64) and annotations, and writes only if one differs. Refused as `conflict` if the Secret changed since it was read. */
export async function updateSecret(
  client: KubernetesClient,
  secret: Secret,
  { data, annotations }: { readonly data?: Edits; readonly annotations?: Edits },
): Promise<Result<Secret>> {
  const { metadata } = secret;
  const isApplied = (edits: Edits = {}, current: Edits = {}): boolean =>
    Object.entries(edits).every(([key, value]) => current[key] === value);
  if (isApplied(data, secret.data) && isApplied(annotations, metadata.annotations))
    return ok(secret);
  return client.request('PUT', pathOf(client, metadata.name), {
    ...secret,
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...annotations } },
    data: { ...secret.data, ...data },
  });
}

function pathOf({ namespace }: KubernetesClient, name: string): string {
  return `/api/v1/namespaces/${namespace}/secrets/${name}`;
}
