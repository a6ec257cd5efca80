/**
 * Run directories of other versions. Every layout so far keeps a claim's record and entry in the same places, so this version
 * can release addresses in all older ones. It allocates in its own alone.
 */
import { agentPath, layoutVersion } from './layout.ts';
import type { Files } from './types.ts';

const maxBytes = 65_536;

/** The layout that `agent.json` names; undefined where there is no such file, or it names none. */
export function layoutIn(files: Files, root: string): number | undefined {
  const read = files.readText(agentPath(root), maxBytes);
  if (typeof read === 'string') return undefined;
  try {
    const layout: unknown = JSON.parse(read.text)?.layout;
    return typeof layout === 'number' && Number.isInteger(layout) ? layout : undefined;
  } catch {
    return undefined;
  }
}

/** True when a later version laid it out: that one may keep claims where this one would not look. */
export function hasNewerLayout(files: Files, root: string): boolean {
  return (layoutIn(files, root) ?? 0) > layoutVersion;
}
