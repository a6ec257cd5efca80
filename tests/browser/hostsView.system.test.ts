// The first view of the live map in Chromium: with three real agents, and with the scripted replies of 150 hosts.
// UPDATE_IMAGES=1 also takes the pictures that the documentation shows.

import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { liveMapUrl, startBrowser } from '../support/browser.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { formCluster } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { serveLargeCluster } from './largeCluster.ts';

const containers = {
  alder: ['proxy', 'shop-api-1', 'shop-web-1', 'shop-web-2'],
  birch: ['postgres', 'redis', 'shop-api-2', 'shop-web-3'],
  cedar: ['grafana', 'mailer', 'prometheus', 'worker'],
};

const pinning = ['--offline-blocks=1', '--pin-blocks=on'];

describe.skipIf(requires({ binaries: ['chromium'] }))("the live map's host view", () => {
  const cleanup = createCleanup();
  const agents = new Map<string, AgentProcess>();
  const addresses = new Map<string, string>();
  const errors: string[] = [];
  let alder: TestNode;
  let browser: Browser;
  let page: Page;

  const card = (name: string) => page.getByRole('article', { name, exact: true });
  const click = (name = '') => page.getByRole('button', { name, exact: true }).click();
  const untilShown = (selector: string, hasText: string | RegExp) =>
    page.locator(selector, { hasText }).first().waitFor();

  async function search(text: string): Promise<void> {
    await page.getByRole('combobox', { name: 'Search' }).fill(text);
    await page.locator('#found button', { hasText: text }).first().click();
  }

  async function takePictures(): Promise<void> {
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      const path = join(import.meta.dirname, `../../docs/images/live-map-${colorScheme}.png`);
      await page.screenshot({ path });
    }
  }

  beforeAll(async () => {
    const home = createHome(cleanup);
    const hosts = await Promise.all(
      Object.entries(containers).map(async ([name, ids]) => ({
        name,
        ids,
        node: await createNode(cleanup, home, name),
      })),
    );
    const pools = ['default=10.244.0.0/16', 'vpn=10.8.0.0/24,durable=only'];
    const start = ({ name, node }: (typeof hosts)[number]) => {
      if (name === 'alder') alder = node;
      const agent = node.start('--ui', '127.0.0.1:0', '--leak-collection', 'off', ...pinning);
      agents.set(name, agent);
      return agent.untilReady();
    };
    await formCluster(hosts, pools, start, 'at once');
    for (const { node, ids } of hosts)
      for (const id of ids) addresses.set(id, addressOf(await node.cni('ADD', id)));
    await until('the name has an address', () =>
      alder.json('addr', 'add', 'laptop', '--pool', 'vpn'),
    );
    browser = await startBrowser(cleanup);
    page = await browser.newPage({
      viewport: { width: 1280, height: 640 },
      reducedMotion: 'reduce',
    });
    page.setDefaultTimeout(240_000);
    page.on('pageerror', (error) => errors.push(error.message));
    await page.goto(await liveMapUrl(alder));
  });
  afterEach(() => expect(errors).toEqual([]));
  afterAll(() => cleanup.run());

  it('opens with every container and its address under its host, and all connections', async () => {
    await untilShown('.hosts h2', /^3 hosts, 12 containers$/);
    for (const [name, ids] of Object.entries(containers))
      expect(await card(name).locator('li').allTextContents()).toEqual(
        ids.map((id) => `${id}${addresses.get(id)}`),
      );
    await expect.poll(() => page.locator('.link.connected').count()).toBe(6);
    await expect.poll(() => page.locator('.notices').textContent()).toBe('');
    expect(await page.locator('.state.ready').textContent()).toBe('ready');
    if (process.env['UPDATE_IMAGES'] === '1') await takePictures();
  });

  it('opens the details of an address when it is clicked', async () => {
    await click(addresses.get('proxy'));
    await untilShown('.details dd', 'proxy');
  });

  it('shows the pinned blocks of every host', async () => {
    for (const text of ['boots alone: 10.244.', 'birch: 10.244.', 'cedar: 10.244.'])
      await untilShown('.pins p', text);
  });

  it('lists the names of a durable=only pool', async () => {
    await page.getByRole('combobox', { name: 'Search' }).fill('laptop');
    await untilShown('#found button', /^laptop 10\.8\.0\.\d+, durable name$/);
    await search('laptop');
    await untilShown('.durable output', /^10\.8\.0\.\d+: laptop$/);
    await untilShown('.totals li', 'in use 1');
  });

  it('keeps the container count of a dead host, and shows the same recovery steps as status', async () => {
    await click('Hosts');
    await agents.get('cedar')?.kill();
    await card('cedar').getByText('last seen with 4 containers').waitFor();
    await card('birch').getByText('Cannot reach cedar').waitFor();
    await untilShown('.unheard', 'no connection to cedar (127.0.0.1)');
    await untilShown('.recovery li', /Risk: .*hedgerow forget cedar/);
    const { stdout } = await alder.cli('status');
    for (const line of await page.locator('.recovery .line:not(:has(kbd))').allTextContents())
      expect(stdout).toContain(line);
    expect(await page.locator('body').textContent()).not.toContain('/ip4/');
  });

  it('shows the last known containers of an unreachable host on a page that opens later', async () => {
    await page.reload();
    await untilShown('.hosts h2', '3 hosts (1 unreachable), 8 containers');
    expect(await card('cedar').locator('li b').allTextContents()).toEqual(containers.cedar);
    expect(await card('cedar').textContent()).toContain('last seen with 4 containers');
  });

  it('finds the last known container of an unreachable host', async () => {
    await page.getByRole('combobox', { name: 'Search' }).fill('grafana');
    await untilShown('#found button', /^grafana 10\.244\..*, last seen on cedar$/);
    await untilShown('#found p', 'Incomplete: cedar did not reply.');
    await page.keyboard.press('Enter');
    await untilShown('.details p', 'Last seen in use by grafana: cedar did not reply.');
    await click('Hosts');
  });

  it('puts the hosts with a fault first among 150', async () => {
    await serveLargeCluster(page);
    await page.reload();
    await untilShown('.hosts h2', '150 hosts (1 unreachable), 2980 containers');
    const names = await page.locator('.card h3 span').allTextContents();
    expect(names.slice(0, 6)).toEqual([
      'host-0',
      'host-7',
      'host-90',
      'host-120',
      'host-1',
      'host-2',
    ]);
    expect(await card('host-90').locator('.fault').textContent()).toBe('Cannot reach host-120');
    expect(await page.locator('.squares button').count()).toBe(150);
  });

  it('shows a duplicate in the top bar and on its host', async () => {
    expect(await page.locator('.state.alarmed').textContent()).toBe('duplicate address');
    expect(await page.locator('.duplicate').allTextContents()).toEqual([
      'In use twice: 10.244.3.66',
    ]);
    expect(await card('host-3').locator('.duplicate').count()).toBe(1);
  });

  it('scrolls to a host, and shows all its containers on request', async () => {
    await search('host-149');
    await expect.poll(async () => (await card('host-149').boundingBox())?.y).toBeLessThan(640);
    await card('host-149').getByText('Show 16 more').click();
    await expect.poll(() => card('host-149').locator('li').count()).toBe(20);
  });

  it('shows pinned blocks in the Addresses tab, with the command that ends a pin and its risk', async () => {
    await click('Addresses');
    await untilShown(
      '.pins',
      /boots alone: 10\.244\.0\.0\/26.*10\.244\.9\.0\/26.*forget oak --now.*Risk/,
    );
  });
});
