// The live map of two real hosts with a /24 and a /64 each, in Chromium.
import { afterAll, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { liveMapUrl, startBrowser } from '../support/browser.ts';
import { createCleanup } from '../support/cleanup.ts';
import { formCluster } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode } from '../support/testNode.ts';

const pools = [
  'default=10.244.0.0/16,block=24,subnet=block',
  'six=fd00:244::/56,block=64,subnet=block',
  'flat=10.250.0.0/16',
];

describe.skipIf(requires({ binaries: ['chromium'] }))('the live map of hosts with ranges', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());

  it('lists the ranges of a host that is off, and shows a /64 without listing it', async () => {
    const home = createHome(cleanup);
    const alder = { number: 1, name: 'alder', node: await createNode(cleanup, home, 'alder') };
    const birch = { number: 2, name: 'birch', node: await createNode(cleanup, home, 'birch') };
    const agents = new Map<string, AgentProcess>();
    const start = ({ number, name, node }: typeof alder) => {
      const ranges = [`--range=10.244.${number}.0/24`, `--range=fd00:244:0:${number}::/64`];
      const agent = node.start('--ui', '127.0.0.1:0', '--leak-collection', 'off', ...ranges);
      agents.set(name, agent);
      return agent.untilReady();
    };
    await formCluster([alder, birch], pools, start, 'at once');
    await alder.node.cni('ADD', 'web', { pool: 'six' });
    const page = await (await startBrowser(cleanup)).newPage({ reducedMotion: 'reduce' });
    const errors: string[] = [];
    page.on('pageerror', (error) => errors.push(error.message));
    page.setDefaultTimeout(120_000);
    await page.goto(await liveMapUrl(alder.node));
    const card = page.getByRole('article', { name: 'birch', exact: true });
    await card.getByText('fd00:244:0:2::/64').waitFor();
    await card.locator('.range', { hasText: '10.244.2.0/24' }).getByText('0 of 253').waitFor();
    const ownCard = page.getByRole('article', { name: 'alder', exact: true });
    await ownCard.getByText('1 of 2^53 or more').waitFor();

    await agents.get('birch')?.stop();
    await card.getByText('unreachable', { exact: true }).waitFor();
    expect(await card.locator('.space dd').allTextContents()).toEqual([
      '10.244.2.0/24',
      'fd00:244:0:2::/64',
      expect.stringMatching(/^owns 10\.250\./),
    ]);

    await page.getByRole('button', { name: 'fd00:244:0:1::2', exact: true }).click();
    await page.locator('.details dd', { hasText: '1 of 2^53 or more in use' }).waitFor();
    await page.locator('.members td', { hasText: 'fd00:244:0:2::/64' }).waitFor();
    await page.getByRole('combobox', { name: 'Search' }).fill('fd00:244:0:1::/64');
    await page.locator('#found button').first().click();
    await page.locator('.holders td', { hasText: 'web' }).waitFor();
    expect(errors).toEqual([]);
  });
});
