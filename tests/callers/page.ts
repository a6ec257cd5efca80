// docs/reference/cni-networks.md: the tests write the files that it tells its readers to write, so that the page cannot tell them anything that
// does not work.

import { openPage, poolSpecsOnPage } from './docPage.ts';

const page = openPage('reference/cni-networks.md');

/** A network configuration list, as far as tests look into it. */
export interface NetworkList {
  readonly cniVersion: string;
  readonly name: string;
  readonly plugins: readonly Readonly<Record<string, unknown>>[];
}

/** The block below the line that is nothing but this path in backquotes and a colon. */
export function pageFile(path: string): string {
  return page.file(path);
}

/** The same, parsed. */
export function pageNetwork(path: string): NetworkList {
  return JSON.parse(pageFile(path));
}

/** The pools that `hedgerow init` makes on the page. */
export function pagePools(): readonly string[] {
  return poolSpecsOnPage(page);
}

/** What a runtime hands to the list's first plugin. */
export function firstPlugin({
  plugins,
  ...common
}: NetworkList): Readonly<Record<string, unknown>> {
  return { ...common, ...plugins[0] };
}
