// `npm run surface`: records the public surface at a release. It refuses to record over an incompatible change.
import { incompatibilities } from './surface/compare.ts';
import { currentSurface, recordSurface, releasedSurface } from './surface/snapshot.ts';

const current = await currentSurface();
const broken = incompatibilities(releasedSurface(), current);
if (broken.length > 0) {
  const advice = 'Nothing was recorded. Restore these items, as deprecated aliases if necessary.';
  console.error(['This tree breaks the last release:', ...broken, advice].join('\n'));
  process.exitCode = 1;
} else {
  recordSurface(current);
  console.log(`Recorded ${current.items.size} items in tests/compat/surface/released.jsonl.`);
}
