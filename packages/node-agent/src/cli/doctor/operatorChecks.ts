/** Who may admit and forget members. */
import type { Facts } from './facts.ts';
import { type Finding, fine, warning } from './findings.ts';

/** Does membership depend on one node or one key? */
export function checkOperators({ agent: { status } }: Facts): readonly Finding[] {
  const warnings = status?.membershipWarnings;
  if (warnings === undefined) return [];
  if (warnings.length > 0) return warnings.map((message) => warning(message));
  if (status?.peers.length === 0) return [];
  return [fine('membership depends on no single node or key')];
}
