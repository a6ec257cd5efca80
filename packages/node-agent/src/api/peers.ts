/** The operations that do not apply to a peer of `openRanges`. */
import { type Result, refuse } from '@hedgerow/core';
import type { Operation } from './operation.ts';

const hostOnlyPaths = /^\/v1\/(address\/|gc$|run-dir\/|durable|migrations)/;

/** True for an operation on containers, the run directory or durable names. `doctor` may still read their reports. */
export function isForHostsOnly({ method, path }: Operation): boolean {
  return method === 'POST' && hostOnlyPaths.test(path);
}

/** Code: `not-applicable`. */
export function refuseOnPeer(): Result<never> {
  return refuse(
    'not-applicable',
    'This command does not apply to a peer of openRanges, which has no containers and no durable names. Only its program allocates and releases addresses. Run "hedgerow addr ls" to list them.',
  );
}
