import { expect, test } from 'vitest';
import { parseReport } from './reports.ts';

test('parseReport escapes characters that reorder or hide text, even in nested fields', () => {
  const sent = [{ holder: { pod: 'büro\u202eexe\u2066\u200b\u061c\u{e0041}' }, used: 1 }];
  expect(parseReport(JSON.stringify(sent))).toEqual([
    { holder: { pod: 'büro\\u202eexe\\u2066\\u200b\\u061c\\udb40\\udc41' }, used: 1 },
  ]);
});
