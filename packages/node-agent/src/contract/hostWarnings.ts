/** Separates the two kinds of warning in a status. */
import type { Status } from './status.ts';

/** The warnings that are about this host, without those about membership. */
export function hostWarningsOf({
  warnings = [],
  membershipWarnings = [],
}: Status): readonly string[] {
  return warnings.filter((warning) => !membershipWarnings.includes(warning));
}
