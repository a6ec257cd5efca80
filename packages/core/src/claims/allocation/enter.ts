/**
 * The way into the run directory. Whoever claims addresses never creates its root (under a wrong mount that would be a private
 * shadow) and refuses one that somebody else could have written.
 */
import { ok, type Result } from '../../result.ts';
import { type Attachment, attachmentPath } from '../layout/attachment.ts';
import { isAbsent } from '../layout/entry.ts';
import { agentPath, layoutVersion, type RunPlace, runPlace } from '../layout/paths.ts';
import { type AgentFile, readAgentFile, readAgentTimes } from '../messages/agentFile.ts';
import {
  fileProblem,
  type Host,
  type HostRefusal,
  ioProblem,
  refuseHost,
} from '../messages/host.ts';
import type { Files } from '../types.ts';

/** The place of this boot, or `absent` when there is no run directory at all. */
export function findPlace(host: Host, root: string): Result<RunPlace | 'absent', HostRefusal> {
  const stat = host.files.lstat(root);
  if (stat === 'ENOENT' || stat === 'ENOTDIR') return ok('absent');
  if (typeof stat === 'string') return ioProblem(`inspect ${root}`, stat);
  if (stat.kind !== 'directory') return noDirectory(root, stat.kind);
  // The plugin reads its user id from /proc, which is slow, and root usually owns the directory.
  const uid = stat.uid === 0 ? 0 : host.uid();
  if (stat.uid !== uid)
    return open(root, uid, `it belongs to user ${stat.uid}, not to user ${uid}`);
  if ((stat.mode & 0o022) !== 0)
    return open(root, host.uid(), 'users other than its owner can write to it');
  const place = runPlace(root, host.bootId());
  return place === undefined
    ? refuseHost('io', 'the boot id of this machine cannot be read', 'is /proc mounted?')
    : ok(place);
}

/**
 * Nothing on the way to what a call changes may be a symbolic link: it would lead out of the run directory.
 * What is not there is fine, here.
 */
export function checkPlain(
  { files }: Pick<Host, 'files'>,
  paths: readonly string[],
): Result<undefined, HostRefusal> {
  for (const path of paths) {
    const stat = files.lstat(path);
    if (typeof stat !== 'string' && stat.kind !== 'directory') return noDirectory(path, stat.kind);
  }
  return ok(undefined);
}

/**
 * True where there is no directory of this attachment, so that it holds nothing: also to be asked of a run directory that is not
 * safe to use, but for one of a newer version, which may keep it elsewhere.
 */
export function holdsNothing(host: Host, root: string, attachment: Attachment): boolean {
  const place = runPlace(root, host.bootId());
  if (place === undefined) return false;
  if (hasNewerLayout(host.files, root)) return false;
  return isAbsent(host.files.lstat(attachmentPath(place, attachment)));
}

function noDirectory(path: string, kind: string): ReturnType<typeof refuseHost> {
  const advice = `it is a ${kind}, not a directory; restore the original directory, or remove this if there was none`;
  return refuseHost('unsafe-run-directory', `${path} is not safe to use`, advice);
}

/** Whoever removed it would put the node out of service: nobody would know any more which addresses are in use. */
function open(root: string, uid: number, why: string): ReturnType<typeof refuseHost> {
  const owner = uid === 0 ? 'root' : uid;
  const advice = `${why}; do not remove it, because it records the allocations. Run \`chown ${owner} ${root} && chmod 755 ${root}\``;
  return refuseHost('unsafe-run-directory', `${root} is not safe to use`, advice);
}

/**
 * The agent's file; undefined when there is none. One of another version is refused. Where it cannot be read, whatever
 * is in it, the times that stand beside it do: without any nobody knows how long the agent has been silent.
 */
export function readAgent(
  { files }: Pick<Host, 'files'>,
  place: RunPlace,
): Result<AgentFile | undefined, HostRefusal> {
  const read = readAgentFile(files, place.root);
  if (read === 'ENOENT') return ok(undefined);
  const isOther = typeof read !== 'string' && !read.ok && read.error.code === 'other-layout';
  if (typeof read !== 'string' && (read.ok || isOther))
    return read.ok ? read : fileProblem(read.error);
  // A link is not of our making.
  const times = read === 'ELOOP' ? undefined : readAgentTimes(files, place);
  if (times !== undefined) return ok(times);
  return typeof read === 'string'
    ? ioProblem(`read ${place.root}/agent.json`, read)
    : fileProblem(read.error);
}

// Run directories of other versions. Every layout so far keeps a claim's record and entry in the same places, so this version
// can release addresses in all older ones. It allocates in its own alone.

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
