// The diagnostics that a library member can report advise calls, or say that their command needs the local API.
import { expect, it } from 'vitest';
import { catalogueFor } from '../support/libraryAdvice.ts';

it.each(['replica', 'peer'] as const)('no diagnostic advises a %s a bare command', (kind) => {
  const texts = catalogueFor(kind);
  expect(texts.length).toBeGreaterThan(100);
  expect(
    texts.filter((text) => /(?<!\/)hedgerow /.test(text) && !text.includes('`api: true`')),
  ).toEqual([]);
});
