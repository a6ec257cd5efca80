// A majority of the authorities can replace them, and the members that they admitted stay. A key may need a passphrase.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import { createNodes, formCluster, startReady } from '../support/processCluster.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
let home: string;
let alder: TestNode;
let agent: AgentProcess;
beforeEach(async () => {
  cleanup = createCleanup();
  home = createHome(cleanup);
  alder = await createNode(cleanup, home, 'alder');
  await alder.init('default=10.77.0.0/22,block=28');
  agent = alder.start();
  await agent.untilReady();
});
afterEach(() => cleanup.run());

interface Listed {
  readonly authorities: readonly { readonly key: string; readonly admitted: number }[];
}

async function authorities(): Promise<readonly string[]> {
  const listed = await alder.json<Listed>('authority', 'ls');
  return listed.authorities.map(({ key }) => key);
}

it("`key` prints a member's id, and `token create --for` promotes it only with the authority key", async () => {
  const node = await createNode(cleanup, home, 'elm');
  await node.join((await alder.cli('token', 'create')).stdout.trim());
  const { member } = await node.start().untilReady();
  expect(await node.cli('key')).toMatchObject({ code: 0, stdout: `${member}\n` });
  const promote = async (...more: readonly string[]): Promise<string> =>
    (await alder.cli('token', 'create', '--role', 'operator', '--for', member, ...more)).stderr;
  const key = ['--authority-key', join(alder.place.stateDir, 'authority.key')];
  expect(await promote()).toContain('keeps the role member');
  expect(await promote(...key)).toContain('now has the role operator (was member)');
  expect(await promote(...key)).toContain('already has the role operator');
});

it('the first authority hands over to another, and the members that it admitted stay', async () => {
  const first = join(alder.place.stateDir, 'authority.key');
  const second = join(home, 'second.key');
  const [a = ''] = await authorities();
  const { key: b } = await alder.json<{ readonly key: string }>('authority', 'create', second);
  expect(await alder.cli('authority', 'create', second)).toMatchObject({ code: 1 });
  const birch = await createNode(cleanup, home, 'birch');
  const { member } = await birch.json<{ readonly member: string }>('key');
  const admitted = await alder.cli('token', 'create', '--for', member, '--authority-key', first);
  expect(admitted).toMatchObject({ code: 0 });

  const set = (key: string, ...keys: string[]) =>
    alder.cli('authority', 'set', ...keys, '--authority-key', key);
  // A direct replacement would drop the members that only the first authority admitted.
  expect(await set(first, b)).toMatchObject({ code: 1, stderr: expect.stringContaining('beside') });
  expect(await set(second, b)).toMatchObject({ code: 1, stderr: expect.stringContaining(a) });
  expect(await authorities()).toEqual([a]);

  const changed = await alder.cli('pool', 'set', 'default', 'quota=70%', '--authority-key', first);
  expect(changed).toMatchObject({ code: 0 });
  expect(await set(first, a, b)).toMatchObject({ code: 0 });
  expect(await authorities()).toEqual([a, b].sort());
  expect(await set(second, b)).toMatchObject({ stdout: expect.stringContaining('1 more') });
  expect(await authorities()).toHaveLength(2);
  expect(await set(first, b)).toMatchObject({
    stdout: expect.stringContaining('authorities are now'),
  });
  expect(await authorities()).toEqual([b]);

  expect(await alder.json('pool', 'ls')).toMatchObject([{ quota: 70 }]);
  const members = await alder.json<readonly { readonly member: string }[]>('member', 'ls');
  expect(members.map((each) => each.member)).toContain(member);
  const revoke = ['member', 'revoke', member, '--yes', '--authority-key'];
  expect(await alder.cli(...revoke, first)).toMatchObject({ code: 1 });
  expect(await alder.cli(...revoke, second)).toMatchObject({ code: 0 });
});

it('two of three authorities can remove the third, whose key is then refused', async () => {
  const first = join(alder.place.stateDir, 'authority.key');
  const [second, third] = [join(home, 'second.key'), join(home, 'third.key')];
  const [a = ''] = await authorities();
  const made = [second, third].map((file) =>
    alder.json<{ readonly key: string }>('authority', 'create', file),
  );
  const [b, c] = (await Promise.all(made)).map(({ key }) => key) as [string, string];
  const set = (key: string, ...keys: string[]) =>
    alder.cli('authority', 'set', ...keys, '--authority-key', key);
  expect(await set(first, a, b, c)).toMatchObject({ code: 0 });
  expect(await authorities()).toEqual([a, b, c].sort());
  expect(await set(second, b, c)).toMatchObject({ stdout: expect.stringContaining('1 more') });
  // Another list is another vote: it does not add up with the first.
  expect(await set(first, a, b)).toMatchObject({ stdout: expect.stringContaining('1 more') });
  expect(await authorities()).toHaveLength(3);
  expect(await set(third, b, c)).toMatchObject({
    stdout: expect.stringContaining('authorities are now'),
  });
  expect(await authorities()).toEqual([b, c].sort());
  expect(await set(first, a)).toMatchObject({ code: 1 });
  expect(await authorities()).toEqual([b, c].sort());
});

it('an encrypted authority key signs only with the right passphrase', async () => {
  const file = join(alder.place.stateDir, 'authority.key');
  const green = join(home, 'green');
  const blue = join(home, 'blue');
  writeFileSync(green, 'green\n', { mode: 0o600 });
  writeFileSync(blue, 'blue\n', { mode: 0o600 });
  const sealed = await alder.cli('authority', 'seal', file, '--new-passphrase-file', green);
  expect(sealed).toMatchObject({ code: 0 });
  const create = ['token', 'create', '--authority-key', file];
  const without = await alder.cli(...create);
  expect(without).toMatchObject({ code: 1, stderr: expect.stringContaining('--passphrase-file') });
  const wrong = await alder.cli(...create, '--passphrase-file', blue);
  expect(wrong).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is wrong, or the file is corrupt'),
  });
  expect(await alder.cli(...create, '--passphrase-file', green)).toMatchObject({ code: 0 });
  const change = ['pool', 'set', 'default', 'rest=1m', '--passphrase-file', blue];
  expect(await alder.cli(...change)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is wrong, or the file is corrupt'),
  });
});

it('a plain member with the authority key force-forgets the lost founder of a two-node cluster', async () => {
  const [cedar, birch] = await createNodes(cleanup, ['cedar', 'birch'], home);
  const { started } = await formCluster([cedar, birch], ['default=10.78.0.0/24,block=28'], (node) =>
    startReady(node, ...shortTimerFlags),
  );
  const [first, heir] = started;
  const key = join(cedar.place.stateDir, 'authority.key');
  await until('it knows the first one by its name', async () => {
    return (await heir.status()).peers.some(({ name }) => name === 'cedar');
  });
  await first.kill();
  await until(
    'it has what the first one had',
    async () => {
      const words = ['cedar', '--unsafe', '--yes', '--authority-key', key];
      const { code, stderr } = await birch.cli('forget', ...words);
      if (code !== 0) throw new Error(stderr);
      return true;
    },
    150_000,
  );
});
