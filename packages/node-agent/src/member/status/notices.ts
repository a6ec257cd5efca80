/** Collects the warnings and the advice of the status. */

import type { Waiting } from '@hedgerow/core/internal/cluster';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { Status } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';
import { isDiskFull } from '../store/index.ts';
import { ephemeralWarnings } from './ephemeral.ts';
import { restrictionWarnings } from './restrictions.ts';
import { slowWarnings } from './slowness.ts';
import { membershipWarnings, unconfirmedPeerWarnings } from './warnings.ts';

type Dependencies = Pick<Parts, 'env' | 'features' | 'audience' | 'options' | 'shell' | 'tasks'>;

/**
 * Builds the warnings and advice of the status. Those about membership are included only if `isFullStatus` is true, because
 * computing them reads all members.
 */
export function noticeFields(
  parts: Dependencies,
  isFullStatus: boolean,
  waiting: readonly Waiting[],
): Pick<Status, 'notices'> {
  const notices = [
    ...parts.tasks.duplicates.warnings(),
    ...parts.features.flatMap((feature) => feature.warnings?.(isFullStatus) ?? []),
    ...rewordRemedies(parts, parts.tasks.copies.warnings()),
    ...restrictionWarnings(parts),
    ...(isFullStatus ? unconfirmedPeerWarnings(parts, waiting) : []),
    ...(isFullStatus ? ephemeralWarnings(parts) : []),
    ...(isFullStatus ? slowWarnings(parts.options.stateDir) : []),
    ...(isFullStatus
      ? [...diskFullWarnings(parts), ...forgetPausedWarnings(parts), ...membershipWarnings(parts)]
      : []),
  ].map(parts.audience.warning);
  return notices.length > 0 ? { notices } : {};
}

function diskFullWarnings({ options: { stateDir } }: Dependencies): readonly Condition[] {
  return isDiskFull(stateDir) ? [warning('disk-full', 'state', { path: stateDir })] : [];
}

/** Spells the options in remedies as the user knows them. */
function rewordRemedies(
  { options }: Dependencies,
  warnings: readonly Condition[],
): readonly Condition[] {
  return warnings.map(({ remedy = '', ...each }) => ({
    ...each,
    remedy: options.reword?.(remedy) ?? remedy,
  }));
}

/** Returns the warning that `forgetAfterMs` is paused, if it is. `reword` spells the option as the user knows it. */
function forgetPausedWarnings({ tasks, options }: Dependencies): readonly Condition[] {
  const paused = tasks.forgetting.pauseWarning?.();
  if (paused === undefined) return [];
  return [{ ...paused, message: options.reword?.(paused.message) ?? paused.message }];
}
