/** Sorts the warnings and the advice of a status by their subject. */
import { membershipCodes } from '@hedgerow/core/internal/diagnostics';
import type { Status, StatusNotice } from '../../contract/status.ts';

/** The notices about this host, and those about the cluster's membership. */
export function noticesOf({
  notices = [],
}: Status): Record<'host' | 'membership', readonly StatusNotice[]> {
  return {
    host: notices.filter(({ code }) => !membershipCodes.has(code)),
    membership: notices.filter(({ code }) => membershipCodes.has(code)),
  };
}
