// The last step of npm's `prepare` with HEDGE_LIBRARY_ONLY=1: lays out dist/npm without the programs and their Node.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { dist, root } from '../setup/paths.mjs';
import { writeNpmLibrary } from './contents/npmLibrary.ts';

rmSync(join(dist, 'npm'), { recursive: true, force: true });
await writeNpmLibrary(root);
