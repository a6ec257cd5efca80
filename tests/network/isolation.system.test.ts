// See scripts/test/isolatedPool.ts.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { requires } from '../support/requires.ts';

it.skipIf(requires({ root: true, netns: true }))(
  'a test file sees no process or named network namespace of another',
  () => {
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
    expect(pids.map(Number).sort((a, b) => a - b)).toEqual([1, process.pid]);
    expect(readFileSync('/proc/1/comm', 'utf8')).toBe('sh\n');
    expect(readdirSync('/run/netns')).toEqual([]);
  },
);
