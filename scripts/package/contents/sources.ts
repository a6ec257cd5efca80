// Tells the recipient of a package where the source of its Debian binaries is, which the GPL and the LGPL require.

import type { Component } from './parts.ts';

/** The name of the notice, in the folder of the documents. */
export const sourcesFile = 'third-party-sources';

/** The notice, with one line for each part that Debian built. */
export function sourcesNotice(parts: readonly Component[]): string {
  const row = (binary: string, source: string, version: string): string =>
    `${binary.padEnd(29)} ${source.padEnd(42)} ${version}`;
  const rows = parts.flatMap(({ name, source }) =>
    source === undefined ? [] : [row(name, source.name, source.version)],
  );
  return `This copy of Hedgerow contains unmodified files of the Debian packages below.
Some are licensed under the GNU GPL or LGPL, and you are entitled to their source.

Debian offers the complete source, with its patches and build rules, free of charge:

  apt-get source SOURCE=VERSION   from a Debian mirror, while the version is current
  debsnap SOURCE VERSION          from Debian's snapshot archive, which keeps old
                                  versions (debsnap is in the package devscripts)

If you distribute this copy, you must make that source available to its recipients.

${[row('PACKAGE', 'SOURCE', 'VERSION'), ...rows].join('\n')}
`;
}
