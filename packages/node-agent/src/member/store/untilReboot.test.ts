import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { must } from '@hedgerow/core';
import { expect, it, onTestFinished } from 'vitest';
import { openDatabase, transactDurably, transactUnsynced } from './database.ts';

it('the database syncs commits again after an unsynced one, whether that succeeded or failed', () => {
  const directory = mkdtempSync(`${tmpdir()}/hedgerow-`);
  const path = `${directory}/test.db`;
  const database = must(openDatabase(path));
  onTestFinished(() => {
    database.close();
    rmSync(directory, { recursive: true });
  });
  const [normal, full] = [1, 2];
  const level = () => database.prepare('PRAGMA synchronous').get()?.['synchronous'];
  expect(must(transactUnsynced(database, path, level))).toBe(normal);
  expect(must(transactDurably(database, path, level))).toBe(full);
  expect(transactUnsynced(database, path, () => database.exec('DELETE FROM missing')).ok).toBe(
    false,
  );
  expect(must(transactDurably(database, path, level))).toBe(full);
});
