// `hedgerow import 623671a` on what that release stored: what it refuses, and what it leaves when it is killed.

import fs, { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { must } from '@hedgerow/core';
import { createAgent } from '@hedgerow/node-agent';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { envIn, runCommand } from '../../packages/node-agent/src/cli/testCli.ts';
import { loadAuthorityKey } from '../../packages/node-agent/src/member/identity/keys/index.ts';
import { openDatabase, openState } from '../../packages/node-agent/src/member/store/index.ts';
import { createCleanup } from '../support/cleanup.ts';
import { freePort } from '../support/freePort.ts';
import { createHome } from '../support/testNode.ts';
import { currentBootId, recordingOf, restoreNode } from './recording.ts';
import { packTree } from './storedTree.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const recording = recordingOf('0.1.0');

/** The command on the node whose directories are in this folder. */
async function command(folder: string, ...words: string[]) {
  const { code, out } = await runCommand(['import', '623671a', ...words, '--json'], envIn(folder));
  return { exit: code, ...JSON.parse(out) };
}

/** The three nodes as on the boot on which they were recorded. */
function restored() {
  const home = createHome(cleanup);
  const [alder = '', birch = '', cedar = ''] = recording.nodes.map((node) => {
    const { stateDir } = restoreNode(recording, node, home, currentBootId());
    const database = new DatabaseSync(join(stateDir, 'hedgerow.db'));
    database
      .prepare('UPDATE notes SET value = replace(value, ?, ?)')
      .run(recording.bootId, currentBootId());
    database.close();
    writeFileSync(join(home, node.name, 'config.yaml'), '');
    return join(home, node.name);
  });
  return { home, alder, birch, cedar };
}

async function exported() {
  const nodes = restored();
  const files: string[] = [];
  for (const folder of [nodes.alder, nodes.birch, nodes.cedar]) {
    files.push(`${folder}.json`);
    expect(await command(folder, '--export', `${folder}.json`, '--yes')).toMatchObject({
      exit: 0,
      addresses: 12,
    });
  }
  return { ...nodes, files };
}

/** Founds on the node and starts its agent. Answers the token. */
async function found(folder: string, ...words: string[]): Promise<string> {
  const listen = `/ip4/127.0.0.1/tcp/${await freePort()}`;
  const { token } = await command(folder, '--listen', listen, '--yes', '--found', ...words);
  const places = { stateDir: join(folder, 'state'), runDir: join(folder, 'run') };
  const agent = must(await createAgent({ ...places, listen: [listen], leakCollection: 'off' }));
  cleanup.add('the founding agent', () => agent.stop());
  return token;
}

function holdingsOf(folder: string, use: string): string[] {
  const { store } = must(openState(join(folder, 'state')));
  const { holdings } = must(store.loadRegister()).estate;
  store.close();
  return holdings.flatMap((each) => (each.use === use ? each.prefix : []));
}

/** The blocks that the status of the old agent showed. */
function oldBlocks(at: number): string[] {
  const status = recording.nodes[at]?.answers['/v1/status'] as {
    pools: { holdings: { prefix: string; use: string }[] }[];
  };
  const holdings = status.pools.flatMap((pool) => pool.holdings);
  return holdings.flatMap(({ prefix, use }) => (use === 'committed' ? prefix : []));
}

/** Copies of the node's folder from before each change of a directory: what a kill at that moment leaves. */
async function killPoints(folder: string, work: () => Promise<unknown>): Promise<string[]> {
  const copies: string[] = [];
  let isCopying = false;
  let last = '';
  for (const name of ['renameSync', 'linkSync', 'symlinkSync', 'mkdirSync', 'rmSync'] as const) {
    const real: (...args: never[]) => unknown = fs[name];
    vi.spyOn(fs, name).mockImplementation(((...args: never[]) => {
      const names = isCopying ? last : fs.readdirSync(folder, { recursive: true }).join();
      if (names !== last) {
        last = names;
        isCopying = true;
        const copy = `${folder}-${copies.length}`;
        cpSync(folder, copy, { recursive: true, verbatimSymlinks: true });
        fs.chmodSync(join(copy, 'state'), 0o700);
        copies.push(copy);
        isCopying = false;
      }
      return real(...args);
    }) as never);
  }
  syncBuiltinESMExports();
  try {
    await work();
  } finally {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  }
  return copies;
}

describe('the export of a 0.1.0 node', () => {
  it('changes nothing without --yes', async () => {
    const { alder } = restored();
    const before = packTree(alder);
    expect(await command(alder, '--export', `${alder}.json`)).toMatchObject({
      exit: 0,
      changed: false,
    });
    expect(packTree(alder)).toEqual(before);
    expect(existsSync(`${alder}.json`)).toBe(false);
  });

  it.each([
    [
      'the run directory is gone',
      'run-directory',
      (node: string) => rmSync(join(node, 'run'), { recursive: true }),
    ],
    [
      'the run directory is that of another member',
      'run-directory',
      (node: string) => cpSync(join(node, '../birch/run/agent.json'), join(node, 'run/agent.json')),
    ],
    [
      'the key is that of another member',
      'state-mixed',
      (node: string) => cpSync(join(node, '../birch/state/key'), join(node, 'state/key')),
    ],
    [
      'there is no database',
      'not-623671a',
      (node: string) => rmSync(join(node, 'state/hedgerow.db')),
    ],
    [
      'the register is damaged',
      'storage-corrupt',
      (node: string) => alter(node, `UPDATE register SET sum = 'x'`),
    ],
    [
      'an update is damaged',
      'storage-corrupt',
      (node: string) => alter(node, `UPDATE updates SET bytes = x'010203'`),
    ],
    [
      'the agent runs',
      'agent-running',
      (node: string) => {
        const database = must(openDatabase(join(node, 'state/hedgerow.db')));
        cleanup.add('the lock', () => database.close());
      },
    ],
  ])('is refused when %s', async (_when, code, spoil) => {
    const { alder } = restored();
    spoil(alder);
    const before = packTree(alder);
    expect(await command(alder, '--export', `${alder}.json`, '--yes')).toMatchObject({
      exit: 1,
      code,
    });
    expect(packTree(alder)).toEqual(before);
    expect(existsSync(`${alder}.json`)).toBe(false);
  });

  it('gives the same result when it is repeated after a kill at any point', async () => {
    const { alder } = restored();
    const run = (folder: string) => command(folder, '--export', `${folder}.json`, '--yes');
    const copies = await killPoints(alder, () => run(alder));
    expect(copies.length).toBeGreaterThan(30);
    // The link with the times repeats agent.json, and the next agent writes it.
    const withoutDrafts = (folder: string) =>
      Object.entries(packTree(join(folder, 'run'))).filter(
        ([path]) => !/\.(new|tmp)|heartbeat$/.test(path),
      );
    for (const copy of copies) {
      expect(await run(copy)).toMatchObject({ exit: 0 });
      expect(readFileSync(`${copy}.json`, 'utf8')).toBe(readFileSync(`${alder}.json`, 'utf8'));
      expect(withoutDrafts(copy)).toEqual(withoutDrafts(alder));
    }
  });
});

function alter(folder: string, sql: string): void {
  const database = new DatabaseSync(join(folder, 'state/hedgerow.db'));
  database.exec(sql);
  database.close();
}

describe('founding a cluster from 0.1.0 exports', () => {
  it('is refused while a member has no export, and names it', async () => {
    const { alder, files } = await exported();
    const answer = await command(alder, '--yes', '--found', ...files.slice(0, 2));
    expect(answer).toMatchObject({
      code: 'exports-missing',
      message: expect.stringContaining('cedar'),
    });
    expect(openState(join(alder, 'state'))).toMatchObject({
      error: { message: expect.stringContaining('exported already') },
    });
  });

  it('is refused for a file that is no export, and on a node that was not exported', async () => {
    const { alder, files } = await exported();
    const other = join(alder, 'config.yaml');
    expect(await command(alder, '--yes', '--found', other)).toMatchObject({
      exit: 2,
      code: 'input',
    });
    expect(await command(restored().alder, '--yes', '--found', ...files)).toMatchObject({
      code: 'not-exported',
    });
  });

  it('holds down the space of a member that is named as gone, and that member cannot join', async () => {
    const { alder, birch, cedar, files } = await exported();
    const both = [...files.slice(0, 2), '--gone', 'cedar'];
    const { founders, unclaimed } = await command(alder, '--found', ...both);
    const [heir, other] = founders[0].name === 'alder' ? [alder, birch] : [birch, alder];
    const token = await found(other, ...both);
    expect(await command(heir, token, '--yes')).toMatchObject({ exit: 0 });
    expect(unclaimed.length).toBeGreaterThan(0);
    expect(holdingsOf(heir, 'resting')).toEqual(
      unclaimed.map(({ prefix }: { prefix: string }) => prefix),
    );
    expect(await command(cedar, token, '--yes')).toMatchObject({ exit: 1, code: 'other-network' });
  });

  it('keeps the old blocks open and stores the authority key, when repeated after a kill at any point', async () => {
    const { alder, files } = await exported();
    const run = (folder: string) => command(folder, '--yes', '--found', ...files);
    const copies = await killPoints(alder, () => run(alder));
    expect(copies.length).toBeGreaterThan(5);
    for (const folder of [alder, ...copies]) {
      expect(await run(folder)).toMatchObject({ exit: 0 });
      expect(holdingsOf(folder, 'committed')).toEqual(oldBlocks(0));
      expect(holdingsOf(folder, 'resting')).toEqual([]);
      const { store } = must(openState(join(folder, 'state')));
      const { member } = must(loadAuthorityKey(join(folder, 'state/authority.key')));
      expect(Buffer.from(store.identity.genesis).includes(member)).toBe(true);
      store.close();
    }
  });
});

describe('joining an exported 0.1.0 node', () => {
  it('works after a reboot since the export, and keeps an authority key that the operator put there', async () => {
    const { alder, birch, files } = await exported();
    const token = await found(alder, ...files);
    rmSync(join(birch, 'run'), { recursive: true });
    alter(
      birch,
      `UPDATE notes SET value = replace(value, '${currentBootId()}', 'an-earlier-boot')`,
    );
    cpSync(join(alder, 'state/authority.key'), join(birch, 'state/authority.key'));
    expect(await command(birch, token, '--yes', '--wait', '2m')).toMatchObject({
      exit: 0,
      addresses: 0,
    });
    expect(holdingsOf(birch, 'committed')).toEqual(oldBlocks(1));
    expect(existsSync(join(birch, 'state/authority.key'))).toBe(true);
  });

  it('keeps the old blocks open, when repeated after a kill at any point', async () => {
    const { alder, birch, files } = await exported();
    const token = await found(alder, ...files);
    const run = (folder: string) => command(folder, token, '--yes', '--wait', '2m');
    const copies = await killPoints(birch, () => run(birch));
    expect(copies.length).toBeGreaterThan(5);
    for (const folder of [birch, ...copies]) {
      expect(await run(folder)).toMatchObject({ exit: 0 });
      expect(holdingsOf(folder, 'committed')).toEqual(oldBlocks(1));
    }
  });

  it('lets the agent detect a run directory that was removed before its first start', async () => {
    const { alder, birch, files } = await exported();
    await command(birch, await found(alder, ...files), '--yes', '--wait', '2m');
    rmSync(join(birch, 'run'), { recursive: true });
    const places = { stateDir: join(birch, 'state'), runDir: join(birch, 'run') };
    const agent = must(await createAgent({ ...places, listen: ['/ip4/127.0.0.1/tcp/0'] }));
    cleanup.add('the agent', () => agent.stop());
    const { lost } = await agent.aboutLoss();
    expect(lost.map(({ prefix }) => prefix).sort()).toEqual(oldBlocks(1).sort());
  });
});
