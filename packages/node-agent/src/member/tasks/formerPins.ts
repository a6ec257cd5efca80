/**
 * Ends the pins of the member that this node replaced by a rejoin. That member's disk is this node's, and a rejoin
 * needs its containers to have stopped, so it will never allocate again.
 */
import { departedPins } from '@hedgerow/core/internal/cluster';
import { signPins } from '@hedgerow/core/internal/membership';
import { loadKey, signerOf } from '../identity/keys/index.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Task } from '../runtime/tasks.ts';
import { formerStatePath } from '../setup/storedMember.ts';
import { keyPath } from '../store/index.ts';
import { intervalTask } from './schedule.ts';

const intervalMs = 2_000;

/** Creates the task. Start it after the reducer. */
export function releaseFormerMemberPins({ env, shell, options, ranges }: Parts): Task {
  // A listed peer joins anew by itself, and nothing has checked that its host has stopped using the earlier ranges.
  if (ranges !== undefined) return {};
  const formerKey = loadKey(keyPath(formerStatePath(options.stateDir)));
  if (!formerKey.ok) return {};
  const signer = signerOf(formerKey.value);
  return intervalTask(intervalMs, () => {
    const statement = departedPins(env).find(({ member }) => member === signer.member);
    if (statement === undefined) return;
    const entries = [signPins(signer, shell.state.network, statement, [])];
    shell.dispatch({ type: 'membership', entries });
  });
}
