/** Recognises the run directory of a library member that serves no containers. */
import { libraryMarkerPath, readAgentFile } from '@hedgerow/core/internal/claims';
import { nodeFiles } from './nodeFiles.ts';

/** The function that opened the member of `runDir`. Undefined if no member has marked it, or an agent has run there. */
export function libraryOpenerOf(runDir: string): 'openRanges' | 'openIpam' | undefined {
  const marker = nodeFiles.readText(libraryMarkerPath(runDir), 64);
  if (typeof marker === 'string' || readAgentFile(nodeFiles, runDir) !== 'ENOENT') return undefined;
  return marker.text.trim() === 'peer' ? 'openRanges' : 'openIpam';
}
