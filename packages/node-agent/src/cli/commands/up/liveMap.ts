/** What `up` says of the live map. It prints the secret URL only where it would also print a join token. */
import { warningText } from '@hedgerow/core/internal/diagnostics';
import type { Status } from '../../../contract/status.ts';
import { readToken } from '../../../map/guard.ts';
import { mapUrl } from '../../../map/url.ts';
import { parseEndpoint } from '../../../support/listen.ts';
import type { Config } from '../../config/index.ts';

/** The line with the map's URL, or with the reason why the map does not run. None without `--ui`. */
export function liveMapLines(
  { ui, state }: Config,
  { notices }: Status,
  hidesToken = false,
): readonly string[] {
  if (ui === undefined) return [];
  const problem = notices?.find(
    ({ code, args }) => code === 'server-down' && args?.['option'] === 'ui',
  );
  if (problem !== undefined) return [`warning: ${warningText(problem)}`];
  const uiEndpoint = parseEndpoint(ui);
  if (hidesToken || uiEndpoint.port === 0)
    return ['The agent logs the URL of the live map: journalctl -u hedgerow --grep "live map"'];
  const token = readToken(state);
  return [token.ok ? `The live map is at ${mapUrl(uiEndpoint, token.value)}` : token.error.message];
}
