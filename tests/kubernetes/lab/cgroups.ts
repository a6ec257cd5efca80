// The cgroups of one lab machine. A kubelet manages the whole tree that it sees, so each machine gets a subtree of its own.

import { globSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../support/until.ts';

/** A subtree in each hierarchy. */
export interface Cgroups {
  /** The words that run a command at the top of the subtrees. */
  readonly enterRoot: readonly string[];
  /** The same for the group `services` below it. */
  readonly enterServices: readonly string[];
  /** Removes the subtrees, once their processes have ended. */
  remove(): Promise<void>;
}

/** Creates the subtrees. */
export function createCgroups(name: string): Cgroups {
  const roots = parents().map((parent) => join(parent, name));
  const services = roots.map((root) => join(root, 'services'));
  for (const group of [...roots, ...services]) {
    mkdirSync(group, { recursive: true });
    if (!group.startsWith('/sys/fs/cgroup/cpuset/')) continue;
    // A new cpuset of version 1 has no CPU, and admits no process.
    for (const file of ['cpuset.cpus', 'cpuset.mems'])
      writeFileSync(join(group, file), readFileSync(join(group, '..', file)));
  }
  return {
    enterRoot: enterPrefix(roots),
    enterServices: enterPrefix(services),
    async remove() {
      for (const root of roots) await until(`the cgroup ${root} is empty`, () => removeTree(root));
    },
  };
}

/** With version 1, the groups of this process, so that its limits apply. Version 2 delegates nothing below a group with processes. */
function parents(): readonly string[] {
  const lines = readFileSync('/proc/self/cgroup', 'utf8').matchAll(
    /^\d+:(?:name=)?([^:]+):(.*)$/gm,
  );
  const own = Array.from(lines, ([, kind = '', path = '']) => join('/sys/fs/cgroup', kind, path));
  return own.length > 0 ? own : ['/sys/fs/cgroup'];
}

function enterPrefix(groups: readonly string[]): readonly string[] {
  const moves = groups.map((group) => `echo $$ >'${group}/cgroup.procs' && `);
  return ['sh', '-c', `${moves.join('')}exec "$@"`, 'enter'];
}

function removeTree(root: string): true {
  const files = globSync(`${root}/**/cgroup.procs`).sort((a, b) => b.length - a.length);
  for (const file of files) rmdirSync(join(file, '..'));
  return true;
}
