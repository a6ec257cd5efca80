/**
 * A cluster that is made before anybody can say whether it is the one: several machines may found at once, and each may be killed
 * at any moment. It waits in a folder of the state directory, where it counts for nothing, until the token that all others get
 * is known to be its own.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result } from '@hedgerow/core';
import type { NetworkId } from '@hedgerow/core/crypto';
import { checkUnused, moveState, prepareStateDirectory } from '../../store/index.ts';
import { type Born, bornIn } from './born.ts';
import { type Founded, type InitOptions, initCluster } from './initCluster.ts';

/** Where the state of such a cluster is. */
export function foundingPath(stateDir: string): string {
  return join(stateDir, 'founding');
}

/** Makes one, in place of an earlier one that came to nothing. Codes: those of `initCluster`. */
export function foundAside(options: InitOptions): Result<Founded> {
  const { stateDir } = options;
  const prepared = prepareStateDirectory(stateDir);
  if (!prepared.ok) return prepared;
  const unused = checkUnused(stateDir);
  if (!unused.ok) return unused;
  const aside = foundingPath(stateDir);
  rmSync(aside, { recursive: true, force: true });
  return initCluster({ ...options, stateDir: aside });
}

/**
 * The cluster of this network is the one that all others join. Where it was founded here this node is its first member from now
 * on; any other one is dropped, and undefined returned.
 */
export function settleFounding(stateDir: string, network: NetworkId): Result<Born | undefined> {
  const aside = foundingPath(stateDir);
  if (!existsSync(aside)) return ok(undefined);
  const founded = bornIn(aside);
  // Another process may be at it in this moment: nothing is dropped that may be the one.
  if (!founded.ok) return founded;
  const isTheOne = founded.value?.network === network;
  const moved = isTheOne ? moveState(aside, stateDir) : ok(undefined);
  const here = bornIn(stateDir);
  if (!moved.ok && !(here.ok && here.value !== undefined)) return moved;
  rmSync(aside, { recursive: true, force: true });
  return isTheOne ? here : ok(undefined);
}
