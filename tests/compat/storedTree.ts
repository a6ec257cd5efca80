// Directories as JSON, because git keeps neither empty directories nor modes. Sockets are left out: they end with their process.

import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { gunzipSync, gzipSync } from 'node:zlib';

/**
 * By relative path, parents first: `dir MODE`, `link TARGET`, `text MODE TEXT`, or `gzip MODE BASE64` for other files.
 * The directory itself is `.`.
 */
export type StoredTree = Readonly<Record<string, string>>;

/** Reads a directory. */
export function packTree(root: string, path = '.'): StoredTree {
  const fullPath = join(root, path);
  const stat = lstatSync(fullPath);
  const mode = (stat.mode & 0o777).toString(8);
  if (stat.isSymbolicLink()) return { [path]: `link ${readlinkSync(fullPath)}` };
  if (stat.isDirectory()) {
    const children = readdirSync(fullPath)
      .sort()
      .map((name) => packTree(root, join(path, name)));
    return Object.assign({ [path]: `dir ${mode}` }, ...children);
  }
  if (!stat.isFile()) return {};
  const bytes = readFileSync(fullPath);
  const isText = /^[\n -~]*$/.test(bytes.toString('latin1'));
  const content = isText ? bytes.toString() : gzipSync(bytes, { level: 9 }).toString('base64');
  return { [path]: `${isText ? 'text' : 'gzip'} ${mode} ${content}` };
}

/** Writes a directory. `rewrite` is applied to paths and to text files. */
export function unpackTree(
  tree: StoredTree,
  root: string,
  rewrite: (text: string) => string = (text) => text,
): void {
  for (const [path, entry] of Object.entries(tree)) {
    const fullPath = join(root, rewrite(path));
    if (entry.startsWith('link ')) {
      symlinkSync(entry.slice('link '.length), fullPath);
      continue;
    }
    const [, kind, mode = '', content = ''] = /^(\w+) (\d+) ?(.*)$/s.exec(entry) ?? [];
    if (kind === 'dir') mkdirSync(fullPath, { recursive: true });
    else if (kind === 'text') writeFileSync(fullPath, rewrite(content));
    else writeFileSync(fullPath, gunzipSync(Buffer.from(content, 'base64')));
    chmodSync(fullPath, Number.parseInt(mode, 8));
  }
  const marker = Object.keys(tree).find((path) => /(^|\/)marker\.[0-9a-f]{16}$/.test(path));
  if (marker !== undefined) eraseMarkerNote(dirname(join(root, marker)));
}

/** A recording stands for an upgrade in place, so the agent must not take its files for a restored copy. */
function eraseMarkerNote(stateDir: string): void {
  const database = new DatabaseSync(join(stateDir, 'hedgerow.db'));
  database.exec("DELETE FROM notes WHERE name = 'marker'");
  database.close();
}
