import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { limitCniVersions } from './cniPlugins.ts';

const old = ['0.3.1', '0.4.0'];
const middle = [...old, '1.0.0'];
const current = [...middle, '1.1.0'];
const both = { cniVersion: '1.0.0', cniVersions: ['1.0.0', '1.1.0'] };
const only = (version: string): object => ({ cniVersion: version, cniVersions: [version] });

it.each([
  ['cniVersions is unchanged with current plugins', both, current, both, 0],
  ['cniVersions loses a version that a plugin lacks', both, middle, only('1.0.0'), 1],
  ['a plugin before 1.0.0 lowers cniVersion and cniVersions', both, old, only('0.4.0'), 1],
  ['a plugin that does not answer is offered nothing newer', both, undefined, only('1.0.0'), 1],
  ['cniVersion 1.1.0 moves into cniVersions', { cniVersion: '1.1.0' }, current, both, 1],
  [
    'cniVersion 1.1.0 is lowered for an older plugin',
    { cniVersion: '1.1.0' },
    middle,
    { cniVersion: '1.0.0' },
    1,
  ],
  [
    'an older cniVersion is unchanged',
    { cniVersion: '0.4.0' },
    current,
    { cniVersion: '0.4.0' },
    0,
  ],
])('the CNI versions of an installed network: %s', (_name, given, portmap, expected, warned) => {
  const binDir = mkdtempSync(join(tmpdir(), 'hedgerow-versions-'));
  onTestFinished(() => rmSync(binDir, { recursive: true }));
  for (const [name, supportedVersions] of Object.entries({ ptp: current, portmap })) {
    const script = `#!/bin/sh\necho '${JSON.stringify({ supportedVersions })}'\n`;
    writeFileSync(join(binDir, name), script, { mode: 0o755 });
  }
  const rest = { name: 'pods', plugins: [{ type: 'ptp' }, { type: 'portmap' }] };
  const file = Buffer.from(JSON.stringify({ ...given, ...rest }));
  const { contents, warnings } = limitCniVersions(file, binDir);
  expect(JSON.parse(Buffer.from(contents).toString())).toEqual({ ...expected, ...rest });
  expect(warnings).toHaveLength(warned);
});
