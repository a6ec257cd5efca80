/** Says that the page shows old data. It stays on screen while the page scrolls. */
import type { Connection } from '../feed/feed.ts';
import { clockText } from '../text/names.ts';

interface Props {
  readonly sinceMs: number | undefined;
  readonly connection: Connection;
}

export function StaleBanner({ sinceMs, connection }: Props) {
  if (sinceMs === undefined) return null;
  return (
    <p class="banner" role="alert">
      No data since {clockText(sinceMs, true)}:{' '}
      {connection === 'refused' ? (
        'the token has changed, so open the new link. The agent logs it at startup.'
      ) : (
        <>
          the agent does not answer. Run <kbd>hedgerow status</kbd> on its host.
        </>
      )}
    </p>
  );
}
