// The bill of materials of a package: JSON as CycloneDX 1.5 has it.

import { createHash } from 'node:crypto';
import type { Component } from './parts.ts';

/** What the list is about. */
export interface SbomSubject {
  readonly version: string;
  readonly arch: string;
  /** Seconds since 1970. */
  readonly date: number;
}

/** The text of the list. The same parts give the same text. The library has neither `arch` nor `date`. */
export function billOfMaterials(
  { version, arch, date }: Pick<SbomSubject, 'version'> & Partial<SbomSubject>,
  parts: readonly Component[],
): string {
  const components = parts.map((part) => ({
    type: part.name === 'node' ? 'platform' : 'library',
    'bom-ref': part.purl,
    name: part.name,
    version: part.version,
    ...(part.licence === undefined ? {} : { licenses: [{ expression: part.licence }] }),
    purl: part.purl,
  }));
  const ownPurl =
    arch === undefined
      ? `pkg:npm/hedgerow@${version}`
      : `pkg:generic/hedgerow@${version}?arch=${arch}`;
  const bill = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    serialNumber: `urn:uuid:${uuidOf(JSON.stringify([ownPurl, components]))}`,
    version: 1,
    metadata: {
      ...(date !== undefined && { timestamp: new Date(date * 1000).toISOString() }),
      component: {
        type: arch === undefined ? 'library' : 'application',
        'bom-ref': ownPurl,
        name: 'hedgerow',
        version,
        licenses: [{ expression: 'Apache-2.0' }],
        purl: ownPurl,
      },
    },
    components,
    dependencies: [{ ref: ownPurl, dependsOn: parts.map(({ purl }) => purl) }],
  };
  return `${JSON.stringify(bill, undefined, 2)}\n`;
}

/** RFC 9562, version 8: its bits are whatever their maker likes, here a hash. */
function uuidOf(text: string): string {
  const digits = createHash('sha256').update(text).digest('hex');
  const variant = ((Number.parseInt(digits.slice(16, 17), 16) & 3) | 8).toString(16);
  return [
    digits.slice(0, 8),
    digits.slice(8, 12),
    `8${digits.slice(13, 16)}`,
    variant + digits.slice(17, 20),
    digits.slice(20, 32),
  ].join('-');
}
