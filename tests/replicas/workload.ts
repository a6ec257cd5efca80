// Makes random calls on replicas, and records them. Few names share few addresses, so calls collide and addresses are reused.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@hedgerow/core/testing';
import type { IpamAllocation } from '@hedgerow/node-agent';
import type { Remote } from '../support/remote.ts';
import { pick } from '../support/shuffled.ts';
import type { Answered, Completed, Unconfirmed } from './history.ts';
import type { Program, Request } from './program.ts';

export const pool = 'vpn=10.8.0.0/28';
const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

/** The methods of each caller of a replica. One only reads, so that reads continue while changes wait for a quorum. */
const callers: readonly (readonly Request['method'][])[] = [
  ['lookup', 'list'],
  ['allocate', 'release'],
  ['allocate', 'release', 'lookup'],
];

/** After these codes, a change may still take effect. */
const unknownOutcomes = ['unconfirmed', 'stopped'];
/** After these codes, a change must never take effect. */
const outages = ['not-ready', 'aborted', 'left'];
const conflicts = ['taken', 'held'];

/** The history of a run. Its times are those of the test process. */
export interface Recording {
  readonly completed: (Completed & { readonly replica: string })[];
  readonly unconfirmed: Unconfirmed[];
  /** Crashes, malformed answers, and refusals that no fault explains. */
  readonly problems: string[];
}

/** Makes one call and records it. Returns whether it succeeded. */
export async function record(
  replica: string,
  remote: Remote<Program>,
  recording: Recording,
  request: Request,
): Promise<boolean> {
  const { method, name, requested } = request;
  const start = performance.now();
  const result = await remote.call('perform', request).catch((error) => {
    if (!remote.wasKilled()) throw error;
    return { ok: false, error: { code: 'stopped' } } as const;
  });
  if (result.ok) {
    recording.completed.push({
      ...answerTo(request, result.value),
      start,
      end: performance.now(),
      replica,
    });
  } else if (unknownOutcomes.includes(result.error.code)) {
    if (method === 'allocate' || method === 'release')
      recording.unconfirmed.push({ method, name, requested, start });
  } else if (![...outages, ...(requested ? conflicts : [])].includes(result.error.code)) {
    recording.problems.push(`${replica}: ${method} ${name}: ${JSON.stringify(result.error)}`);
  }
  return result.ok;
}

/** Calls a replica until its process ends. Resolves when every call is recorded. */
export async function callAtRandom(
  replica: string,
  remote: Remote<Program>,
  recording: Recording,
  random: Random,
): Promise<void> {
  async function runCaller(methods: readonly Request['method'][]): Promise<void> {
    try {
      while (!remote.wasKilled()) {
        await record(replica, remote, recording, drawRequest(methods, random));
        await sleep(random.below(100));
      }
    } catch (error) {
      recording.problems.push(`${replica}: ${error}`);
    }
  }

  await Promise.all(callers.map(runCaller));
}

function drawRequest(methods: readonly Request['method'][], random: Random): Request {
  const method = pick(random, methods);
  const isSpecific = method === 'allocate' && random.chance(0.3);
  return {
    method,
    name: pick(random, names),
    requested: isSpecific ? `10.8.0.${2 + random.below(4)}` : undefined,
    // Most calls outlast a takeover, so the library must retry them. A few are cancelled in flight.
    timeoutMs: random.chance(0.02) ? random.below(10) : 15_000,
  };
}

/** Throws if the answer is wrong in any state, as when it lists a name twice. */
function answerTo(request: Request, allocations: readonly IpamAllocation[]): Answered {
  const { method, name, requested } = request;
  const bindings = Object.fromEntries(allocations.map((each) => [each.name, each.address]));
  const address = bindings[name];
  if (method === 'list') {
    if (Object.keys(bindings).length === allocations.length) return { method, bindings };
  } else if (address === undefined) {
    if (method !== 'allocate' && allocations.length === 0) return { method, name, address };
  } else if (allocations.length === 1 && address === (requested ?? address)) {
    return { method, name, address };
  }
  throw new Error(`${JSON.stringify(request)} returned ${JSON.stringify(allocations)}`);
}
