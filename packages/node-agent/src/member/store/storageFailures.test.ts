// Full and failing disks, kills, a second agent, and damaged or foreign files.
import { execFileSync, spawn } from 'node:child_process';
import {
  closeSync,
  openSync,
  readFileSync,
  statSync,
  truncateSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createStore, databasePath, openStore } from './index.ts';
import { codeOf, contents, registerAt, TestStores } from './testStores.ts';

let stores: TestStores;
beforeEach(() => {
  stores = new TestStores();
});
afterEach(() => stores.end());

describe('store failures:', () => {
  it('a write to a full disk changes nothing, and succeeds once there is space', () => {
    must(createStore(stores.directory, contents));
    const full = stores.open({ maxBytes: statSync(databasePath(stores.directory)).size + 8192 });
    const large = new Uint8Array(100_000);
    const refused = full.persist({ register: registerAt(2), updates: [large] });
    expect(codeOf(refused)).toBe('storage-full');
    expect(refused).toMatchObject({
      error: { message: expect.stringContaining('Nothing was changed') },
    });
    expect(must(full.loadRegister()).ballot.counter).toBe(1);
    expect(must(full.loadUpdates())).toHaveLength(1);
    must(full.persist({ register: registerAt(2) }));
    const roomy = stores.reopen(full);
    must(roomy.persist({ register: registerAt(3), updates: [large] }));
    expect(must(roomy.loadUpdates()).length).toBe(2);
  });

  it('a failing disk changes nothing', () => {
    must(createStore(stores.directory, contents));
    const script = `
      const store = openStore(directory).value;
      const done = store.appendUpdates([new Uint8Array(300_000)]);
      console.log(done.ok ? 'ok' : done.error.code, store.loadUpdates().value.length);
    `;
    const limited = `ulimit -f 128; exec "$0" "$@"`;
    const output = execFileSync('sh', [
      '-c',
      limited,
      process.execPath,
      ...stores.childArguments(script),
    ]);
    expect(output.toString().trim()).toBe('storage-io 1');
    expect(must(stores.open().loadUpdates()).length).toBe(1);
  });

  it('a second agent is refused with a clear message, and the first can still write', () => {
    must(createStore(stores.directory, contents));
    const store = stores.open();
    const script = `const it = openStore(directory); console.log(it.ok ? 'ok' : it.error.message)`;
    const output = execFileSync(process.execPath, stores.childArguments(script)).toString();
    expect(output).toContain('another agent is running on this state directory');
    expect(codeOf(openStore(stores.directory))).toBe('storage-busy');
    must(store.persist({ register: registerAt(2) }));
  });

  it('SIGKILL while writing loses nothing that was acknowledged', async () => {
    must(createStore(stores.directory, contents));
    const script = `
      const store = openStore(directory).value;
      const { ballot, estate } = store.loadRegister().value;
      for (let counter = ballot.counter + 1; ; counter += 1) {
        const register = { ballot: { ...ballot, counter }, estate };
        const update = new TextEncoder().encode('update ' + counter);
        const done = store.persist({ register, updates: [update] });
        if (!done.ok) throw new Error(done.error.message);
        if (counter % 50 === 0) store.compact([new TextEncoder().encode('up to ' + counter)]);
        process.stdout.write(counter + '\\n');
      }
    `;
    let acknowledged = 1;
    for (let round = 1; round <= 4; round += 1) {
      const child = spawn(process.execPath, stores.childArguments(script));
      const lines = 60 * round;
      let text = '';
      for await (const chunk of child.stdout) {
        text += chunk;
        if (text.split('\n').length > lines) child.kill('SIGKILL');
      }
      acknowledged = Number(text.slice(0, text.lastIndexOf('\n')).split('\n').at(-1));
      const store = stores.open();
      const { counter } = must(store.loadRegister()).ballot;
      expect(counter).toBeGreaterThanOrEqual(acknowledged);
      const updates = must(store.loadUpdates()).map((u) => new TextDecoder().decode(u));
      const whole = Number(/^up to (\d+)$/.exec(updates[0] ?? '')?.[1]);
      expect(updates.slice(1)).toEqual(
        Array.from({ length: counter - whole }, (_, i) => `update ${whole + 1 + i}`),
      );
      stores.close(store);
    }
    expect(acknowledged).toBeGreaterThan(240);
  });

  it('a torn file, a flipped bit in the register and a foreign file are refused', () => {
    must(createStore(stores.directory, contents));
    const path = databasePath(stores.directory);
    const changed = new DatabaseSync(path);
    changed.exec(`UPDATE register SET value = replace(value, '10.0.0.64/26', '10.0.9.64/26')`);
    changed.close();
    expect(codeOf(openStore(stores.directory))).toBe('storage-corrupt');
    truncateSync(path, 5000);
    expect(codeOf(openStore(stores.directory))).toBe('storage-corrupt');
    const file = openSync(path, 'w');
    writeSync(file, 'not a database, but long enough to look at'.repeat(20));
    closeSync(file);
    expect(codeOf(openStore(stores.directory))).toBe('storage-corrupt');
    unlinkSync(path);
    const foreign = new DatabaseSync(path);
    foreign.exec('CREATE TABLE bookmarks (url TEXT)');
    foreign.close();
    expect(codeOf(openStore(stores.directory))).toBe('storage-foreign');
  });

  it.each([
    ['newer', 99],
    ['older', 3],
  ])('a database of another version (%s) is left alone', (which, version) => {
    must(createStore(stores.directory, contents));
    stores.close(stores.open());
    const path = databasePath(stores.directory);
    const database = new DatabaseSync(path);
    database.exec(`PRAGMA user_version = ${version}`);
    database.close();
    const before = readFileSync(path);
    const refused = openStore(stores.directory);
    expect(codeOf(refused)).toBe(`storage-${which}`);
    expect(refused).toMatchObject({
      error: { message: expect.stringContaining(`schema ${version}`) },
    });
    expect(readFileSync(path).equals(before)).toBe(true);
  });
});
