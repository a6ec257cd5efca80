/** Collects the warnings and the advice of the status. */
import type { Waiting } from '@hedgerow/core/cluster';
import {
  type Condition,
  membershipCodes,
  warning,
  warningText,
} from '@hedgerow/core/internal/diagnostics';
import type { Status } from '../../contract/status.ts';
import { isDiskFull } from '../../store/index.ts';
import type { Parts } from '../runtime/parts.ts';
import { slowWarnings } from './slowness.ts';
import { membershipWarnings, unconfirmedPeerWarnings } from './warnings.ts';
import { unservedWarnings } from './zones.ts';

type Needs = Pick<Parts, 'env' | 'findings' | 'options' | 'pools' | 'reports' | 'shell'>;

/**
 * Builds the warnings and advice of the status. Those about membership are included only if `isWhole` is true, because
 * computing them reads all members.
 */
export function noticeFields(
  parts: Needs,
  isWhole: boolean,
  waiting: readonly Waiting[],
): Pick<Status, 'notices' | 'warnings' | 'membershipWarnings'> {
  const notices = [
    ...parts.reports.hostWarnings,
    ...(parts.reports.dnsWarnings ?? []),
    ...reworded(parts, parts.reports.copyWarnings ?? []),
    ...parts.findings.foreign.warnings,
    ...unservedWarnings(parts),
    ...(isWhole ? unconfirmedPeerWarnings(parts, waiting) : []),
    ...(isWhole ? slowWarnings(parts.options.stateDir) : []),
    ...(isWhole ? [...diskFull(parts), ...forgetPaused(parts), ...membershipWarnings(parts)] : []),
  ];
  const warnings = notices.filter(({ severity }) => severity !== 'info');
  const membership = notices.filter(({ code }) => membershipCodes.has(code));
  return {
    ...(notices.length > 0 && { notices, warnings: warnings.map(warningText) }),
    ...(isWhole && { membershipWarnings: membership.map(warningText) }),
  };
}

function diskFull({ options: { stateDir } }: Needs): readonly Condition[] {
  return isDiskFull(stateDir) ? [warning('disk-full', 'state', { path: stateDir })] : [];
}

/** Spells the options in remedies as the user knows them. */
function reworded({ options }: Needs, warnings: readonly Condition[]): readonly Condition[] {
  return warnings.map(({ remedy = '', ...each }) => ({
    ...each,
    remedy: options.reword?.(remedy) ?? remedy,
  }));
}

/** Returns the warning that `forgetAfterMs` is paused, if it is. `reword` spells the option as the user knows it. */
function forgetPaused({ reports, options }: Needs): readonly Condition[] {
  const paused = reports.forgetPaused;
  if (paused === undefined) return [];
  return [{ ...paused, message: options.reword?.(paused.message) ?? paused.message }];
}
