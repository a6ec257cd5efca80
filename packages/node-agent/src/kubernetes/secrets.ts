/** Secrets that several pods may fill at once: the first one counts, and the others read what it wrote. */
import { ok, type Result } from '@hedgerow/core';
import type { KubernetesClient } from './client.ts';

/** A Secret as it was read. */
export interface Secret {
  readonly metadata: {
    readonly name: string;
    readonly resourceVersion: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  /** Base64, by key. */
  readonly data?: Readonly<Record<string, string>>;
}

/** One of this pod's namespace. */
export function readSecret(client: KubernetesClient, name: string): Promise<Result<Secret>> {
  return client.ask('GET', pathOf(client, name));
}

/** What it has under this key; undefined for nothing. */
export function valueIn({ data }: Secret, key: string): Buffer | undefined {
  const value = data?.[key];
  return value ? Buffer.from(value, 'base64') : undefined;
}

/** Sets one key. Refused as `conflict` where somebody changed the Secret since it was read. */
export async function writeValue(
  client: KubernetesClient,
  secret: Secret,
  key: string,
  value: Uint8Array | string,
): Promise<Result<void>> {
  const data = { ...secret.data, [key]: Buffer.from(value).toString('base64') };
  const path = pathOf(client, secret.metadata.name);
  const written = await client.ask('PUT', path, { ...secret, data });
  return written.ok ? ok(undefined) : written;
}

/** Sets one annotation. Refused as `conflict` if the Secret changed since it was read. */
export function annotate(
  client: KubernetesClient,
  secret: Secret,
  key: string,
  value: string,
): Promise<Result<Secret>> {
  const { metadata } = secret;
  const annotations = { ...metadata.annotations, [key]: value };
  const next = { ...secret, metadata: { ...metadata, annotations } };
  return client.ask('PUT', pathOf(client, metadata.name), next);
}

function pathOf({ namespace }: KubernetesClient, name: string): string {
  return `/api/v1/namespaces/${namespace}/secrets/${name}`;
}
