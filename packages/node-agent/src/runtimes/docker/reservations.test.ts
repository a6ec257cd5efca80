import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterAll, expect, it } from 'vitest';
import { openReservations } from './reservations.ts';

const home = mkdtempSync(join(tmpdir(), 'hg-kept-'));
afterAll(() => rmSync(home, { recursive: true }));

it('the driver stores reserved addresses in the format of 0.1.1, and keeps an old entry when a newer network drops it', () => {
  const path = join(home, 'docker-kept');
  writeFileSync(path, '10.0.0.5\n');
  const kept = must(openReservations(path));
  const entries = ['10.0.0.5 ff000001', '10.0.0.6 ff000001'];
  for (const entry of entries) must(kept.add(entry));
  expect(readFileSync(path, 'utf8')).toBe('10.0.0.5\n10.0.0.6\n');
  must(must(openReservations(path)).remove(entries));
  expect(readFileSync(path, 'utf8')).toBe('10.0.0.5\n');
});
