// Runs the commands of docs/how-to/membership.md and the membership runbooks as printed: admission, revocation, changes to a running
// cluster, and recovery after the operators and most machines are lost.

import { copyFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createLan } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createHome, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createShellHost, lastLine, pageLine, pageShowsLine, type ShellHost } from './shellHost.ts';

const page = 'docs/reference/membership.md';
const guide = 'docs/how-to/membership.md';
const pools = 'docs/how-to/pools.md';
const compromised = 'docs/runbooks/compromised-node-or-key.md';
const lostQuorum = 'docs/runbooks/lost-quorum.md';
const unreachable = 'docs/runbooks/unreachable-peers.md';
const names = ['alder', 'birch', 'maple', 'oak'] as const;
const config = 'heartbeat: 1s\nreclaim-delay: 6s\nrest: 10s\n';
const kept = '/run/authority.key';
const ready = 'hedgerow status --wait ready --timeout 3m';

/** A line of the page, with the real path of the authority key and the full member id filled in. */
function line(start: string, id = '', from = page): string {
  const typed = pageLine(from, start).replace(/^\$ /, '');
  return typed.replace('FILE', kept).replace(/12D3KooW\w+\.\.\./, id);
}

const isShown = (text: string): boolean => pageShowsLine(page, text);

describe.skipIf(requires({ root: true, netns: true, binaries: ['nsenter', 'ip', hedgerow] }))(
  'an operator who follows the membership pages',
  () => {
    const cleanup = createCleanup();
    let hosts: Readonly<Record<(typeof names)[number], ShellHost>>;
    beforeAll(async () => {
      const lan = await createLan(cleanup);
      const home = createHome(cleanup);
      const make = async (name: string, at: number): Promise<[string, ShellHost]> => {
        const host = await lan.addHost(name, `192.0.2.${at + 11}`);
        return [name, await createShellHost(cleanup, home, host, { name, config })];
      };
      hosts = Object.fromEntries(await Promise.all(names.map(make))) as typeof hosts;
    });
    afterAll(() => cleanup.run());

    /** Joins a node with the token that the sponsor creates by this command. */
    async function join(node: ShellHost, sponsor: ShellHost, create: string): Promise<void> {
      const token = lastLine((await sponsor.type(create)).stdout);
      await node.type(
        pageLine('docs/how-to/install.md', 'hedgerow join TOKEN').replace('TOKEN', token),
      );
      node.start('hedgerow agent');
      await node.type(ready);
    }
    const idOf = async ({ type }: ShellHost): Promise<string> =>
      lastLine((await type('hedgerow key')).stdout);

    it('admits three nodes, each with a different kind of token', async () => {
      const { alder, birch, maple, oak } = hosts;
      const init = pageLine('docs/how-to/install.md', 'hedgerow init --pool');
      await maple.type(`${init} --pool lan=192.0.2.0/24,block=28,routes=none`);
      const key = maple.host.outside('/var/lib/hedgerow/authority.key');
      copyFileSync(key, alder.host.outside(kept));
      rmSync(key);
      maple.start('hedgerow agent');
      await maple.type(ready);
      await Promise.all([
        join(alder, maple, line('hedgerow token create --ttl')),
        join(birch, maple, line('hedgerow token create --for', await idOf(birch))),
        join(
          oak,
          maple,
          pageLine('docs/how-to/install.md', 'hedgerow token create --role operator '),
        ),
      ]);
      const { stdout } = await maple.type(line('hedgerow member ls'));
      expect(stdout.split('\n', 1)[0]).toSatisfy(isShown);
      for (const row of [/alder +member/, /birch +member/, /maple +operator/, /oak +operator/]) {
        expect(stdout).toMatch(row);
      }
    });

    it('revokes a stolen node, and rotates the pre-shared key', async () => {
      const { alder, birch, maple } = hosts;
      await alder.type(`${line('hedgerow member revoke birch', '', compromised)} --yes`);
      const alarm = await until('birch knows', async () => {
        const { alarms } = JSON.parse((await birch.type('hedgerow status --json')).stdout);
        return alarms[0]?.runbook as string | undefined;
      });
      expect(alarm).toBe(`${compromised}#a-compromised-node`);
      await maple.type(line('hedgerow key rotate ', '', compromised));
      await until('all have the new key', () =>
        maple.type(line('hedgerow key rotate --end', '', compromised)),
      );
    });

    it('adds a pool and changes one, and sees the documented output', async () => {
      const { alder, maple } = hosts;
      for (const command of ['$ hedgerow pool add green', '$ hedgerow pool set lan gateway=']) {
        const { stdout } = await alder.type(line(command, '', pools));
        // The page shows a cluster without a revoked host.
        const rows = stdout
          .split('\n')
          .filter((row) => !/^warning: Cannot check .* on birch /.test(row));
        expect(rows.filter((row) => !pageShowsLine(pools, row))).toEqual([]);
      }
      await until('maple hears of both', async () => {
        const { stdout } = await maple.type(line('$ hedgerow pool ls', '', pools));
        return stdout.includes('green') && stdout.includes('gateway=192.0.2.254');
      });
    });

    it('force-forgets all other members, and admits a new operator node with the authority key', async () => {
      const { alder, birch, maple, oak } = hosts;
      await Promise.all([birch, maple, oak].map(({ kill }) => kill()));
      const forget = `${line('hedgerow forget birch oak maple', '', lostQuorum)} --yes`;
      const forgotten = await until('they are given up', () => alder.type(forget));
      const told = forgotten.stdout.trim().split('\n');
      expect([told.length, told.filter((row) => !pageShowsLine(lostQuorum, row))]).toEqual([3, []]);
      // A token for one member names its new key, so the old state goes before it is made.
      await birch.type('mv /var/lib/hedgerow /var/lib/hedgerow.old');
      const create = 'hedgerow token create --role operator --for';
      await join(birch, alder, line(create, await idOf(birch), guide));
    });

    it('reconnects two hosts with --peer after both addresses have changed', async () => {
      const { alder, birch } = hosts;
      await Promise.all([alder.kill(), birch.kill()]);
      for (const [at, { host }] of [alder, birch].entries()) {
        await host.must('ip', ['address', 'flush', 'dev', 'eth0', 'scope', 'global']);
        await host.must('ip', ['address', 'add', `198.51.100.${at + 11}/24`, 'dev', 'eth0']);
      }
      alder.start('hedgerow agent');
      birch.start(line('hedgerow agent --peer', '', unreachable));
      await until('alder hears birch', async () =>
        /birch +operator +connected/.test((await alder.type('hedgerow member ls')).stdout),
      );
    });
  },
);
