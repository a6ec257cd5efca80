// See scripts/test/isolatedPool.ts.
import { readdirSync, readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { root } from '../../scripts/setup/paths.mjs';
import { unshareArguments } from '../../scripts/test/isolatedPool.ts';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';

it.skipIf(requires({ root: true, netns: true }))(
  'a test file sees no process or named network namespace of another',
  () => {
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
    expect(pids.map(Number).sort((a, b) => a - b)).toEqual([1, process.pid]);
    expect(readFileSync('/proc/1/comm', 'utf8')).toBe('sh\n');
    expect(readdirSync('/run/netns')).toEqual([]);
  },
);

/** A Kubernetes node: a bridge, a container with a process, and one that only a mount keeps. */
const busyMachine = `
  ip link add cni0 type bridge
  ip address add 10.244.0.1/24 dev cni0
  ip link set cni0 up
  for path in "$0/idle" "$0/pod"; do
    touch "$path"
    unshare --net="$path" sh -c 'ip link set lo up; ip address add 10.244.0.2/32 dev lo'
  done
  nsenter --net="$0/pod" sleep 600 &
  "$@"
`;

describe.skipIf(requires({ root: true, netns: true, binaries: ['ip'] }))('on a busy node', () => {
  const cleanup = createCleanup();
  afterEach(() => cleanup.run());

  /** What an agent's code sees there, when it runs behind `prefix`. */
  async function look(prefix: readonly string[]): Promise<string> {
    const program = `
      import { addressesHere, addressesOfHost } from '${root}/packages/node-agent/src/host/leaks/index.ts';
      const here = await addressesHere();
      console.log(here.ok ? [...here.value.keys()] : here.error, addressesOfHost());
    `;
    const node = [process.execPath, '--conditions=hedgerow-source', '--input-type=module', '-e'];
    const machine = [...unshareArguments('private'), 'sh', '-ec', busyMachine, createHome(cleanup)];
    return (await mustRun('unshare', [...machine, ...prefix, ...node, program])).stdout;
  }

  it('an agent sees the container and the bridge', async () => {
    expect(await look([])).toMatch(/10\.244\.0\.2.*10\.244\.0\.1/s);
  });

  it('an agent in a quick test sees neither', async () => {
    const seen = await look(['unshare', ...unshareArguments('private')]);
    expect(seen).toMatch(/^\[\] .*127\.0\.0\.1/s);
    expect(seen).not.toContain('10.244.');
  });
});
