/** What the plugin says of itself to who runs it without a verb, as the reference plugins do: Nomad reads a version there. */
import { supportedVersions } from './versions.ts';

/** The version of this program. `npm run release` sets it. */
export const version = '0.1.0';

export const about: string = `CNI hedgerow-ipam plugin v${version}
CNI protocol versions supported: ${supportedVersions.join(', ')}`;
