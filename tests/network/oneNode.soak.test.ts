// Runs the shell blocks of the docs that need only one node, on a host with the default paths.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createLan } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createHome, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { commandsOf, readBlocks } from '../tidy/fencedBlocks.ts';
import { createShellHost, lastLine, type ShellHost } from './shellHost.ts';

const membership = 'docs/reference/membership.md';
const monitoring = 'docs/how-to/monitoring.md';
const security = 'docs/explanation/security.md';
const compromised = 'docs/runbooks/compromised-node-or-key.md';
const binaries = ['nsenter', 'ip', 'nft', 'curl', hedgerow];

/** The commands of the page's first block whose first command begins so. */
function block(page: string, start: string): readonly string[] {
  const found = readBlocks(page)
    .map(commandsOf)
    .find(([first]) => first?.startsWith(start));
  if (found === undefined) throw new Error(`${page} has no block that begins with "${start}"`);
  return found;
}

describe.skipIf(requires({ root: true, netns: true, binaries }))(
  'a single node on which the documented commands are run',
  () => {
    const cleanup = createCleanup();
    let node: ShellHost;
    /** Values of the placeholders in commands. */
    const values = { FILE: 'authority.key', ID: '', NEW: '', STOLEN: '', SECOND: '', THIRD: '' };
    const ready = block('docs/runbooks/node-not-ready.md', 'hedgerow status');

    /** Runs the commands in the state directory, and returns what each printed. */
    async function type(commands: readonly string[]): Promise<readonly string[]> {
      const printed: string[] = [];
      for (const command of commands) {
        const filled = command
          .replace(/12D3KooW\w+(\.\.\.)?/, 'ID')
          .replaceAll(
            /\b(FILE|ID|NEW|STOLEN|SECOND|THIRD)\b/g,
            (name) => values[name as keyof typeof values],
          );
        printed.push((await node.type(`cd /var/lib/hedgerow && ${filled}`)).stdout);
      }
      return printed;
    }

    async function restart([agent = '']: readonly string[]): Promise<void> {
      await node.kill();
      node.start(agent);
      await until('the agent is ready', () => type(ready));
    }

    const authorities = async (): Promise<readonly string[]> =>
      (await type(['hedgerow authority ls']))[0]?.match(/12D3KooW\w+/g) ?? [];

    beforeAll(async () => {
      const host = await (await createLan(cleanup)).addHost('alder', '192.0.2.1');
      node = await createShellHost(cleanup, createHome(cleanup), host, {
        name: 'alder',
        config: '',
      });
      await node.type('hedgerow init --pool default=10.244.0.0/16');
      await restart(block(monitoring, 'hedgerow agent --ui'));
    });
    afterAll(() => cleanup.run());

    it('creates, lists and revokes tokens', async () => {
      values.ID = lastLine((await node.type('hedgerow key --state /run/other')).stdout);
      await type(block(membership, 'hedgerow token create'));
      await type(block(security, 'hedgerow token create'));
      const listed = async (): Promise<readonly { id: string; state: string }[]> =>
        JSON.parse((await node.type('hedgerow token ls --json')).stdout);
      const ids = (await listed()).slice(0, 2).map(({ id }) => id);
      for (const [at, page] of [membership, compromised].entries()) {
        values.ID = ids[at] ?? '';
        await type(block(page, 'hedgerow token ls'));
      }
      const revoked = (await listed()).filter(({ state }) => state === 'revoked');
      expect(revoked.map(({ id }) => id)).toEqual(ids);
    });

    it('changes a pool, and shows events and the local API', async () => {
      const [changed] = await type(block('docs/reference/cni.md', 'hedgerow pool set'));
      expect(changed).toContain('sticky=10m');
      const [once = '', follow = ''] = block(monitoring, 'hedgerow events');
      expect((await type([once]))[0]).not.toBe('');
      // It never ends by itself: 124 is the exit code of `timeout`.
      await type([`timeout 3 ${follow}; test $? = 124`]);
      const answers = await type(block('docs/reference/local-api.md', 'curl'));
      expect(answers.map((answer) => JSON.parse(answer))).toMatchObject([
        { name: 'alder' },
        { openapi: expect.any(String) },
      ]);
    });

    it('gets the documented port filter, and has no file that other users can write', async () => {
      await type(block(security, 'nft'));
      expect((await type(['nft list table inet hedgerow']))[0]?.match(/drop/g)).toHaveLength(2);
      expect(await type(block(security, 'find'))).toEqual(['']);
    });

    it('replaces a stolen authority key, then adds two more', async () => {
      const [create = '', ...replace] = block(compromised, 'hedgerow authority create');
      const keyOf = async (command: string): Promise<string> =>
        lastLine((await type([command]))[0] ?? '');
      values.STOLEN = (await authorities())[0] ?? '';
      values.NEW = await keyOf(create);
      await type(replace);
      expect(await authorities()).toEqual([values.NEW]);

      const [createSecond = '', createThird = '', ...add] = block(
        'docs/how-to/membership.md',
        'hedgerow authority create',
      );
      values.SECOND = await keyOf(createSecond);
      values.THIRD = await keyOf(createThird);
      values.FILE = 'new.key';
      await type(add.map((command) => command.replace('KEY KEY KEY', 'NEW SECOND THIRD')));
      expect(new Set(await authorities())).toEqual(
        new Set([values.NEW, values.SECOND, values.THIRD]),
      );
    });

    it('reports in confirm-disk that its disk needs no confirmation', async () => {
      const [said] = await type(block('docs/runbooks/clone.md', 'hedgerow confirm-disk'));
      expect(said).toContain('needs no confirmation');
    });

    it("restarts without an alarm with the clone runbook's `agent --adopt`", async () => {
      await restart(block('docs/runbooks/clone.md', 'hedgerow agent --adopt'));
      expect(JSON.parse((await type(['hedgerow status --json']))[0] ?? '').alarms).toEqual([]);
    });
  },
);
