/** Decides whether `up` turns on offline blocks, with which a host that boots alone starts its containers. */
import { parseDuration } from '@hedgerow/core/pool';

/** The options of a configuration file. */
type Options = Readonly<Record<string, unknown>>;

/** The sentence with which `up` announces that it turns on offline blocks. */
export const offlineText =
  'With offline blocks, this host starts its containers even if it boots alone, except those in small pools or with fixed addresses outside these blocks. "--offline-blocks 0" turns offline blocks off';

/** True if `up` may turn on offline blocks: the options neither set them, nor make them unsafe or useless. */
export function suitsOfflineBlocks(options: Options): boolean {
  if ('offline-blocks' in options) return false;
  if (parseDuration(String(options['forget-after']))) return false;
  return parseDuration(String(options['hold-down'] ?? options['rest'])) !== 0;
}
