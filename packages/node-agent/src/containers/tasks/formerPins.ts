/**
 * Ends the pins of the member that this node replaced by a rejoin. That member's disk is this node's, and a rejoin
 * needs its containers to have stopped, so it will never allocate again. A peer of `openRanges` must not do this: it joins
 * anew by itself, and nothing has checked that its host has stopped using the earlier ranges.
 */
import { departedPins } from '@hedgerow/core/internal/cluster';
import { signPins } from '@hedgerow/core/internal/membership';
import { loadKey, signerOf } from '../../member/identity/keys/index.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import type { Task } from '../../member/runtime/tasks.ts';
import { formerStatePath } from '../../member/setup/storedMember.ts';
import { keyPath } from '../../member/store/index.ts';
import { intervalTask } from '../../member/tasks/schedule.ts';

const intervalMs = 2_000;

/** Creates the task. Start it after the reducer. */
export function releaseFormerMemberPins({ env, shell, options }: Parts): Task {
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
