// Fetches a source package of Debian.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openApt } from '../setup/apt.mjs';
import { Failure } from '../setup/progress.mjs';

/** Downloads the package's sources and gives `{ archive, version }`. Throws a Failure that says why not. */
export async function fetchSources(name, suite, folder) {
  const apt = await openApt(folder, { type: 'deb-src', suite });
  await apt('source', '--download-only', name);
  return checkedArchive(name, folder);
}

/** The original sources, their hash compared with the signed description's. */
function checkedArchive(name, folder) {
  const files = readdirSync(folder);
  const description = files.find((file) => file.endsWith('.dsc'));
  const archive = files.find(
    (file) => file.startsWith(`${name}_`) && /\.orig\.tar\.\w+$/.test(file),
  );
  if (description === undefined || archive === undefined)
    throw new Failure(`the source package ${name} came without sources`);
  const sums = readFileSync(join(folder, description), 'utf8').split('Checksums-Sha256:')[1] ?? '';
  const sum = createHash('sha256')
    .update(readFileSync(join(folder, archive)))
    .digest('hex');
  const line = sums.split('\n').find((one) => one.trim().endsWith(` ${archive}`));
  if (line?.trim().split(' ')[0] !== sum)
    throw new Failure(`${archive} does not match its signed hash`);
  const version = description.slice(name.length + 1, -'.dsc'.length);
  return { archive: join(folder, archive), version };
}
