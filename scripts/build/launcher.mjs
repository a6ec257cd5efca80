// The executable in dist/bin: a few lines of sh that start the bundle on the Node that the build used.

import { chmodSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { root } from '../setup/paths.mjs';

/** The JavaScript files that a launcher needs, all in one directory. */
export const PROGRAM_FILES = ['hedgerow.mjs', 'hedgerow.bundle.js', 'hedgerow-docker.mjs'];

/** Writes the launcher at `path`; replaces it in one step, and only when it says something new. */
export function writeLauncher(path, node) {
  const text = launcherText(nodePathExpression(path, node));
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  mkdirSync(dirname(path), { recursive: true });
  const tempPath = `${path}.${process.pid}`;
  writeFileSync(tempPath, text);
  chmodSync(tempPath, 0o755);
  renameSync(tempPath, path);
}

/** A Node inside the tree is named relative to the launcher, so that the tree may be moved. */
function nodePathExpression(path, node) {
  if (relative(root, node).startsWith('..')) return shellQuote(node);
  return `"$here"/${shellQuote(relative(dirname(path), node))}`;
}

/** A word that sh takes as it is. */
function shellQuote(text) {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Lines of sh that set `$here` to the script's real directory. Nothing but the shell is needed for that, save for links. */
export const FIND_SCRIPT_DIR = `self=$0
case $self in */*) ;; *) self=./$self ;; esac
while [ -L "$self" ]; do
  link=$(readlink "$self")
  case $link in
    /*) self=$link ;;
    *) self=\${self%/*}/$link ;;
  esac
done
here=$(CDPATH= cd "\${self%/*}/" && pwd -P) || exit 1
`;

/** Where each launcher begins: `$here` is its real directory, `$program` the file to start. */
export const LAUNCHER_START = `#!/bin/sh
# Starts the Hedgerow agent and command line. Written by the build.
${FIND_SCRIPT_DIR}# The driver for Docker is a small file of its own: all the rest would take more memory than it does.
program=hedgerow
[ "\${1-}" != docker ] || program=hedgerow-docker
`;

/** Where a launcher starts Node; `$cache` is a directory. */
export const LAUNCHER_ENVIRONMENT = `# The C library would keep free memory for each thread of Node: 5 MB of an agent.
export MALLOC_ARENA_MAX="\${MALLOC_ARENA_MAX:-1}"
# It would also raise this threshold after the first large buffer is freed, and then keep such buffers: 1.5 MB.
# Node reads sockets into buffers of 64 KiB. Below the threshold, a flood of them fragments the heap, which then stays large.
export MALLOC_MMAP_THRESHOLD_="\${MALLOC_MMAP_THRESHOLD_:-65536}"
# The program keeps its compiled code there, if the directory belongs to the user who runs it.
export NODE_HEDGEROW_CACHE="$cache"
# A joining agent needs about 25 MB of heap. With V8's default limit, it would run a full garbage collection that frees little.
heap=
[ "\${1-}" != agent ] || heap=--initial-old-space-size=40
`;

/**
 * An agent makes few young objects that last, and a small semi-space makes it smaller by a tenth. One thread collects so small a heap with less
 * CPU than several. Most other V8 flags would make V8 reject the code cache of Node's own modules: start.mjs sets those.
 */
export const NODE_FLAGS =
  '--min-semi-space-size=2 --max-semi-space-size=2 --no-parallel-scavenge --no-concurrent-marking';

/** The text of the launcher. `node` is a word of sh, in which `$here` is the launcher's real directory. */
export function launcherText(node) {
  return `${LAUNCHER_START}bundle=$here/../lib/$program.mjs
if [ ! -r "$bundle" ]; then
  echo "hedgerow: $here/hedgerow only starts $bundle, which is not there: it was copied without the rest. Link to the one in the tree (ln -s), or install a package, which 'npm run package' makes there." >&2
  exit 1
fi
node=${node}
if [ ! -x "$node" ]; then
  node=node
  "$node" -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null || {
    echo "hedgerow: needs Node 26 or later: the one it was built with is gone, or cannot be run by this user, and '$(command -v node || echo none)' is too old. Install a newer Node, or build again." >&2
    exit 1
  }
fi
cache=$here/../lib/cache
${LAUNCHER_ENVIRONMENT}exec "$node" ${NODE_FLAGS} $heap "$bundle" "$@"
`;
}
