/**
 * Decides when this node announces a feature level above 5, and the fields that need one: its tunnel key and its value.
 *
 * A level cannot be withdrawn, so a node that announces one must never run an older release again. It therefore waits
 * until a feature of that level is used: the node that uses it announces the level first, and the others follow it. A
 * field is announced only when all have, because older releases reject it.
 */
import { featureLevel, highestLevel } from '@hedgerow/core/internal/membership';
import { membersBelowLevel } from '../admission/levels.ts';
import type { Feature, NewerFields } from '../feature.ts';
import type { Parts } from '../runtime/parts.ts';

type Dependencies = Pick<Parts, 'env' | 'features' | 'log' | 'shell' | 'state'>;

/** What a node may announce. */
interface LevelAnnouncement extends NewerFields {
  readonly level: number;
}

/** Returns the level and fields to announce now. Before it returns a level above 5, it closes the database to older releases. */
export function prepareLevelAnnouncement(parts: Dependencies): LevelAnnouncement {
  const level = wantedLevel(parts);
  if (level === featureLevel) return { level };
  const marked = parts.state.store.markLevel(level);
  if (!marked.ok) {
    parts.log.warn({}, `cannot prepare for feature level ${level}: ${marked.error.message}`);
    return { level: featureLevel };
  }
  const fields = parts.features.map(({ announcing }) =>
    announcing?.newerFields?.((needed) => allSupport(parts, needed)),
  );
  return Object.assign({ level }, ...fields);
}

/** The highest level that one of these features needs now, or 0. */
export function levelOfFeatures(features: readonly Feature[]): number {
  return Math.max(0, ...features.map(({ announcing }) => announcing?.level?.() ?? 0));
}

/** The highest level that this node, the replicated set or another member needs. */
function wantedLevel({ env, features, shell }: Dependencies): number {
  const { levels, members } = env.replica;
  let level = Math.max(featureLevel, levels.needed, shell.state.level ?? 0);
  level = Math.max(level, levelOfFeatures(features));
  for (const member of members.keys()) level = Math.max(level, levels.of(member));
  return Math.min(level, highestLevel);
}

function allSupport({ env, shell: { state } }: Dependencies, level: number): boolean {
  if (env.replica.levels.needed >= level) return true;
  // Before it has booted, a node may not know all members.
  return state.booted && membersBelowLevel(env, state.member, level).length === 0;
}
