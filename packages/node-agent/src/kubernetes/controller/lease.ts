/**
 * Leader election among controllers, with a Kubernetes Lease. The state that a successor needs is stored in the same
 * object, so only the leader writes it.
 */
import { ok } from '@hedgerow/core';
import type { ForgetHistory } from '../../member/forgetting/policy.ts';
import type { KubernetesClient } from '../client/index.ts';
import type { TimerStore } from './departures.ts';

/** A Kubernetes Lease: https://kubernetes.io/docs/reference/kubernetes-api/cluster-resources/lease-v1/ */
interface LeaseObject {
  readonly metadata?: {
    readonly name: string;
    readonly uid?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly acquireTime?: string;
    readonly renewTime?: string;
    readonly leaseTransitions?: number;
  };
}

const timersAnnotation = 'hedgerow.dev/memory';

/**
 * Gives a controller access to the Lease. `holder` is its unique name, and `durationMs` is how long the Lease lasts without
 * renewal.
 */
export function openLease(
  client: KubernetesClient,
  name: string,
  holder: string,
  durationMs: number,
): TimerStore {
  const path = `/apis/coordination.k8s.io/v1/namespaces/${client.namespace}/leases/${name}`;
  let lastLease: LeaseObject = {};
  /** Measure expiry on this process's clock, because the holder's clock may be wrong. */
  let lastChange = { text: '', sinceMs: 0 };
  return {
    async read() {
      const read = await client.request<LeaseObject>('GET', path);
      if (!read.ok) return read;
      lastLease = read.value;
      const { spec = {}, metadata = { name } } = lastLease;
      const { holderIdentity = '', renewTime = '' } = spec;
      const text = `${holderIdentity} ${renewTime}`;
      const nowMs = performance.now();
      if (text !== lastChange.text) lastChange = { text, sinceMs: nowMs };
      const isFree = holderIdentity === '' || nowMs - lastChange.sinceMs > durationMs;
      if (holderIdentity !== holder && !isFree) return ok(undefined);
      return ok(parseTimers(metadata.annotations?.[timersAnnotation], metadata.uid));
    },
    async write(memory) {
      const { metadata = { name }, spec = {}, ...rest } = lastLease;
      const annotations = {
        ...metadata.annotations,
        [timersAnnotation]: JSON.stringify({ ...memory, home: metadata.uid }),
      };
      // Pad the time to microseconds, as the Kubernetes API requires.
      const now = new Date().toISOString().replace('Z', '000Z');
      const isNewHolder = spec.holderIdentity !== holder;
      const written = await client.request('PUT', path, {
        ...rest,
        metadata: { ...metadata, annotations },
        spec: {
          ...spec,
          holderIdentity: holder,
          leaseDurationSeconds: Math.ceil(durationMs / 1000),
          acquireTime: isNewHolder ? now : spec.acquireTime,
          renewTime: now,
          leaseTransitions: (spec.leaseTransitions ?? 0) + (isNewHolder ? 1 : 0),
        },
      });
      if (written.ok) return ok(true);
      return written.error.code === 'conflict' ? ok(false) : written;
    },
  };
}

/**
 * Parses the stored state. It reads as empty if it is malformed, or was written into another object than `uid`, as before a restore.
 * Tracking of all Nodes then starts again.
 */
export function parseTimers(text: string | undefined, uid: string | undefined): ForgetHistory {
  try {
    const { gone, forgotten, home = uid } = JSON.parse(text ?? '') as Record<string, unknown>;
    if (home !== uid) return { gone: {}, forgotten: {} };
    return { gone: parseSecondsMap(gone), forgotten: parseSecondsMap(forgotten) };
  } catch {
    return { gone: {}, forgotten: {} };
  }
}

function parseSecondsMap(value: unknown): Readonly<Record<string, number>> {
  const entries = Object.entries(value ?? {});
  return Object.fromEntries(
    entries.filter((entry): entry is [string, number] => Number.isFinite(entry[1])),
  );
}
