/**
 * Removes what earlier boots left in a run directory on a persistent disk. Their containers have ended, so their claims
 * are void. It removes nothing unless the last agent there was this member.
 */
import { rm } from 'node:fs/promises';
import { type Files, readAgentFile, runPlace } from '@hedgerow/core/internal/claims';
import { type Diagnostic, waiting } from '@hedgerow/core/internal/diagnostics';

const oldBootPrefix = 'old-';

/**
 * Renames the directories of other boots at once, and deletes them in the background, along with any that a crash left
 * renamed. Resolves to a diagnostic for each failed deletion. Call it before the agent first writes agent.json, because
 * the previous file shows which member the directories belong to.
 */
export async function removeOldBoots(
  files: Files,
  root: string,
  current: { readonly member: string; readonly bootId: string },
): Promise<readonly Diagnostic[]> {
  const stalePaths = renameOldBoots(files, root, current);
  const problems: Diagnostic[] = [];
  for (const path of stalePaths) {
    try {
      await rm(path, { recursive: true, force: true });
    } catch (error) {
      problems.push(
        waiting('run-directory', 'old-boot', { path, detail: (error as Error).message }),
      );
    }
  }
  return problems;
}

function renameOldBoots(
  files: Files,
  root: string,
  { member, bootId }: { readonly member: string; readonly bootId: string },
): readonly string[] {
  const names = files.readdir(root);
  const lastAgent = readAgentFile(files, root);
  // Remove the directories of other boots only if agent.json shows that they belong to this member.
  const isOurs = typeof lastAgent !== 'string' && lastAgent.ok && lastAgent.value.member === member;
  if (typeof names === 'string' || !isOurs) return [];
  return names.flatMap((name) => {
    const path = `${root}/${name}`;
    const stat = files.lstat(path);
    if (typeof stat === 'string' || stat.kind !== 'directory' || name === bootId) return [];
    const isRenamed =
      name.startsWith(oldBootPrefix) && runPlace(root, name.slice(oldBootPrefix.length));
    if (isRenamed) return [path];
    if (runPlace(root, name) === undefined) return [];
    const renamedPath = `${root}/${oldBootPrefix}${name}`;
    return files.rename(path, renamedPath) === undefined ? [renamedPath] : [];
  });
}
