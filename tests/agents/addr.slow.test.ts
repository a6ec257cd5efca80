// `hedgerow addr`: how an operator inspects and releases an address.

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, it, test } from 'vitest';
import { startApi } from '../../packages/node-agent/src/api/server.ts';
import { type CommandOutput, runCommand } from '../../packages/node-agent/src/cli/testCli.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { joinAndStart, quickOptions } from '../support/embedded.ts';
import { createEmbeddedNode, type EmbeddedNode } from '../support/embeddedNode.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
let node: EmbeddedNode;
let netns: string;
beforeEach(async () => {
  cleanup = createCleanup();
  node = await createEmbeddedNode(cleanup, 'default=10.96.0.0/24,block=28', { restMs: 60_000 });
  const api = must(await startApi(node.runDir, node.agent));
  cleanup.add('api', () => api.close());
  // A plain file stands in for a namespace, because a manual release checks only that the path exists.
  netns = join(createHome(cleanup), 'pod');
  writeFileSync(netns, '');
});
afterEach(() => cleanup.run());

function hedgerow(...args: readonly string[]): Promise<CommandOutput> {
  return runCommand(args, { HEDGEROW_RUN: node.runDir });
}

describe('addr show', () => {
  it("shows an address's container, allocation time, namespace and owning node", async () => {
    const address = addressOf(await node.cni('ADD', 'web-1', { netns }));
    const { code, out } = await hedgerow('addr', 'show', address);
    expect(code).toBe(0);
    expect(out).toMatch(/block +10\.96\.0\.\d+\/28 +open here/);
    expect(out).toMatch(/owner +this host, .* 10\.96\.0\.0\/24 version 1/);
    expect(out).toMatch(/allocated to +pods\/web-1, interface eth0/);
    expect(out).toMatch(/since +20\d\d-\d\d-\d\dT/);
    expect(out).toContain(`${netns}  present`);
    const json = JSON.parse((await hedgerow('addr', 'show', address, '--json')).out);
    expect(json).toMatchObject({ pool: 'default', holder: { container: 'web-1', netns } });
  });

  it('reports that an address is in cooldown, reserved, unallocated, or in no pool', async () => {
    const address = addressOf(await node.cni('ADD', 'web-1'));
    await node.cni('DEL', 'web-1');
    expect((await hedgerow('addr', 'show', address)).out).toMatch(/cooldown for another \d+ s/);
    expect((await hedgerow('addr', 'show', '10.96.0.1')).out).toMatch(/unavailable .*gateway/);
    expect((await hedgerow('addr', 'show', '10.96.0.9')).out).toMatch(
      /allocated to +no container$/m,
    );
    expect((await hedgerow('addr', 'show', '192.0.2.1')).out).toMatch(/no pool contains it/);
    const wrong = await hedgerow('addr', 'show', '10.96.0.300');
    expect(wrong).toMatchObject({ code: 2, out: '' });
    expect(wrong.err).toMatch(/10\.96\.0\.300/);
  });

  it('names the member that owns an address of another node', async () => {
    const home = createHome(cleanup);
    const other = await joinAndStart(
      cleanup,
      quickOptions(home, 'b'),
      must(node.agent.createToken()),
    );
    // An idle block would move to the node that requests one of its addresses.
    const wish = { pool: 'default', attachment: 'on-b', waitMs: 100_000 };
    const { address } = must(await other.allocate(wish));
    const shown = await until('a knows the name of b', async () => {
      const { out } = await hedgerow('addr', 'show', address);
      return / b /.test(out) && out;
    });
    expect(shown).toMatch(new RegExp(`owner +b ${other.member.slice(0, 16)}, .* 10.96.0.\\d+/`));
    expect(shown).toMatch(/not on this host/);
    expect(shown).toMatch(/allocated to +library\/on-b/);
    const released = await hedgerow('addr', 'release', address);
    expect(released.err).toMatch(/belongs to b:/);
    await until('the plugin can say so too', async () => {
      const ips = { runtimeConfig: { ips: [address] }, capabilities: { ips: true } };
      const refused = await node.cni('ADD', 'wish', { more: ips });
      return JSON.stringify(refused.answer).includes('belongs to host b');
    });
  });
});

