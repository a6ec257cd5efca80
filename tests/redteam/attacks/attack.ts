// What an attack gets to work with, and how it keeps going until its time is over.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Identity } from './identity.ts';

/** What an attacker knows. */
export interface AttackConfig {
  /** Multiaddrs of the agents, each with its own. */
  readonly targets: readonly string[];
  /** A join token of the cluster. Attacks without the pre-shared key ignore it. */
  readonly token: string;
  /** The source of the connections: a loopback address that nothing else uses. */
  readonly from: string;
  /** The member that attacks. Without it, each agent meets a different non-member. */
  readonly identity?: Identity;
}

/** Attacks until the signal aborts, and resolves to the number of attempts. */
type AttackRun = (signal: AbortSignal) => Promise<number>;

/** Makes ready, which may take a while. */
export type Attack = (config: AttackConfig) => Promise<AttackRun>;

/** Makes `perSecond` attempts a second, in batches every 20 ms, without waiting for their outcome. */
export async function repeatAtRate(
  signal: AbortSignal,
  perSecond: number,
  attempt: (n: number) => unknown,
): Promise<number> {
  const startMs = performance.now();
  let attempts = 0;
  while (!signal.aborted) {
    const due = ((performance.now() - startMs) / 1000) * perSecond;
    for (; attempts < due; attempts += 1) await attempt(attempts);
    await sleep(20);
  }
  return attempts;
}

/** Host and port of a multiaddr. */
export function hostAndPort(target: string): { readonly host: string; readonly port: number } {
  const [, , host = '', , port] = target.split('/');
  return { host, port: Number(port) };
}
