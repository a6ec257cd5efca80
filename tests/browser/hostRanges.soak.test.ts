// The live map of two real hosts with a /24 and a /64 each, in Chromium.
import { afterAll, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { liveMapUrl, startBrowser } from '../support/browser.ts';
import { createCleanup } from '../support/cleanup.ts';
import { formCluster } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const pools = [
  'default=10.244.0.0/16,block=24,subnet=block',
  'containers-v6=fd12:3456:789a:bc00::/56,block=64,subnet=block',
  'flat=10.250.0.0/16',
];

describe.skipIf(requires({ binaries: ['chromium'] }))('the live map of hosts with ranges', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());

  it('lists the ranges of a host that is off, shows a /64 without listing it, and marks excluded blocks', async () => {
    const home = createHome(cleanup);
    const alder = { number: 1, name: 'alder', node: await createNode(cleanup, home, 'alder') };
    const birch = { number: 2, name: 'birch', node: await createNode(cleanup, home, 'birch') };
    const agents = new Map<string, AgentProcess>();
    const start = ({ number, name, node }: typeof alder) => {
      const ranges = [`--range=10.244.${number}.0/24`, `--range=fd12:3456:789a:bc0${number}::/64`];
      const agent = node.start('--ui', '127.0.0.1:0', '--leak-collection', 'off', ...ranges);
      agents.set(name, agent);
      return agent.untilReady();
    };
    await formCluster([alder, birch], pools, start, 'at once');
    await alder.node.cni('ADD', 'web', { pool: 'containers-v6' });
    const page = await (await startBrowser(cleanup)).newPage({ reducedMotion: 'reduce' });
    const errors: string[] = [];
    page.on('pageerror', (error) => errors.push(error.message));
    page.setDefaultTimeout(120_000);
    await page.goto(await liveMapUrl(alder.node));
    const card = page.getByRole('article', { name: 'birch', exact: true });
    await card.getByText('fd12:3456:789a:bc02::/64').waitFor();
    await card.locator('.range', { hasText: '10.244.2.0/24' }).getByText('0 of 253').waitFor();
    const ownCard = page.getByRole('article', { name: 'alder', exact: true });
    await ownCard.getByText('1 in use', { exact: true }).waitFor();
    for (const text of ['fd12:3456:789a:bc01::/64', 'fd12:3456:789a:bc01::2']) {
      const box = await ownCard.getByText(text, { exact: true }).boundingBox();
      expect(box?.height, `${text} takes one line`).toBeLessThan(30);
    }

    await agents.get('birch')?.stop();
    await card.getByText('unreachable', { exact: true }).waitFor();
    expect(await card.locator('.space dd').allTextContents()).toEqual([
      '10.244.2.0/24',
      'fd12:3456:789a:bc02::/64',
      expect.stringMatching(/^owns 10\.250\./),
    ]);

    await page.getByRole('button', { name: 'fd12:3456:789a:bc01::2', exact: true }).click();
    await page.locator('.details dd', { hasText: 'open, 1 in use' }).waitFor();
    const cell = page.locator('.members td', { hasText: 'fd12:3456:789a:bc02::/64' });
    const lines = await cell.evaluate((element) => {
      const text = element.ownerDocument.createRange();
      text.selectNodeContents(element);
      return text.getClientRects().length;
    });
    expect(lines).toBe(1);
    await page.getByRole('combobox', { name: 'Search' }).fill('fd12:3456:789a:bc01::/64');
    await page.locator('#found button').first().click();
    await page.locator('.holders td', { hasText: 'web' }).waitFor();

    await start(birch);
    await until('the pool has the exclusion', () =>
      alder.node.json('pool', 'set', 'default', 'exclude+=10.244.64.0/18'),
    );
    for (const line of ['10.244.64.0/24  excluded', '10.244.9.0/24  free']) {
      await page.getByRole('combobox', { name: 'Search' }).fill(line.split(' ')[0] ?? '');
      await page.keyboard.press('Enter');
      await expect.poll(() => page.locator('.map output').textContent()).toBe(line);
    }
    expect(errors).toEqual([]);
  });
});
