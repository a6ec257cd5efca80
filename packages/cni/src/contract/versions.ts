/** The supported versions of the CNI specification. */
export const supportedVersions = ['0.3.0', '0.3.1', '0.4.0', '1.0.0', '1.1.0'] as const;

export type CniVersion = (typeof supportedVersions)[number];

/** The plugin answers in this CNI version if it cannot determine the version of the request. */
export const newestVersion: CniVersion = '1.1.0';

export function isSupported(version: string): version is CniVersion {
  return supportedVersions.some((known) => known === version);
}

/** True when `version` is `since` or later. */
export function atLeast(version: CniVersion, since: CniVersion): boolean {
  return supportedVersions.indexOf(version) >= supportedVersions.indexOf(since);
}

/** The version of this program. `npm run release` sets it, and a build between releases appends metadata (scripts/build/buildVersion.mjs). */
export const version = '0.9.0';

/**
 * The plugin prints this text when it runs without a verb, as the reference plugins do. Nomad reads the plugin's
 * version from the text.
 */
export const aboutText: string = `CNI hedgerow-ipam plugin v${version}
CNI protocol versions supported: ${supportedVersions.join(', ')}`;
