// The live map shows what is true now, or says that it cannot: three real agents, and Chromium at a phone's width.
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { liveMapUrl, startBrowser } from '../support/browser.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { freePort } from '../support/freePort.ts';
import { patienceMs } from '../support/patience.ts';
import { formCluster } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import {
  createHome,
  createNode,
  networkConfig,
  type TestNode,
  thisBuild,
} from '../support/testNode.ts';
import { until } from '../support/until.ts';

const pools = ['default=10.244.0.0/16,cooldown=0s', 'six=fd00:244::/48'];
const flags = ['--leak-collection=off', '--heartbeat=1s'];
const width = 375;
const longName = `shop/${'orders-'.repeat(12)}0`;

describe.skipIf(requires({ binaries: ['chromium'] }))('the live map', () => {
  const cleanup = createCleanup();
  const agents = new Map<TestNode, AgentProcess>();
  const errors: string[] = [];
  let alder: TestNode;
  let birch: TestNode;
  let cedar: TestNode;
  let page: Page;
  /** The page outlives restarts of alder's agent. */
  let uiPort: number;

  const untilShown = (selector: string, hasText: string | RegExp) =>
    page.locator(selector, { hasText }).first().waitFor();
  const field = () => page.getByRole('combobox', { name: 'Search' });

  function start(node: TestNode) {
    const agent = node.start(...flags, `--ui=127.0.0.1:${node === alder ? uiPort : 0}`);
    agents.set(node, agent);
    return agent;
  }

  /** Starts a pod whose hexadecimal id contains "db". */
  async function addPod(node: TestNode, pod: string, requested?: string): Promise<string> {
    const [namespace, name] = pod.split('/');
    const answer = await callCni({
      plugin: thisBuild.hedgerowIpam,
      verb: 'ADD',
      containerId: idOf(pod),
      // A container whose namespace is gone is no duplicate.
      netns: '/proc/1/ns/net',
      config: networkConfig(node.place.runDir, { waitMs: 60_000 }),
      args: `K8S_POD_NAMESPACE=${namespace};K8S_POD_NAME=${name}${requested ? `;IP=${requested}` : ''}`,
    });
    return addressOf(answer);
  }

  const idOf = (pod: string) => `db${createHash('sha256').update(pod).digest('hex').slice(2)}`;

  async function select(address: string): Promise<void> {
    await field().fill(address);
    await field().press('Enter');
    await untilShown('.details h2', address);
  }

  /** The colours of the canvas along its middle row. */
  const canvasColours = () =>
    page.locator('canvas').evaluate((canvas: HTMLCanvasElement) => {
      const row = canvas.getContext('2d')?.getImageData(0, canvas.height / 2, canvas.width, 1);
      return Array.from({ length: canvas.width }, (_, x) => [
        ...(row?.data.slice(4 * x, 4 * x + 3) ?? []),
      ]);
    });

  beforeAll(async () => {
    const home = createHome(cleanup);
    uiPort = await freePort();
    alder = await createNode(cleanup, home, 'alder');
    birch = await createNode(cleanup, home, 'birch');
    cedar = await createNode(cleanup, home, 'cedar');
    const hosts = Object.entries({ alder, birch, cedar }).map(([name, node]) => ({ name, node }));
    await formCluster(hosts, pools, ({ node }) => start(node).untilReady(), 'at once');
    const browser = await startBrowser(cleanup);
    page = await browser.newPage({ viewport: { width, height: 700 }, reducedMotion: 'reduce' });
    page.setDefaultTimeout(patienceMs);
    page.on('pageerror', (error) => errors.push(error.message));
    await page.goto(await liveMapUrl(alder));
  });
  afterEach(() => expect(errors).toEqual([]));
  afterAll(() => cleanup.run());

  it('finds a pod by its name before those whose ids contain it, and says that the list is cut', async () => {
    for (let at = 0; at < 10; at++) await addPod(alder, `shop/web-${at}`);
    await addPod(alder, 'shop/db-backup');
    await addPod(birch, 'shop/db');
    await field().fill('db');
    await untilShown('#found p', 'Only the best 8 matches');
    expect((await page.locator('#found b').allTextContents()).slice(0, 2)).toEqual([
      'shop/db',
      'shop/db-backup',
    ]);
  });

  it('waits for the hosts when Enter comes before their replies', async () => {
    await field().fill('');
    await field().pressSequentially('db\n');
    await untilShown('.details dd', /^shop\/db$/);
  });

  it('asks the hosts again for a repeated search, and finds a pod that has moved', async () => {
    await birch.cni('DEL', idOf('shop/db'));
    const moved = await addPod(alder, 'shop/db');
    await field().fill('db');
    await field().press('Enter');
    await page.locator('.details h2').getByText(moved, { exact: true }).waitFor();

    await field().fill('db');
    await untilShown('#found button', `${moved}, `);
    await field().blur();
    await alder.cni('DEL', idOf('shop/db'));
    const back = await addPod(birch, 'shop/db');
    await field().focus();
    await untilShown('#found button', `shop/db ${back}, `);
  });

  it('keeps the zoom buttons off the map', async () => {
    const map = await page.locator('canvas').boundingBox();
    const buttons = await page.locator('.tools').boundingBox();
    expect(buttons?.y).toBeGreaterThanOrEqual(Number(map?.y) + Number(map?.height));
  });

  it('finds an address with the length of its subnet, and shows the host beside a long name', async () => {
    const address = await addPod(birch, longName);
    await field().fill(`${address}/16`);
    await untilShown('#found button', `${address} pool default, birch`);
    const hit = page.locator('#found button', { hasText: longName });
    expect(await hit.textContent()).toMatch(/birch$/);
    const overflow = await hit.evaluate((each) => each.scrollWidth - each.clientWidth);
    expect(overflow).toBe(0);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
  });

  it("follows the replacement of a selected address's container, and keeps the selection through a reload", async () => {
    const address = await addPod(birch, 'shop/before');
    await select(address);
    await untilShown('.details dd', 'shop/before');
    await birch.cni('DEL', idOf('shop/before'));
    await addPod(birch, 'shop/after', address);
    await untilShown('.details dd', 'shop/after');
    await page.reload();
    await untilShown('.details dd', 'shop/after');
  });

  it("draws a container of a /48 in its owner's colour, and keeps that pool through a reload", async () => {
    await select(addressOf(await birch.cni('ADD', 'six', { pool: 'six' })));
    await page.reload();
    await untilShown('.details dd', 'birch');
    expect(
      await page.getByLabel('Pool', { exact: false }).and(page.locator('select')).inputValue(),
    ).toBe('six');
    const isColourful = (colour: number[]) => Math.max(...colour) - Math.min(...colour) > 15;
    await expect
      .poll(async () => (await canvasColours()).filter(isColourful).length)
      .toBeGreaterThan(width / 2);
  });

  it('returns to the present at the right end of the timeline', async () => {
    const slider = page.getByRole('slider');
    await slider.press('Home');
    await page.locator('.page.past').waitFor();
    await slider.press('End');
    await untilShown('.timeline output', 'now');
  });

  it('returns to the present with one step back and one forward', async () => {
    const slider = page.getByRole('slider');
    await slider.press('ArrowLeft');
    await page.locator('.page.past').waitFor();
    await slider.press('ArrowRight');
    await untilShown('.timeline output', 'now');
  });

  it('marks the addresses of a forgotten host, and a duplicate', async () => {
    const [stray, twice] = [await addPod(cedar, 'shop/stray'), await addPod(cedar, 'shop/old')];
    await agents.get(cedar)?.stop();
    await until('cedar is forgotten', () => alder.json('forget', 'cedar', '--now', '--yes'));
    await until('alder has the address', () => addPod(alder, 'shop/new', twice));
    start(cedar);
    await select(stray);
    await untilShown(
      '.details .duplicate',
      `${stray} is used by shop/stray on the forgotten host cedar`,
    );
    expect(await page.locator('.details').textContent()).not.toContain('free');
    await select(twice);
    await untilShown('.details .duplicate', `${twice} is in use twice`);
    expect(await page.locator('aside > :first-child').getAttribute('class')).toBe('details');
  });

  it('says that it has no data while the agent is frozen, and after it has stopped', async () => {
    const agent = agents.get(alder) as AgentProcess;
    const banner = page.getByRole('alert').filter({ hasText: /^No data since \d\d:\d\d:\d\d/ });
    process.kill(agent.pid, 'SIGSTOP');
    try {
      await banner.waitFor();
      expect((await banner.boundingBox())?.y).toBeLessThan(700);
      expect(await page.locator('.state').textContent()).toBe('agent unreachable');
    } finally {
      process.kill(agent.pid, 'SIGCONT');
    }
    await banner.waitFor({ state: 'detached' });
    await agent.stop();
    await banner.waitFor();
  });

  it('leaves the past when the agent restarts without that history', async () => {
    await page.getByRole('slider').press('Home');
    await page.locator('.page.past').waitFor();
    start(alder);
    await untilShown('.timeline output', 'now');
  });

  it('says to open the new link after the token was replaced', async () => {
    await agents.get(alder)?.stop();
    rmSync(join(alder.place.stateDir, 'ui.token'));
    start(alder);
    await untilShown('.banner', 'open the new link');
    expect(await page.locator('.state').textContent()).toBe('link outdated');
  });
});
