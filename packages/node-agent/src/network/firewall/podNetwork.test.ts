import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { expect, onTestFinished, test } from 'vitest';
import { desiredState } from '../desiredState.ts';
import { testInputs, testPools } from '../testKernel.ts';
import { readMasqueradedPools } from './podNetwork.ts';

const pools = testPools('default=10.0.0.0/16', 'lab=10.1.0.0/16', 'lan=10.2.0.0/16,routes=none');

function fileWith(text: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-network-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'pods.conflist'), text);
  return join(folder, 'pods.conflist');
}

function natRules(
  ipMasq: unknown,
  ipam: object,
  forwarding: 'accept' | 'off' = 'accept',
): readonly string[] {
  const plugins = [{ ipMasq, ipam: { type: 'hedgerow-ipam', ...ipam } }, { type: 'portmap' }];
  const masqueradedPools = must(readMasqueradedPools(fileWith(JSON.stringify({ plugins }))));
  const { firewall } = desiredState(
    testInputs({ pools, masqueradedPools, options: { forwarding } }),
  );
  return firewall?.rules.filter(({ chain }) => chain === 'nat').map(({ text }) => text) ?? [];
}

test('masquerades what leaves the routed pools', () => {
  expect(natRules(true, {})).toEqual([
    '-s 10.0.0.0/16 -d 10.1.0.0/16 -j RETURN',
    '-s 10.0.0.0/16 ! -d 10.0.0.0/16 -m addrtype --dst-type UNICAST -j MASQUERADE',
  ]);
});

test.each([
  [{ pools: ['lab'] }, [1]],
  [{ poolsByNamespace: { 'lab-*': ['lab'] } }, [0, 1]],
  [{ allowedPools: ['lan'] }, [0, 2]],
  [{ fallbackPools: { default: ['lab'] } }, [0, 1]],
  [{ ranges: [[{ subnet: '10.1.0.0/16' }]] }, [1]],
])('masquerades only the pools of the network %j', (ipam, expected) => {
  const sources = natRules(true, ipam)
    .filter((rule) => rule.endsWith('MASQUERADE'))
    .map((rule) => rule.split(' ')[1]);
  expect(sources).toEqual(expected.map((at) => pools[at]?.prefix));
});

test('masquerades nothing without ipMasq, or with forwarding off', () => {
  expect([natRules(false, {}), natRules(undefined, {}), natRules(true, {}, 'off')]).toEqual([
    [],
    [],
    [],
  ]);
});

test.each(['accept', 'on'] as const)(
  "masquerades the host's own connections into the tunnel with forwarding %s, also without ipMasq",
  (forwarding) => {
    const options = { routes: 'vxlan', forwarding } as const;
    const { firewall } = desiredState(testInputs({ pools, masqueradedPools: [], options }));
    expect(firewall?.rules.map(({ text }) => text).filter((text) => /LOCAL/.test(text))).toEqual(
      ['10.0.0.0/16', '10.1.0.0/16'].map(
        (pool) =>
          `! -s ${pool} -d ${pool} -o hedgerowabcdef -m addrtype --src-type LOCAL -j MASQUERADE`,
      ),
    );
  },
);

test('refuses a file that is missing or is no network', () => {
  for (const file of ['/nonexistent', fileWith('{'), fileWith('null')])
    expect(readMasqueradedPools(file)).toMatchObject({
      error: { message: expect.stringContaining(file) },
    });
});
