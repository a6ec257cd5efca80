// Kills listed replicas at the steps of their founding. They must still form one cluster, without any clean-up.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { must } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createSite, secret, untilMembersAre } from '../support/listedReplicas.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

/** Uses the built library, which loads much faster than the sources. */
const program = `
  import { must, openIpam } from '@hedgerow/node-agent';
  const print = (_, line) => console.log(line);
  const log = { debug() {}, info: print, warn: print, error: print };
  must(await openIpam({ ...JSON.parse(process.argv[1]), log }));
`;

it('replicas found exactly one cluster although all are killed at each step of the founding', async () => {
  const { entries, volume, openThree } = await createSite(cleanup);
  const options = { replicas: entries.slice(0, 3), secret, pools: ['vpn=10.218.0.0/24'] };
  for (const step of [
    /founding a new cluster/,
    /admitted a new member/,
    /\d joined$|guardians of this host/,
  ]) {
    const children = [0, 1, 2].map((at) => {
      const own = JSON.stringify({ ...options, stateDir: volume(at) });
      return spawn(process.execPath, ['--input-type=module', '-e', program, own], {
        cwd: import.meta.dirname,
        stdio: ['ignore', 'pipe', 'inherit'],
      });
    });
    const killAll = () => {
      for (const child of children) child.kill('SIGKILL');
    };
    cleanup.add('replicas', killAll);
    for (const { stdout } of children)
      createInterface(stdout).on('line', (line) => step.test(line) && killAll());
    await Promise.all(
      children.map(async (child) => expect(await once(child, 'exit')).toEqual([null, 'SIGKILL'])),
    );
  }
  const all = await openThree();
  await untilMembersAre(...all);
  const laptop = await until('the cluster serves', async () =>
    must(await all[0].allocate('laptop')),
  );
  expect(must(await all[2].lookup('laptop'))).toEqual(laptop);
});
