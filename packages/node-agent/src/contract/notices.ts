/** Reads the warnings and the advice of a status, whatever the release of its agent. */
import { membershipCodes } from '@hedgerow/core/internal/diagnostics';
import type { Status, StatusNotice } from './status.ts';

/** A warning or advice. Only its message is required, because agents of earlier releases report nothing else. */
export type Notice = Partial<StatusNotice> & Pick<StatusNotice, 'message'>;

/** The notices about this host, and those about the cluster's membership. */
export function noticesOf(status: Status): Record<'host' | 'membership', readonly Notice[]> {
  const { notices, warnings = [], membershipWarnings = [] } = status;
  const all: readonly Notice[] =
    notices ?? [...new Set([...warnings, ...membershipWarnings])].map((message) => ({ message }));
  const membership = all.filter(({ code, message }) =>
    code === undefined ? membershipWarnings.includes(message) : membershipCodes.has(code),
  );
  return { host: all.filter((each) => !membership.includes(each)), membership };
}
