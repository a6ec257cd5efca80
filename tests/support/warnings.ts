import { warningText } from '@hedgerow/core/internal/diagnostics';
import type { Status } from '@hedgerow/node-agent';

/** The text of each warning in a status, without the notices that are only advice. */
export function warningsIn({ notices = [] }: Pick<Status, 'notices'>): readonly string[] {
  return notices.filter(({ severity }) => severity !== 'info').map(warningText);
}
