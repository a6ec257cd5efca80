/**
 * Warms up the plugin at build time. QuickJS creates built-in functions, regular expressions and object shapes on first
 * use, so this puts them into the executable's snapshot. The port is a fake that never touches the machine and stores
 * nothing.
 */
import { layoutVersion } from '@hedgerow/core/internal/claims';
import { main } from '../main.ts';
import type { Port } from '../port.ts';

const layout = layoutVersion;
const agent = {
  layout,
  bootId: '01234567-89ab',
  uptimeSeconds: 1,
  confirmedSeconds: 1,
  ready: true,
  wasReady: true,
};
const pool = { layout, name: 'p', prefix: '192.0.2.0/24', blockLength: 28, subnet: 'pool' };
const ipam = { pools: ['p'], runDir: '/r', waitMs: 0, previousAddress: true };
const input = { cniVersion: '1.0.0', name: 'n', ipam };

const variables: ReadonlyMap<string, string> = new Map([
  ['CNI_CONTAINERID', 'c'],
  ['CNI_IFNAME', 'eth0'],
  ['CNI_NETNS', '/run/netns/n'],
  ['CNI_ARGS', 'IgnoreUnknown=1;K8S_POD_NAMESPACE=a;K8S_POD_NAME=b'],
]);

function lstat(path: string): ReturnType<Port['files']['lstat']> {
  if (path.includes('/previous/')) return 'ENOENT';
  const kind = path.includes('/marks/') ? 'symlink' : 'directory';
  return { kind, nlink: 2, mtimeMs: 0, mode: 0o755, uid: 0, id: `${path.length}:1` };
}

function createFakePort(verb: string): Port {
  return {
    files: {
      readdir: () => (verb === 'ADD' ? 'ENOENT' : ['0123456789abcdef']),
      readlink: () => ({ target: verb === 'ADD' ? '192.0.2.3' : 'p 192.0.2.0_28 192.0.2.4 /n' }),
      lstat,
      mkdir: () => undefined,
      rmdir: () => undefined,
      symlink: () => undefined,
      unlink: () => undefined,
      rename: () => undefined,
      readText: (path) => ({
        text: JSON.stringify(path === '/r/agent.json' ? agent : { ...pool, restMs: 1 }),
      }),
      writeText: () => undefined,
      touch: () => undefined,
      appendTimed: () => undefined,
    },
    env: (name) => (name === 'CNI_COMMAND' ? verb : variables.get(name)),
    readInput: () => JSON.stringify(input),
    answer: () => true,
    log: () => undefined,
    append: () => undefined,
    nowMs: () => 1.5,
    wallMs: () => 1e12,
    uptimeSeconds: () => 1,
    sleepMs: () => undefined,
    randomId: () => '0123456789abcdef',
    uid: () => 0,
    bootId: () => agent.bootId,
  };
}

/** Runs ADD and DEL on the fake port. Throws if one fails, because that would warm up the wrong code. */
export function warmUp(): void {
  for (const verb of ['ADD', 'DEL'])
    if (main(createFakePort(verb)) !== 0) throw new Error(`the rehearsal of ${verb} failed`);
}
