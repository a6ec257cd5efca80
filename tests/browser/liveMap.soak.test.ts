// The live map's address view in Chromium, on a real agent: an operator uses it by keyboard, with no network but loopback.
// UPDATE_IMAGES=1 also takes the pictures that the documentation shows.

import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { alarms, waitingCatalogue } from '@hedgerow/core/internal/diagnostics';
import { type Agent, type JoinOptions, joinCluster } from '@hedgerow/node-agent';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { emptySnapshot } from '../../packages/node-agent/src/map/history.ts';
import type { AgentProcess } from '../support/agentProcess.ts';
import { liveMapUrl, startBrowser } from '../support/browser.ts';
import { createCleanup } from '../support/cleanup.ts';
import { quickOptions, start } from '../support/embedded.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const images = fileURLToPath(new URL('../../docs/images/', import.meta.url));
const takesPictures = process.env['UPDATE_IMAGES'] === '1';
/** The last one stops during the tests. */
const others = ['birch', 'cedar', 'dogwood', 'elm'];
/** Allows for a busy machine. */
const patienceMs = 240_000;

/** A busy machine may not answer in time, and immediate retries are throttled. A repeated join admits the node only once. */
async function tryToJoin(options: JoinOptions): Promise<boolean> {
  const joined = await joinCluster(options);
  if (!joined.ok) await sleep(1000);
  return joined.ok;
}

