/**
 * Locates and checks the run directory. An allocating process never creates the root: with a wrong mount, that would be
 * a private copy that the agent cannot see. It refuses a root that another user could have written.
 */
import { ok, type Result } from '../../result.ts';
import { type Attachment, attachmentPath } from '../layout/attachment.ts';
import { isAbsent } from '../layout/entry.ts';
import { agentPath, layoutVersion, type RunPlace, runPlace } from '../layout/paths.ts';
import { type AgentFile, readAgentFile, readHeartbeatLink } from '../messages/agentFile.ts';
import {
  fileProblem,
  type Host,
  type HostRefusal,
  ioProblem,
  refuseHost,
} from '../messages/host.ts';
import type { Files } from '../types.ts';

/** Checks the run directory and returns its paths for this boot, or `absent` if it does not exist. */
export function findPlace(host: Host, root: string): Result<RunPlace | 'absent', HostRefusal> {
  const stat = host.files.lstat(root);
  if (stat === 'ENOENT' || stat === 'ENOTDIR') return ok('absent');
  if (typeof stat === 'string') return ioProblem(`inspect ${root}`, stat);
  if (stat.kind !== 'directory') return refuseNonDirectory(root, stat.kind);
  // Look up this process's user id only if root does not own the directory. The plugin reads it from /proc, which is
  // slow.
  const uid = stat.uid === 0 ? 0 : host.uid();
  if (stat.uid !== uid)
    return refuseUnsafeRoot(root, uid, `it belongs to user ${stat.uid}, not to user ${uid}`);
  if ((stat.mode & 0o022) !== 0)
    return refuseUnsafeRoot(root, host.uid(), 'users other than its owner can write to it');
  const place = runPlace(root, host.bootId());
  return place === undefined
    ? refuseHost('io', 'the boot id of this machine cannot be read', 'is /proc mounted?')
    : ok(place);
}

/** Refuses paths that exist and are not directories: a symbolic link could lead out of the run directory. */
export function checkPlain(
  { files }: Pick<Host, 'files'>,
  paths: readonly string[],
): Result<undefined, HostRefusal> {
  for (const path of paths) {
    const stat = files.lstat(path);
    if (typeof stat !== 'string' && stat.kind !== 'directory')
      return refuseNonDirectory(path, stat.kind);
  }
  return ok(undefined);
}

/**
 * True if the attachment has no directory, and so no addresses. May be called on an unsafe run directory. Returns false
 * for a newer layout, which may store claims elsewhere.
 */
export function holdsNothing(host: Host, root: string, attachment: Attachment): boolean {
  const place = runPlace(root, host.bootId());
  if (place === undefined) return false;
  if (hasNewerLayout(host.files, root)) return false;
  return isAbsent(host.files.lstat(attachmentPath(place, attachment)));
}

function refuseNonDirectory(path: string, kind: string): ReturnType<typeof refuseHost> {
  const advice = `it is a ${kind}, not a directory; restore the original directory, or remove this if there was none`;
  return refuseHost('unsafe-run-directory', `${path} is not safe to use`, advice);
}

/** Refuses a run directory that other users can write. Warns against removing it, which would lose the allocations. */
function refuseUnsafeRoot(root: string, uid: number, why: string): ReturnType<typeof refuseHost> {
  const owner = uid === 0 ? 'root' : uid;
  const advice = `${why}; do not remove it, because it records the allocations. Run \`chown ${owner} ${root} && chmod 755 ${root}\``;
  return refuseHost('unsafe-run-directory', `${root} is not safe to use`, advice);
}

/**
 * Reads `agent.json`. Returns undefined if it is missing, and refuses another layout version. If it is unreadable or
 * damaged, uses the times in the heartbeat link. Fails without those, because the agent's silence cannot be measured.
 */
export function readAgent(
  { files }: Pick<Host, 'files'>,
  place: RunPlace,
): Result<AgentFile | undefined, HostRefusal> {
  const read = readAgentFile(files, place.root);
  if (read === 'ENOENT') return ok(undefined);
  const isOtherLayout = typeof read !== 'string' && !read.ok && read.error.code === 'other-layout';
  if (typeof read !== 'string' && (read.ok || isOtherLayout))
    return read.ok ? read : fileProblem(read.error);
  // Do not fall back to the heartbeat link if `agent.json` is a symbolic link (ELOOP), which the agent never creates.
  const heartbeatTimes = read === 'ELOOP' ? undefined : readHeartbeatLink(files, place);
  if (heartbeatTimes !== undefined) return ok(heartbeatTimes);
  return typeof read === 'string'
    ? ioProblem(`read ${place.root}/agent.json`, read)
    : fileProblem(read.error);
}

// The most bytes of `agent.json` that are read to find the layout version.

const maxAgentFileBytes = 65_536;

/** Reads the layout version from `agent.json`. Undefined if the file is missing or states no version. */
export function readLayoutVersion(files: Files, root: string): number | undefined {
  const read = files.readText(agentPath(root), maxAgentFileBytes);
  if (typeof read === 'string') return undefined;
  try {
    const layout: unknown = JSON.parse(read.text)?.layout;
    return typeof layout === 'number' && Number.isInteger(layout) ? layout : undefined;
  } catch {
    return undefined;
  }
}

/**
 * True if a later version created the run directory, and so may store claims elsewhere. All older layouts keep records
 * and entries where this one does, so this version can release addresses in them. It allocates only in its own.
 */
export function hasNewerLayout(files: Files, root: string): boolean {
  return (readLayoutVersion(files, root) ?? 0) > layoutVersion;
}
