// Pools by namespace and by the pod's annotation, names in messages, and names that keep their addresses.

import { publishPool } from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import { describe, expect, test } from 'vitest';
import { type Answer, createTestNode, envOf, type TestNode } from '../testPort.ts';
import { config, ips, ipv4Block, ipv6Block } from './testVerbs.ts';

const ipam = {
  pools: ['default'],
  poolsByNamespace: { 'lab-*': ['default', 'six'], infra: ['classic'], '*': ['default'] },
  allowedPools: ['six', 'nowhere'],
};

/** A call for a pod, as containerd makes it. */
function call(
  node: TestNode,
  verb: string,
  [namespace, name]: readonly [string, string],
  {
    wants,
    keys = ipam,
    id = name,
    ...more
  }: {
    readonly wants?: string;
    readonly keys?: object;
    readonly id?: string;
    readonly prevResult?: unknown;
  } = {},
): Answer {
  const CNI_ARGS = `K8S_POD_NAMESPACE=${namespace};K8S_POD_NAME=${name};K8S_POD_UID=1`;
  const annotations = {
    'other.io/x': 'y',
    ...(wants === undefined ? {} : { 'hedgerow.dev/pools': wants }),
  };
  const runtimeConfig = { 'io.kubernetes.cri.pod-annotations': annotations };
  return node.call(envOf(verb, id, { CNI_ARGS }), config(keys, { runtimeConfig, ...more }));
}

const node = (): TestNode => createTestNode(ipv4Block, '10.244.0.8/30', ipv6Block, '10.9.0.8/29');

describe('an ADD', () => {
  test("uses the pools of the pod's annotation, or else those of the first matching namespace pattern", () => {
    const on = node();
    expect(ips(call(on, 'ADD', ['lab-a', 'p1']))).toEqual(['10.244.0.4/16', 'fd00::4/64']);
    expect(ips(call(on, 'ADD', ['infra', 'p2']))).toEqual(['10.9.0.10/29']);
    expect(ips(call(on, 'ADD', ['shop', 'p3']))).toEqual(['10.244.0.5/16']);
    expect(ips(call(on, 'ADD', ['infra', 'p4'], { wants: ' six ' }))).toEqual(['fd00::5/64']);
    // No namespace: as Podman calls.
    expect(ips(call(on, 'ADD', ['', 'p5'], { keys: { ...ipam, pools: ['six'] } }))).toEqual([
      'fd00::6/64',
    ]);
  });

  test.each([
    ['classic', /^pod shop\/p is not allowed to use pool classic$/, /allowedPools .* six, nowhere/],
    ['six,nowhere', /^pod shop\/p: there is no pool nowhere$/, /correct its annotation/],
    ['', /^pod shop\/p has no valid annotation hedgerow.dev\/pools: ""$/, /commas/],
    ['six,six', /^pod shop\/p has no valid annotation/, /distinct/],
  ])(
    'with the pools annotation %j is refused with the name of the pod, and allocates nothing',
    (wants, msg, details) => {
      const on = node();
      const before = on.files.tree();
      expect(call(on, 'ADD', ['shop', 'p'], { wants }).answer).toMatchObject({
        code: 7,
        msg: expect.stringMatching(msg),
        details: expect.stringMatching(details),
      });
      expect(on.files.tree()).toEqual(before);
    },
  );

  test.each([
    [{ poolsByNamespace: { a: [] } }, 'ipam.poolsByNamespace["a"] must be'],
    [{ poolsByNamespace: ['a'] }, 'ipam.poolsByNamespace must be an object'],
    [{ poolsByNamespaces: {} }, 'ipam.poolsByNamespaces is not a key'],
    [{ stickyName: 'a b' }, 'ipam.stickyName is not valid'],
  ])('refuses %j, and names the invalid key', (keys, msg) => {
    const { answer } = call(node(), 'ADD', ['a', 'p'], { keys });
    expect(answer).toMatchObject({ code: 7, msg: expect.stringContaining(msg) });
  });
});

test("a pod keeps its addresses when its annotation or its namespace's pools change", () => {
  const on = node();
  const pod = ['lab-a', 'p1'] as const;
  const prevResult = call(on, 'ADD', pod).answer;
  const later: readonly object[] = [
    { poolsByNamespace: { '*': ['classic'] } },
    { poolsByNamespace: { '*': ['nowhere'] } },
    { ...ipam, poolsByNamespace: 5 },
  ];
  for (const keys of later) {
    for (const wants of ['classic', undefined]) {
      const more = { keys, ...(wants === undefined ? {} : { wants }) };
      expect(call(on, 'ADD', pod, more).answer).toMatchObject({
        code: 105,
        msg: 'lab-a/p1 (pods/p1:eth0) already has 10.244.0.4 of pool default and fd00::4 of pool six',
      });
      expect(call(on, 'CHECK', pod, { ...more, prevResult }).answer).toBeUndefined();
    }
  }
  const less = { ips: [{ address: '10.244.0.4/16' }] };
  expect(call(on, 'CHECK', pod, { prevResult: less }).answer).toMatchObject({ code: 104 });
  const more = { ips: [...((prevResult?.ips ?? []) as object[]), { address: '10.9.0.12/29' }] };
  expect(call(on, 'CHECK', pod, { prevResult: more }).answer).toMatchObject({ code: 104 });
  expect(call(on, 'DEL', pod, { keys: { poolsByNamespace: 7 } }).status).toBe(0);
  expect(call(on, 'CHECK', pod, { prevResult }).answer).toMatchObject({ code: 104 });
});

test('STATUS succeeds if the pools of at least one namespace can allocate', () => {
  const on = createTestNode('10.9.0.8/29');
  const status = (poolsByNamespace: object): Answer =>
    on.call(
      { CNI_COMMAND: 'STATUS' },
      config({ pools: ['default'], poolsByNamespace }, { cniVersion: '1.1.0' }),
    );
  expect(status({ a: ['default'], b: ['nowhere'], c: ['classic'] }).status).toBe(0);
  expect(status({ a: ['default'] }).answer).toMatchObject({ code: 50 });
});

test("a pod with a stable name gets its sticky address back, but a Deployment's pod does not", () => {
  const on = node();
  const pool: Pool = {
    name: 'default',
    prefix: '10.244.0.0/16',
    blockLength: 30,
    subnet: 'pool',
    stickyMs: 600_000,
  };
  publishPool(on.files, on.place, pool, 30_000);
  const restart = (name: string, id: string, keys: object = {}): string => {
    const address = ips(call(on, 'ADD', ['lab', name], { keys, id }))[0] ?? '';
    call(on, 'DEL', ['lab', name], { id });
    on.clock.passedMs += 31_000;
    on.writeAgent({});
    return address;
  };
  const first = restart('db-0', '1');
  const made = restart('web-6d5f7c8b4-x2k9p', '2');
  expect(restart('web-6d5f7c8b4-x2k9p', '3')).not.toBe(made);
  expect(restart('db-0', '4')).toBe(first);
  expect(restart('any', '5', { stickyName: 'quadlet' })).toBe(
    restart('other', '6', { stickyName: 'quadlet' }),
  );
});
