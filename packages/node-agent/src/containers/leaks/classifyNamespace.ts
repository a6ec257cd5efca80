/**
 * Decides from its path alone whether a claim's namespace still exists.
 *
 * `gone` requires that a namespace was observed under this name in this same directory, that the directory is readable,
 * and that it now lacks the name. `replaced` is the same, except that the name leads to another namespace, as after `ip
 * netns del web; ip netns add web`. In every other case the claim must be kept.
 */
import { posix } from 'node:path';
import type { NamespaceObservation } from './observations.ts';
import type { InspectionFailure, NamespaceDirectory, Namespaces } from './types.ts';

/** The state of a claim's network namespace, as judged from its path. */
export type NamespaceVerdict =
  | { readonly kind: 'present'; readonly observation: NamespaceObservation }
  | { readonly kind: 'gone' }
  /** The path now leads to a different namespace than when it was last observed. */
  | { readonly kind: 'replaced' }
  | { readonly kind: 'unknown'; readonly reason: string };

/** The state of one leak check, which reads each directory of namespaces only once. */
export interface CheckContext {
  readonly namespaces: Namespaces;
  readonly directories: Map<string, NamespaceDirectory | InspectionFailure>;
}

/** Checks the path `netns` against `observation`, the last observation of its namespace. */
export function classifyNamespace(
  context: CheckContext,
  netns: string,
  observation: NamespaceObservation | undefined,
): NamespaceVerdict {
  const problem = pathProblem(netns);
  if (problem !== undefined) return { kind: 'unknown', reason: problem };
  const path = posix.dirname(netns);
  const directory = context.directories.get(path) ?? context.namespaces.directory(path);
  context.directories.set(path, directory);
  if ('problem' in directory) return { kind: 'unknown', reason: directory.problem };
  if (directory.names.has(posix.basename(netns)))
    return classifyExistingPath(context, netns, directory, observation);
  if (observation === undefined) {
    return {
      kind: 'unknown',
      reason: `${netns} was never seen here; it may be in another mount namespace`,
    };
  }
  return observation.directory === directory.id ? { kind: 'gone' } : directoryChangedVerdict(path);
}

function classifyExistingPath(
  { namespaces }: CheckContext,
  netns: string,
  { id }: NamespaceDirectory,
  observation: NamespaceObservation | undefined,
): NamespaceVerdict {
  const inode = namespaces.inodeAt(netns);
  if (inode === undefined)
    return { kind: 'unknown', reason: `${netns} exists, but no namespace is visible at that path` };
  if (observation === undefined || observation.inode === inode)
    return { kind: 'present', observation: { directory: id, inode, isDoubtful: false } };
  return observation.directory === id
    ? { kind: 'replaced' }
    : directoryChangedVerdict(posix.dirname(netns));
}

function directoryChangedVerdict(path: string): NamespaceVerdict {
  return {
    kind: 'unknown',
    reason: `${path} is no longer the directory in which the namespace was seen`,
  };
}

/** Returns why this path cannot show whether its namespace has ended, or undefined if it can. */
function pathProblem(netns: string): string | undefined {
  if (netns === '') return 'the caller specified no namespace';
  if (!netns.startsWith('/') || posix.normalize(netns) !== netns || netns.endsWith('/')) {
    return `${netns} is not a plain absolute path`;
  }
  // A path in /proc proves nothing: its process may exit while others remain in the namespace, and PIDs are reused.
  if (netns.startsWith('/proc/'))
    return `${netns} refers to a process, which may exit while its namespace remains`;
  return undefined;
}

/**
 * The state of a namespace's path, for reports and operators' commands. It is `gone` if its directory exists without
 * the name, or its process has ended. With `observedDirectory`, the directory must be the one in which it was observed.
 */
export function namespaceState(
  namespaces: Namespaces,
  netns: string,
  observedDirectory?: string,
): 'present' | 'gone' | 'unknown' {
  if (!netns.startsWith('/')) return 'unknown';
  const directory = namespaces.directory(posix.dirname(netns));
  if ('problem' in directory) {
    const hasEnded = netns.startsWith('/proc/') && namespaces.isAbsent(posix.dirname(netns));
    return hasEnded ? 'gone' : 'unknown';
  }
  if (!namespaces.isAbsent(netns)) return 'present';
  return observedDirectory === undefined || observedDirectory === directory.id ? 'gone' : 'unknown';
}
