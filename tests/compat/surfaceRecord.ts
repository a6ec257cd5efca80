// `npm run surface`: records what the user docs show, at a release. It refuses to record over an unannounced break.
import { root } from '../generators/entries.ts';
import { documentedNames, documentedPart } from './surface/documented.ts';
import { currentSurface, recordSurface, unannouncedBreaks } from './surface/snapshot.ts';

const current = await currentSurface();
const broken = unannouncedBreaks(current);
if (broken.length > 0) {
  const advice =
    'Nothing was recorded. Restore these items, or name each in backquotes under "Before you upgrade" in CHANGELOG.md.';
  console.error(['This tree breaks the last release:', ...broken, advice].join('\n'));
  process.exitCode = 1;
} else {
  const documented = documentedPart(current, documentedNames(root));
  recordSurface(documented);
  console.log(`Recorded ${documented.items.size} items in tests/compat/surface/released.jsonl.`);
}
