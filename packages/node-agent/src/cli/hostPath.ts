/** Paths of the host, for a process in a container that sees the host's root directory elsewhere. */
import { readlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';

/** As many as Linux follows. */
const mostLinks = 40;

/** Where `path` leads below `root`. The kernel would follow an absolute link into this container's own files. */
export function hostPath(root: string, path: string): string {
  const names = path.split('/');
  let [at, links] = ['/', 0];
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const next = resolve(at, name);
    const target = next !== '/' && links < mostLinks ? linkAt(join(root, next)) : undefined;
    if (target === undefined) at = next;
    else {
      links += 1;
      if (target.startsWith('/')) at = '/';
      names.unshift(...target.split('/'));
    }
  }
  return join(root, at);
}

/** The target of a symbolic link; undefined for any other path. */
export function linkAt(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}
