// Makes random calls on replicas, and records them. Few names share few addresses, so calls collide and addresses are reused.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@hedgerow/core/testing';
import type { IpamAllocation } from '@hedgerow/node-agent';
import type { Remote } from '../support/remote.ts';
import { pick } from '../support/shuffled.ts';
import { drawChange } from './changes.ts';
import type { AnsweredCall, CompletedCall, UnconfirmedChange } from './history.ts';
import type { Program, Request } from './program.ts';

export const pool = 'vpn=10.8.0.0/28';
const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

/** The methods of each caller of a replica. One only reads, so that reads continue while changes wait for a quorum. */
const callers: readonly (readonly Request['method'][])[] = [
  ['lookup', 'list'],
  ['allocate', 'update', 'release'],
  ['allocate', 'update', 'release', 'lookup'],
];

/** After these codes, a change may still take effect. */
const unknownOutcomeCodes = ['unconfirmed', 'stopped'];
/** After these codes, a change must never take effect. */
const outageCodes = ['not-ready', 'aborted', 'left'];

/** The history of a run. Its times are those of the test process. */
export interface Recording {
  readonly completed: (CompletedCall & { readonly replica: string })[];
  readonly unconfirmed: UnconfirmedChange[];
  /** Crashes, malformed answers, and refusals that no fault explains. */
  readonly problems: string[];
  /** While this is set, the random callers start no call. */
  isPaused?: boolean;
}

/** Makes one call and records it. Returns whether it succeeded. */
export async function callAndRecord(
  replica: string,
  remote: Remote<Program>,
  recording: Recording,
  request: Request,
): Promise<boolean> {
  const { method, name } = request;
  const start = performance.now();
  const result = await remote.call('perform', request).catch((error) => {
    if (!remote.wasKilled()) throw error;
    return { ok: false, error: { code: 'stopped' } } as const;
  });
  const end = performance.now();
  if (result.ok) {
    recording.completed.push({ ...answerTo(request, result.value), start, end, replica });
    return true;
  }
  const { code } = result.error;
  const isChange = method !== 'lookup' && method !== 'list';
  if (unknownOutcomeCodes.includes(code)) {
    if (isChange) recording.unconfirmed.push({ ...request, method, start, abandoned: end });
  } else if (isChange && conflictCodes(request).includes(code)) {
    recording.completed.push({ ...request, method, refusal: code, start, end, replica });
  } else if (!outageCodes.includes(code)) {
    recording.problems.push(`${replica}: ${method} ${name}: ${JSON.stringify(result.error)}`);
  }
  return false;
}

/** The refusals that other callers can cause. */
function conflictCodes({ method, requested, value }: Request): readonly string[] {
  if (method === 'release') return ['wrong-revision'];
  const taken = requested ? ['taken'] : [];
  if (method === 'update') return [...taken, 'unknown-name', 'name-taken', 'wrong-revision'];
  return requested || value !== undefined ? [...taken, 'held'] : [];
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
        if (!recording.isPaused)
          await callAndRecord(replica, remote, recording, drawRequest(methods, recording, random));
        await sleep(random.below(100));
      }
    } catch (error) {
      recording.problems.push(`${replica}: ${error}`);
    }
  }

  await Promise.all(callers.map(runCaller));
}

function drawRequest(
  methods: readonly Request['method'][],
  { completed }: Recording,
  random: Random,
): Request {
  const method = pick(random, methods);
  // Most calls outlast a takeover, so the library must retry them. A few are cancelled in flight.
  const timeoutMs = random.chance(0.02) ? random.below(10) : 15_000;
  if (method === 'lookup' || method === 'list')
    return { method, name: pick(random, names), timeoutMs };
  return { ...drawChange(method, names, completed, random), timeoutMs };
}

/** Throws if the answer is wrong in any state, as when it lists a name twice. */
function answerTo(request: Request, allocations: readonly IpamAllocation[]): AnsweredCall {
  const { method, newName = request.name } = request;
  const bindings = Object.fromEntries(
    allocations.map(({ name, address, value, revision }) => [name, { address, value, revision }]),
  );
  const held = bindings[newName];
  if (method === 'list') {
    if (Object.keys(bindings).length === allocations.length) return { method, bindings };
  } else if (allocations.length === (held ? 1 : 0)) {
    return { ...request, method, held };
  }
  throw new Error(`${JSON.stringify(request)} returned ${JSON.stringify(allocations)}`);
}
