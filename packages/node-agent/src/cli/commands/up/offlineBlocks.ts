/** Decides whether `up` turns on offline blocks, with which a host that boots alone starts its containers. */
import { parseDuration } from '@hedgerow/core/internal/pool';

/** The options of a configuration file. */
type Options = Readonly<Record<string, unknown>>;

/** The sentence with which `up --dry-run` announces that it turns on offline blocks. */
export const offlineBlocksNotice =
  'With pinned offline blocks, this host starts its containers even if it boots alone, except those in small pools or with fixed addresses outside these blocks. "--offline-blocks 0" turns offline blocks off';

/** The options that `up` adds on a new host: pinned offline blocks, as far as the given options leave that open. */
export function offlineBlockDefaults(options: Options): Options {
  if (!suitsOfflineBlocks(options)) return {};
  return {
    ...(!('offline-blocks' in options) && { 'offline-blocks': 'auto' }),
    ...(!('pin-blocks' in options) && { 'pin-blocks': 'on' }),
  };
}

/** False if the options turn offline blocks off, or make them unsafe or useless. */
function suitsOfflineBlocks(options: Options): boolean {
  if (String(options['offline-blocks']) === '0') return false;
  if (parseDuration(String(options['forget-after']))) return false;
  return parseDuration(String(options['hold-down'])) !== 0;
}