describe.skipIf(requires({ binaries: ['chromium'] }))(
  'the live map',
  { timeout: 3 * patienceMs },
  () => {
    const cleanup = createCleanup();
    const home = createHome(cleanup);
    let alder: TestNode;
    let browser: Browser;
    let page: Page;
    let agent: AgentProcess;
    let last: Agent;
    const peers: Agent[] = [];
    let token: string;
    let containers = 0;
    const errors: string[] = [];

    /** Starts this many containers on alder. */
    async function startContainers(count: number): Promise<void> {
      const names = Array.from({ length: count }, () => `web-${++containers}`);
      // Like a runtime, retry an ADD that finds no free address.
      const run = (name: string) => async () => (await alder.cni('ADD', name)).ok;
      await Promise.all(
        names.map((name) => until(`${name} has an address`, run(name), patienceMs)),
      );
    }

    /** What the line below the map says of the place that was pointed at last. */
    const words = (): Promise<string | null> => page.locator('.map output').textContent();

    /** Takes a screenshot for the documentation, only with UPDATE_IMAGES=1. */
    async function takePicture(name: string, colorScheme: 'light' | 'dark'): Promise<void> {
      if (!takesPictures) return;
      await page.emulateMedia({ colorScheme });
      // Addresses of blocks near by come one block after another.
      await sleep(5000);
      await page.screenshot({ path: `${images}${name}.png`, animations: 'disabled' });
    }

    beforeAll(async () => {
      alder = await createNode(cleanup, home, 'alder');
      token = await alder.init('default=10.244.0.0/20,block=28');
      // One block is enough at first, and not for what comes. Its containers have no namespace, and stay all the same.
      const options = ['--low-free', '4', '--leak-collection', 'off'];
      agent = alder.start('--ui', '127.0.0.1:0', ...options);
      await agent.untilReady();
      const url = await liveMapUrl(alder);
      browser = await startBrowser(cleanup);
      page = await browser.newPage({
        viewport: { width: 1280, height: 800 },
        reducedMotion: 'reduce',
      });
      page.setDefaultTimeout(patienceMs);
      page.on('pageerror', (error) => errors.push(error.message));
      await page.goto(url);
      await page.getByRole('button', { name: 'Addresses', exact: true }).click();
    }, patienceMs);
    afterAll(() => cleanup.run());

    it('shows blocks as they are opened', async () => {
      await page.locator('.events li', { hasText: 'this host is ready' }).waitFor();
      const opened = page.locator('.events li', { hasText: 'opened 10.244.' });
      const before = await opened.count();
      await startContainers(24);
      await expect.poll(() => opened.count(), { timeout: patienceMs }).toBeGreaterThan(before);
    });

    it('shows joining members, and can rewind to before they joined', async () => {
      for (const [at, name] of others.entries()) {
        const options = quickOptions(home, name);
        await until(
          `${name} has joined`,
          () => tryToJoin({ stateDir: options.stateDir, token }),
          patienceMs,
        );
        last = await start(cleanup, options);
        peers.push(last);
        for (let count = 12 - 3 * at; count > 0; count--) {
          const wish = { pool: 'default', attachment: `db-${count}` };
          const take = async () => (await last.allocate(wish)).ok;
          await until(`${name} has a container more`, take, patienceMs);
        }
      }
      const countMembers = () => page.locator('.members tbody tr').count();
      const given = page.locator('.events li', { hasText: /elm now owns 10\.244\..* from/ });
      await given.first().waitFor();
      await expect.poll(countMembers).toBe(others.length + 1);
      await page.locator('.hour input').press('Home');
      await expect.poll(countMembers).toBe(1);
      await page.locator('.back').click();
      await expect.poll(countMembers).toBe(others.length + 1);
    });

    it('shows how many addresses each member uses, each in a colour of its own', async () => {
      const counts = () => page.locator('.members .in-use').allTextContents();
      await expect.poll(counts, { timeout: patienceMs }).toEqual(['24', '12', '9', '6', '3']);
      const swatches = await page.locator('.members .swatch').all();
      const colours = await Promise.all(swatches.map((each) => each.getAttribute('style')));
      expect(new Set(colours).size).toBe(others.length + 1);
    });

    it('finds a container by search, and moves the selection with the arrow keys', async () => {
      await page.keyboard.press('/');
      await page.keyboard.type('web-7');
      await page.locator('#found button', { hasText: 'web-7' }).waitFor();
      await page.keyboard.press('Enter');
      await page.locator('.details dd', { hasText: 'web-7' }).waitFor();
      const address = await page.locator('.details h2 span').textContent();
      expect(address).toMatch(/^10\.244\.\d+\.\d+$/);
      await expect.poll(words).toMatch(/^10\.244\.\d+\.\d+ {2}alder {2}open, \d+ of 1\d in use$/);
      await takePicture('live-map-addresses', 'dark');
      for (const key of ['ArrowRight', 'ArrowDown']) await page.keyboard.press(key);
      await expect.poll(words).not.toContain(`${address} `);
      // Zoom out to the whole pool, where the arrow keys move from block to block.
      await page.keyboard.press('Escape');
      await page.keyboard.press('ArrowLeft');
      await expect.poll(words).toMatch(/^10\.244\.\d+\.\d+\/28 {2}/);
    });

    it('keeps keyboard shortcuts working after a cancelled search, and from a focused control', async () => {
      const selection = page.locator('.details');
      for (const key of ['/', 'x', 'Escape']) await page.keyboard.press(key);
      expect(await selection.count()).toBe(1);
      await page.keyboard.press('Escape');
      await selection.waitFor({ state: 'detached' });
      await page.locator('.members button', { hasText: 'birch' }).press('Enter');
      await selection.getByText('birch', { exact: true }).waitFor();
      await page.locator('.hour input').press('Escape');
      await selection.waitFor({ state: 'detached' });
    });

    it('shows the usage that another node reports for its block', async () => {
      const [{ address } = { address: '' }] = last.addresses();
      await page.keyboard.press('/');
      await page.keyboard.type(address);
      await page.locator('#found button', { hasText: address }).waitFor();
      await page.keyboard.press('Enter');
      const use = /^10\.244\.\d+\.\d+\/28, open, 3 of 1\d in use, reported \d+ s ago$/;
      await page.locator('.details dd', { hasText: use }).waitFor();
      // The owner arrives with the next poll of the agent, which a busy machine delays. The usage is requested at once.
      await expect.poll(words).toMatch(/ {2}elm {2}open, 3 of 1\d in use, reported \d+ s ago$/);
      await page.keyboard.press('Escape');
    });

    it('finds a name on another node, and shows totals that add up', async () => {
      await page.keyboard.press('/');
      await page.keyboard.type('db-12');
      await page.locator('#found button', { hasText: /db-12.*birch/ }).waitFor();
      await page.keyboard.press('Enter');
      await page.locator('.details dd', { hasText: 'db-12' }).waitFor();
      await page.locator('.totals li', { hasText: 'in use 54' }).waitFor();
      const counts = await page.locator('.totals li span').allTextContents();
      expect(counts.reduce((sum, text) => sum + Number(text.replace(',', '')), 0)).toBe(4096);
      await page.keyboard.press('Escape');
    });

    it('marks an unreachable member, with the runbook and its unknown usage', async () => {
      await last.stop();
      await page.locator('.unheard', { hasText: 'elm' }).waitFor();
      await page.locator('.members tr', { hasText: 'elm' }).getByText('unreachable').waitFor();
      expect(await page.locator('.unheard').textContent()).toContain(
        waitingCatalogue.connection.runbook,
      );
      await page.locator('.members tr', { hasText: 'elm' }).getByText('unknown').waitFor();
      await page.locator('.totals p', { hasText: 'elm did not reply' }).waitFor();
      await page.keyboard.press('Escape');
    });

    it('shows a lost quorum, with the recovery steps of status', async () => {
      for (const each of peers.slice(1, -1)) await each.stop();
      await page.locator('.state', { hasText: 'no quorum' }).waitFor();
      await page.locator('.recovery', { hasText: /Start .*status --verbose/ }).waitFor();
      expect(await page.locator('.state.ready').count()).toBe(0);
      expect(await page.locator('.notices').textContent()).not.toContain('hedgerow forget');
    });

    it('shows the steps and the runbook of every alarm as the catalogue has them', async () => {
      const notices = Object.fromEntries(
        Object.keys(alarms).map((code) => [code, { kind: 'alarm', code, message: code }]),
      );
      const start = { ...emptySnapshot, notices };
      const past = { start, startMs: Date.now(), nowMs: Date.now(), changes: [] };
      const body = `event: past\ndata: ${JSON.stringify(past)}\n\n`;
      const other = await browser.newPage();
      other.setDefaultTimeout(patienceMs);
      await other.route('**/v1/history/stream', (route) =>
        route.fulfill({ contentType: 'text/event-stream', body }),
      );
      await other.goto(page.url());
      for (const [code, { title, steps, risk, runbook }] of Object.entries(alarms)) {
        const alarm = other.locator('.alarm', { hasText: `Alarm ${code}: ${title}` });
        expect(await alarm.locator('.more').textContent()).toBe(`Runbook: ${runbook}`);
        expect(await alarm.locator('.risk').count()).toBe(risk === undefined ? 0 : 1);
        const shown = await alarm.locator('li').allTextContents();
        expect(shown).toEqual(steps.map((step) => step.replaceAll('`', '')));
      }
      await other.close();
    });

    it('does not keep its agent from exiting, and then reports it as unreachable', async () => {
      process.kill(agent.pid, 'SIGTERM');
      expect(await agent.ended).toBe(0);
      await page.locator('.state', { hasText: 'agent unreachable' }).waitFor();
      expect(errors).toEqual([]);
    });
  },
);
