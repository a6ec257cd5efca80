/** Says that the page shows old data. It stays on screen while the page scrolls. */
import { clockText } from '../text/names.ts';

export function StaleBanner({ sinceMs }: { readonly sinceMs: number | undefined }) {
  if (sinceMs === undefined) return null;
  return (
    <p class="banner" role="alert">
      No data since {clockText(sinceMs, true)}: the agent does not answer. Run{' '}
      <kbd>hedgerow status</kbd> on its host.
    </p>
  );
}
