// Compares the sample output on a page of the docs with what a command really prints.

import { expect } from 'vitest';
import type { Page } from '../callers/docPage.ts';

/** Replaces what differs between runs: tokens, ids, versions, durations, numbers, the width of columns, and further open blocks. */
function withoutValues(text: string): string {
  return text
    .replaceAll(/(hedgerow2-|sha256:|12D3KooW)[\w…-]+/g, 'ID')
    .replaceAll(/\+dev\.\w+/g, '')
    .replaceAll(/\d+ (s|min)( \d+ s)?\b/g, 'DURATION')
    .replaceAll('X.Y.Z', 'N.N.N')
    .replaceAll(/\d+/g, 'N')
    .replaceAll(/ +/g, ' ')
    .replaceAll('N blocks', 'N block')
    .replaceAll('N addresses', 'N address')
    .replaceAll(/^ \S+ N of N in use\n/gm, '');
}

/** Checks that `output` contains the sample below the paragraph that ends with `end`. A line `...` stands for omitted lines, and `X.Y.Z` for the version. */
export function expectSample(output: string, page: Page, end: string): void {
  let rest = withoutValues(`${output}\n`);
  for (const part of withoutValues(page.output(end)).split(/^ ?\.\.\.\n/m)) {
    expect(rest).toContain(part);
    rest = rest.slice(rest.indexOf(part) + part.length);
  }
}
