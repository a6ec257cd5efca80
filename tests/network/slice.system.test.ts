// Follows the pools page on two hosts of one LAN: a slice of the LAN, a static address, and a pool that is retired.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createLan } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createHome, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createShellHost, lastLine, pageLine, pageShowsLine, type ShellHost } from './shellHost.ts';

const path = 'docs/reference/pools.md';
const page = openPage('reference/pools.md');
const line = (start: string): string =>
  pageLine(path, `$ ${start}`).slice(2).replace('FILE', '/var/lib/hedgerow/authority.key');

describe.skipIf(requires({ root: true, netns: true, binaries: ['nsenter', 'ip', hedgerow] }))(
  'a cluster that follows the pools reference',
  () => {
    const cleanup = createCleanup();
    let alder: ShellHost;
    let birch: ShellHost;
    let count = 0;

    /** The address of a new container, or the message of the refusal. */
    async function start(node: ShellHost, ipam: object = { pools: ['lan'] }): Promise<string> {
      const config = {
        cniVersion: '1.0.0',
        name: 'lan',
        ipam: { type: 'hedgerow-ipam', waitMs: 60_000, ...ipam },
      };
      const env = `CNI_COMMAND=ADD CNI_CONTAINERID=c${count++} CNI_IFNAME=eth0 CNI_NETNS=/proc/self/ns/net`;
      const { stdout } = await node.type(
        `echo '${JSON.stringify(config)}' | ${env} hedgerow-ipam || true`,
      );
      const answer = JSON.parse(stdout);
      return answer.ips?.[0].address ?? answer.msg;
    }

    async function typeShown(command: string): Promise<void> {
      const { stdout } = await alder.type(line(command));
      expect(stdout.split('\n').filter((row) => !pageShowsLine(path, row))).toEqual([]);
    }

    beforeAll(async () => {
      const lan = await createLan(cleanup);
      const home = createHome(cleanup);
      const make = async (name: string, address: string): Promise<ShellHost> =>
        createShellHost(cleanup, home, await lan.addHost(name, address), { name, config: '' });
      [alder, birch] = [await make('alder', '192.0.2.11'), await make('birch', '192.0.2.12')];
    });
    afterAll(() => cleanup.run());

    it('allocates from a range of the LAN on both hosts', async () => {
      const made = await alder.type(page.after('may have `.200` to `.250`:'));
      expect(made.stderr).toBe('');
      alder.start('hedgerow agent');
      await alder.type('hedgerow status --wait ready --timeout 3m');
      await birch.type(`hedgerow join ${lastLine(made.stdout)}`);
      birch.start('hedgerow agent');
      await birch.type('hedgerow status --wait ready --timeout 3m');
      const given = [await start(alder), await start(birch), await start(birch)];
      expect(new Set(given).size).toBe(3);
      for (const address of given) expect(address).toMatch(/^192\.0\.2\.2([0-4]\d|50)\/24$/);
    });

    it('serves a static address on the host that requests it', async () => {
      await typeShown('hedgerow pool set lan static');
      const request = page.after('the plugin by hand:');
      const { stdout } = await until('birch allocates it', () => birch.type(request));
      expect(JSON.parse(stdout).ips).toEqual([{ address: '192.0.2.190/24', gateway: '192.0.2.1' }]);
      const neighbour = await alder.type(request.replace('192.0.2.190', '192.0.2.191'));
      expect(neighbour.stdout).toContain('192.0.2.191/24');
    });

    it('disables a pool, counts its addresses in use, uses a fallback pool, and enables the pool again', async () => {
      await alder.type(`hedgerow pool add spare=198.51.100.0/24 --yes`);
      await typeShown('hedgerow pool disable');
      await until('birch hears of it', async () =>
        (await birch.type('hedgerow pool ls')).stdout.includes('disabled=true'),
      );
      const left = '5 addresses still in use: 2 on alder, 3 on birch';
      expect(page.text).toContain(left);
      await until('all are counted', async () =>
        (await alder.type('hedgerow pool ls')).stdout.includes(left),
      );
      expect(await start(birch)).toBe('pool lan is disabled');
      const fallback = JSON.parse(`{${/^"ipam": .*fallbackPools.*$/m.exec(page.text)?.[0]}}`).ipam;
      expect(await start(alder, fallback)).toMatch(/^198\.51\.100\./);
      await alder.type('hedgerow pool enable lan');
      await until('it allocates again', async () =>
        (await start(alder, fallback)).startsWith('192.0.2.'),
      );
    });
  },
);
