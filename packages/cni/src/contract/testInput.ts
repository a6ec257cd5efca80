/** Test helpers for the parsers of a CNI request. */
import type { Result } from '@hedgerow/core';
import { createMemoryFiles } from '@hedgerow/core/internal/claims';
import type { Port } from '../port.ts';
import type { CniError } from './errors.ts';

/** A port with this environment and standard input, and nothing else. */
export function createTestPort(env: Readonly<Record<string, string>>, input: string = ''): Port {
  return {
    files: createMemoryFiles({ nowMs: () => 0 }),
    env: (name) => env[name],
    readInput: (maxBytes) => (input.length > maxBytes ? undefined : input),
    answer: () => true,
    log: () => undefined,
    append: () => undefined,
    nowMs: () => 0,
    wallMs: () => 0,
    uptimeSeconds: () => 0,
    sleepMs: () => undefined,
    randomId: () => '0'.repeat(32),
    uid: () => 0,
    bootId: () => '',
  };
}

/** Returns the parsed value, or else the error's code and message, such as "7: ipam must be an object". */
export function outcomeOf(result: Result<unknown, CniError>): unknown {
  return result.ok ? result.value : `${result.error.code}: ${result.error.msg}`;
}
