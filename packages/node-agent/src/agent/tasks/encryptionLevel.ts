/**
 * Decides when this node announces feature level 6 and its tunnel key.
 *
 * A level cannot be withdrawn, so a node that announces 6 must never run 0.4.0 again. It therefore waits until the
 * encrypted tunnel is used: a node in that mode announces the level first, and the others follow it. A key is announced
 * only when all have, because 0.4.0 rejects it.
 */
import { encryptionLevel, featureLevel } from '@hedgerow/core/internal/levels';
import { membersBelowLevel } from '../admission/levels.ts';
import type { Parts } from '../runtime/parts.ts';

type Dependencies = Pick<Parts, 'env' | 'log' | 'shell' | 'state' | 'tunnel'>;

/** What a node may announce. */
interface LevelAnnouncement {
  readonly level: number;
  readonly tunnelKey?: string;
}

/** Returns the level and key to announce now. Before it returns level 6, it closes the database to older releases. */
export function prepareLevelAnnouncement(parts: Dependencies): LevelAnnouncement {
  const tunnelKey = parts.tunnel?.key;
  if (tunnelKey === undefined && !isEncryptionRequested(parts)) return { level: featureLevel };
  const marked = parts.state.store.markEncryption();
  if (!marked.ok) {
    parts.log.warn({}, `cannot prepare for the encrypted tunnel: ${marked.error.message}`);
    return { level: featureLevel };
  }
  return { level: encryptionLevel, ...(tunnelKey && allSupportEncryption(parts) && { tunnelKey }) };
}

function isEncryptionRequested({ env: { replica } }: Dependencies): boolean {
  const { levels, members } = replica;
  if (levels === undefined) return false;
  return [...members.keys()].some((member) => levels.of(member) >= encryptionLevel);
}

function allSupportEncryption({ env, shell: { state } }: Dependencies): boolean {
  if ((env.replica.levels?.needed ?? 0) >= encryptionLevel) return true;
  // Before it has booted, a node may not know all members.
  return state.booted && membersBelowLevel(env, state.member, encryptionLevel).length === 0;
}
