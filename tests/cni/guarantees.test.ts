// The built plugin's guarantees for requested addresses, networks that share a pool, and clock changes.

import { spawnSync } from 'node:child_process';
import {
  existsSync,
  lutimesSync,
  readdirSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { nodeFiles } from '@hedgerow/cni';
import { prefixOf } from '@hedgerow/core/address';
import { layoutVersion, writeOwners } from '@hedgerow/core/internal/claims';
import { afterEach, describe, expect, test } from 'vitest';
import { requires } from '../support/requires.ts';
import { envOf, plugin } from './callPlugin.ts';
import type { RunDirectory } from './runDirectory.ts';
import { call, config, sandbox } from './sandbox.ts';

const { open, clean } = sandbox();
afterEach(clean);

function addressOf(run: RunDirectory, id: string, more: object = {}, env: object = {}): unknown {
  const input = JSON.stringify(config(run, more));
  const options = { env: { ...envOf('ADD', id), ...env }, input, encoding: 'utf8' } as const;
  const answer = JSON.parse(spawnSync(plugin, [], options).stdout);
  return answer.ips?.[0].address ?? answer;
}

const wish = (...ips: readonly string[]): object => ({ runtimeConfig: { ips } });

describe.skipIf(requires({ binaries: [plugin] }))('a requested address', () => {
  test.each([
    ['10.245.0.1', /10\.245\.0\.1 is outside the pools of this network: default/],
    ['10.244.7.9', /belongs to host alder: .*`hedgerow status`/],
    // This node may own the block, and open it a moment later.
    ['10.244.8.9', /10\.244\.8\.9 .* not ready on this host/, 11],
    ['10.244.1.1', /is in use by pods\/other:eth0/],
    ['10.244.0.0', /network/],
    ['10.244.0.1', /gateway/],
    ['10.244.255.255', /broadcast/],
    ['10.244.1.2', /this network excludes it/],
  ])('%s is refused with the reason', (address, reason, code = 103) => {
    const run = open();
    const hint = { prefix: prefixOf('10.244.7.0/24'), name: 'alder' };
    expect(writeOwners(nodeFiles, run.place, 'default', [hint])).toBe(undefined);
    expect(addressOf(run, 'other', wish('10.244.1.1'))).toBe('10.244.1.1/16');
    const before = run.remains();
    const said = call(config(run, wish(address), { exclude: ['10.244.1.2/32'] }));
    expect(said).toEqual({ status: 1, code, words: expect.stringMatching(reason) });
    expect(run.remains()).toEqual(before);
  });

  test('is allocated during its cooldown, while automatic allocation avoids it', () => {
    const run = open();
    restFor(run, 30_000);
    expect(addressOf(run, 'a', wish('10.244.1.3'))).toBe('10.244.1.3/16');
    expect(call(config(run), { CNI_COMMAND: 'DEL', CNI_CONTAINERID: 'a' }).status).toBe(0);
    const others = ['b', 'c', 'd'].map((id) => addressOf(run, id));
    expect(others).toEqual(['10.244.1.0/16', '10.244.1.1/16', '10.244.1.2/16']);
    expect(addressOf(run, 'e', wish('10.244.1.3'))).toBe('10.244.1.3/16');
    expect(call(config(run), { CNI_CONTAINERID: 'f' }).code).toBe(11);
  });

  test('in args overrides one in CNI_ARGS, and conflicts with another in runtimeConfig', () => {
    const run = open();
    const args = { args: { cni: { ips: ['10.244.1.2/16'] } } };
    const env = { CNI_ARGS: 'IP=10.244.1.3;K8S_POD_NAME=x' };
    expect(addressOf(run, 'a', args, env)).toBe('10.244.1.2/16');
    expect(addressOf(run, 'b', {}, env)).toBe('10.244.1.3/16');
    const both = { ...wish('10.244.1.0'), args: { cni: { ips: ['10.244.1.1'] } } };
    expect(addressOf(run, 'c', both)).toMatchObject({ code: 103 });
  });
});

describe.skipIf(requires({ binaries: [plugin] }))('networks on one pool', () => {
  test('share its addresses, and a GC of one releases no address of the other', () => {
    const run = open();
    const lan = { name: 'lan', cniVersion: '1.1.0' };
    expect(addressOf(run, 'a')).toBe('10.244.1.0/16');
    expect(addressOf(run, 'a', lan)).toBe('10.244.1.1/16');
    makeOld(run);
    const gc = { ...lan, 'cni.dev/valid-attachments': null };
    expect(call(config(run, gc), { CNI_COMMAND: 'GC' }).status).toBe(0);
    expect(run.remains()).toHaveLength(2);
    expect(addressOf(run, 'a')).toMatchObject({ code: 105 });
    expect(addressOf(run, 'b', lan)).toBe('10.244.1.2/16');
  });
});

describe.skipIf(requires({ binaries: [plugin] }))('a clock that was set back', () => {
  test('extends no cooldown beyond twice its length', () => {
    const run = open();
    restFor(run, 30_000);
    for (const id of ['a', 'b', 'c', 'd']) addressOf(run, id);
    for (const id of ['a', 'b', 'c'])
      expect(call(config(run), { CNI_COMMAND: 'DEL', CNI_CONTAINERID: id }).status).toBe(0);
    const freedIn = (host: number, seconds: number): void => {
      const time = Date.now() / 1000 + seconds;
      utimesSync(join(run.place.boot, `pools/default/resting/10.244.1.${host}`), time, time);
    };
    // The release timestamps lie 20 s and one year in the future.
    freedIn(0, 20);
    freedIn(1, 20);
    freedIn(2, 31_536_000);
    expect(addressOf(run, 'e')).toBe('10.244.1.2/16');
  });

  test('delays GC of an attachment by only a minute', () => {
    const run = open();
    addressOf(run, 'a');
    setTimes(run, 31_536_000);
    const gc = { cniVersion: '1.1.0', 'cni.dev/valid-attachments': [] };
    expect(call(config(run, gc), { CNI_COMMAND: 'GC' }).status).toBe(0);
    expect(run.remains()).toHaveLength(2);
    const directory = join(run.place.boot, 'attachments/pods/a:eth0');
    utimesSync(directory, Date.now() / 1000 - 61, Date.now() / 1000 - 61);
    expect(call(config(run, gc), { CNI_COMMAND: 'GC' }).status).toBe(0);
    expect(run.remains()).toEqual([]);
  });
});

describe.skipIf(requires({ binaries: [plugin] }))('the built plugin', () => {
  test.each(['ADD', 'CHECK', 'STATUS'])('refuses another layout version in %s', (CNI_COMMAND) => {
    const run = open();
    const more = { cniVersion: '1.1.0', prevResult: { ips: [] } };
    const path = join(run.place.boot, 'pools/default/pool.json');
    writeFileSync(path, `{"layout":${layoutVersion + 1},"name":"default"}`);
    expect(call(config(run, more), { CNI_COMMAND })).toMatchObject({ code: 102 });
    writeFileSync(join(run.root, 'agent.json'), '{"layout":1}');
    expect(call(config(run, more), { CNI_COMMAND })).toMatchObject({ code: 102 });
  });

  test.each([
    ['agent.json', undefined],
    ['pool.json', 5],
  ])('does not hang if %s is oversized or a pipe (error code: %s)', (name, code) => {
    const run = open();
    const path = join(name === 'agent.json' ? run.root : `${run.place.boot}/pools/default`, name);
    writeFileSync(path, '{'.repeat(100_000));
    expect(call(config(run)).code).toBe(code);
    expect(call(config(run), { CNI_COMMAND: 'DEL' }).status).toBe(0);
    rmSync(path);
    expect(spawnSync('mkfifo', [path]).status).toBe(0);
    expect(call(config(run)).code).toBe(code);
    expect(call(config(run), { CNI_COMMAND: 'DEL' }).status).toBe(0);
    expect(run.remains()).toEqual([]);
  });

  test('ignores an invalid cursor in the run directory', () => {
    const run = open();
    const cursor = join(run.place.boot, 'pools/default/cursor');
    for (const [at, target] of ['10.9.9.9', '/etc/passwd', 'x'.repeat(3000)].entries()) {
      rmSync(cursor, { force: true });
      expect(nodeFiles.symlink(target, cursor)).toBe(undefined);
      expect(addressOf(run, `c${at}`)).toBe(`10.244.1.${at}/16`);
    }
    renameSync(join(run.place.boot, 'wanted'), `${cursor}.new`);
    expect(addressOf(run, 'd')).toBe('10.244.1.3/16');
  });

  test('fails with code 6 if standard input is closed', () => {
    const script = `exec '${plugin}' <&-`;
    const ran = spawnSync('sh', ['-c', script], { env: envOf('ADD', 'a'), encoding: 'utf8' });
    expect([ran.status, JSON.parse(ran.stdout).code]).toEqual([1, 6]);
  });
});

function restFor(run: RunDirectory, restMs: number): void {
  const path = join(run.place.boot, 'pools/default/pool.json');
  const read = nodeFiles.readText(path, 4096);
  if (typeof read === 'string') throw new Error(read);
  writeFileSync(path, JSON.stringify({ ...JSON.parse(read.text), restMs }));
}

function makeOld(run: RunDirectory): void {
  setTimes(run, -120);
}

/** Moves the times of all claims and their directories. */
function setTimes({ place }: RunDirectory, seconds: number): void {
  const time = Date.now() / 1000 + seconds;
  for (const network of ['pods', 'lan']) {
    const folder = join(place.boot, 'attachments', network);
    for (const name of existsSync(folder) ? readdirSync(folder) : []) {
      for (const claim of readdirSync(join(folder, name)))
        lutimesSync(join(folder, name, claim), time, time);
      lutimesSync(join(folder, name), time, time);
    }
  }
}