it("a container gets a requested address from another node's reserve", async () => {
  const home = createHome(cleanup);
  const other = await joinAndStart(
    cleanup,
    quickOptions(home, 'c'),
    must(node.agent.createToken()),
  );
  const block = await until('c has a block in reserve, and a knows it', () => {
    const [pool] = other.status().pools;
    const spare = pool?.holdings.findLast(({ use }) => use === 'reserve')?.prefix;
    const known = node.agent.map().pools[0]?.pieces.some(({ owner }) => owner === other.member);
    return known && spare;
  });
  const address = block.replace(/(\d+)\/.*/, (_, last) => String(Number(last) + 5));
  const ips = { runtimeConfig: { ips: [address] }, capabilities: { ips: true } };
  expect(addressOf(await node.cni('ADD', 'moved', { more: ips }))).toBe(address);
  await node.cni('DEL', 'moved');
});

describe('addr release', () => {
  it('releases the address of a container whose namespace is gone, and prints one line', async () => {
    const args = 'K8S_POD_NAMESPACE=lab;K8S_POD_NAME=web-1';
    const address = addressOf(await node.cni('ADD', 'web-1', { netns, args }));
    const uses = [{ pod: 'lab/web-1', pool: 'default', addresses: 1 }];
    expect(await node.agent.podUse()).toEqual(uses);
    rmSync(netns);
    const { code, out } = await hedgerow('addr', 'release', address);
    expect(out).toBe(
      `released ${address} of pool default, which was allocated to lab/web-1 (pods/web-1:eth0)`,
    );
    expect(code).toBe(0);
    expect(node.held()).toEqual([]);
    expect(await node.agent.podUse()).toEqual([]);
    expect((await hedgerow('addr', 'show', address)).out).toMatch(/cooldown/);
  });

  it("refuses while the container's namespace exists, unless --force is given", async () => {
    const address = addressOf(await node.cni('ADD', 'web-1', { netns }));
    const refused = await hedgerow('addr', 'release', address);
    expect(refused).toMatchObject({ code: 1, out: '' });
    expect(refused.err).toMatch(/is allocated to pods\/web-1:eth0.*exists.*--force/);
    expect(node.held()).toHaveLength(1);
    expect((await hedgerow('addr', 'release', address, '--force')).code).toBe(0);
    expect(node.held()).toEqual([]);
  });

  it('refuses if it is unknown whether the address is in use', async () => {
    const { address } = must(await node.agent.allocate({ pool: 'default', attachment: 'lib' }));
    const refused = await hedgerow('addr', 'release', address);
    expect(refused.err).toMatch(/unknown whether it is in use/);
    expect(node.held()).toHaveLength(1);
  });

  it.each([
    ['10.96.0.9', 1, /10\.96\.0\.9 is not allocated on this host; nothing was changed/],
    ['192.0.2.1', 2, /not in any pool.*default \(10\.96\.0\.0\/24\)/],
    ['web-1', 2, /web-1/],
  ])('refuses %s', async (address, code, message) => {
    const refused = await hedgerow('addr', 'release', address);
    expect(refused).toMatchObject({ code, out: '' });
    expect(refused.err).toMatch(message);
  });

  it('requires an address argument, as addr show does', async () => {
    expect((await hedgerow('addr', 'release')).code).toBe(2);
    expect((await hedgerow('addr', 'show')).code).toBe(2);
  });
});

test('addr gc reports how many addresses it releases or would release, and why it keeps the others', async () => {
  const address = addressOf(await node.cni('ADD', 'web-1', { netns }));
  const dry = await hedgerow('addr', 'gc', '--dry-run');
  expect(dry.code).toBe(0);
  expect(dry.out).toMatch(/^would release 0 addresses of containers that are gone\n/);
  expect(dry.out).toMatch(new RegExp(`kept +${address} +pods/web-1:eth0 +${netns} exists, but no`));
  const { out } = await hedgerow('addr', 'gc');
  expect(out).toMatch(/^released 0 addresses .*, and 0 files .*\n/);
  const report = JSON.parse((await hedgerow('addr', 'gc', '--json')).out);
  expect(report).toMatchObject({ dryRun: false, leaks: [{ state: 'kept', address }] });
  expect(node.held()).toHaveLength(1);
});
