/**
 * Ends the pins of the member that this node replaced by a rejoin. That member's disk is this node's, and a rejoin
 * needs its containers to have stopped, so it will never allocate again.
 */
import { departedPins, signPins } from '@hedgerow/core/internal/offline';
import { loadKey, signerOf } from '../../identity/keys/index.ts';
import { keyPath } from '../../store/index.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Task } from '../runtime/tasks.ts';
import { formerPath } from '../setup/joinAnew.ts';
import { every } from './schedule.ts';

const everyMs = 2_000;

/** Creates the task. Start it after the reducer. */
export function endFormerPins({ env, shell, options }: Parts): Task {
  const former = loadKey(keyPath(formerPath(options.stateDir)));
  if (!former.ok) return {};
  const signer = signerOf(former.value);
  return every(everyMs, () => {
    const statement = departedPins(env).find(({ member }) => member === signer.member);
    if (statement === undefined) return;
    const entries = [signPins(signer, shell.state.network, statement, [])];
    shell.dispatch({ type: 'membership', entries });
  });
}
