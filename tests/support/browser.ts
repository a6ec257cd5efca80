// Chromium, and where an agent serves its live map.

import { readFileSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';
import type { Cleanup } from './cleanup.ts';
import type { TestNode } from './testNode.ts';
import { until } from './until.ts';

/** Debian's, without a window. */
export async function startBrowser(cleanup: Cleanup): Promise<Browser> {
  const browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: ['--no-sandbox'],
  });
  cleanup.add('chromium', () => browser.close());
  return browser;
}

/** The address of the page, with its token. The agent must have been started with `--ui`. */
export function liveMapUrl(node: TestNode): Promise<string> {
  return until('the agent has said where its live map is', () => {
    const log = readFileSync(node.place.logFile, 'utf8');
    return /the live map is at (http\S+\/)/.exec(log)?.[1];
  });
}
