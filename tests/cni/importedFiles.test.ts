// Exhausts a network with the real host-local, imports its file, and exhausts it again with hedgerow-ipam. Both must return the same
// results, except for the addresses that the import reports as no longer allocated.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok, refuse } from '@hedgerow/core';
import { contains, formatAddress, parseAddress, prefixOf } from '@hedgerow/core/address';
import { bookPool, checkRequested, gatewayOf } from '@hedgerow/core/internal/book';
import { publishBlock, publishPool } from '@hedgerow/core/internal/claims';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { afterAll, describe, expect, it } from 'vitest';
import { createTestNode, envOf } from '../../packages/cni/src/testPort.ts';
import { buildNewNetwork } from '../../packages/node-agent/src/migration/import/newIpam.ts';
import {
  readLeases,
  readOldNetwork,
} from '../../packages/node-agent/src/migration/import/oldNetwork.ts';
import { debianPluginDir } from '../support/cni.ts';
import { requires } from '../support/requires.ts';

const hostLocal = join(debianPluginDir, 'host-local');
const home = mkdtempSync(join(tmpdir(), 'hedgerow-imported-'));
afterAll(() => rmSync(home, { recursive: true }));

const resolvConf = join(home, 'resolv.conf');
writeFileSync(
  resolvConf,
  '# nameserver 192.0.2.9\nnameserver 192.0.2.1 # first\r\n\tnameserver 192.0.2.2\ndomain a\ndomain b\nsearch x y\nsearch z\nsortlist 1\noptions ndots:2 rotate\nsearch\n',
);

interface Answer {
  ips: { address: string; gateway?: string }[];
  routes?: object[];
  dns?: object;
}

function drain(add: (id: string) => Answer | undefined): Answer[] {
  const answers: Answer[] = [];
  for (let next = add('c0'); next !== undefined; next = add(`c${answers.length}`))
    answers.push(next);
  return answers;
}

function addWithHostLocal(input: string, id: string) {
  const env = { ...envOf('ADD', id), CNI_PATH: debianPluginDir };
  const { status, stdout } = spawnSync(hostLocal, { input, env, encoding: 'utf8' });
  return status === 0 ? (JSON.parse(stdout) as Answer) : undefined;
}

function fileWith(ipam: object, type = 'macvlan') {
  const dataDir = mkdtempSync(join(home, 'leases-'));
  const text = JSON.stringify({
    cniVersion: '1.0.0',
    name: 'old',
    type,
    ipam: { type: 'host-local', dataDir, ...ipam },
  });
  writeFileSync(`${dataDir}.conf`, text);
  return { path: `${dataDir}.conf`, text };
}

/** A node in memory that has all of each pool as one block. */
function nodeWith(specs: readonly string[]) {
  const node = createTestNode();
  const pools = specs.map((spec) => {
    const pool = must(parsePoolSpec(spec));
    publishPool(node.files, node.place, pool, 30_000);
    publishBlock(node.files, node.place, pool.name, prefixOf(pool.prefix));
    return { ...pool, book: bookPool(pool) };
  });
  const infos = pools.map(({ name, prefix, subnet, blockLength, book }) => {
    const gateway = book.gateway === 'none' ? undefined : gatewayOf(book);
    return { name, prefix, subnet, blockLength, gateway: gateway && formatAddress(gateway) };
  });
  const probe = (address: string) => {
    const checked = checkRequested(
      pools.map(({ book }) => book),
      [address],
    );
    return checked.ok ? ok({ pool: '' }) : refuse(checked.error.code, checked.error.message);
  };
  return { node, allocator: { pools: () => ok(infos), probe, runDir: '/run/hedgerow' } };
}

const [one, two, six] = ['10.1.0.0/28', '10.2.0.0/29', 'fd01::/124'];
const range = (from: number, to: number) => ({
  subnet: one,
  rangeStart: `10.1.0.${from}`,
  rangeEnd: `10.1.0.${to}`,
});
const named = `a=${one},gateway=10.1.0.1`;

// Columns: the title, the old ipam, the pools, and the addresses that are no longer allocated.
const cases: [string, object, string[], string[]?][] = [
  ['a plain subnet', { subnet: one }, [named]],
  ['a pool that names no gateway', { subnet: one }, [`a=${one}`], ['10.1.0.14']],
  ['a pool without gateway', { subnet: one }, [`a=${one},gateway=none`]],
  ['an implied gateway', { subnet: one }, [`a=${one},gateway=10.1.0.14`], ['10.1.0.14']],
  ['a gateway in the range', { ...range(3, 9), gateway: '10.1.0.5' }, [named]],
  ['a gateway at the end', { subnet: one, gateway: '10.1.0.14' }, [`a=${one},gateway=10.1.0.14`]],
  ['a gateway outside the subnet', { ...range(2, 4), gateway: '198.51.100.1' }, [named]],
  ['empty and null values', { subnet: one, gateway: '', rangeEnd: null, routes: null }, [named]],
  ['a range with the network address', range(0, 3), [named], ['10.1.0.0']],
  ['a range with the broadcast address', range(12, 15), [named], ['10.1.0.15']],
  [
    'keys in any letter case',
    {
      SUBNET: one,
      RangeStart: '10.1.0.9',
      rangeend: '10.1.0.11',
      Routes: [{ DST: '0.0.0.0/0', Gw: '10.1.0.2' }],
    },
    [named],
  ],
  ['two ranges in a set', { ranges: [[range(2, 4), range(9, 11)]] }, [named]],
  ['a subnet smaller than the pool', { subnet: '10.1.0.16/29' }, ['a=10.1.0.0/26']],
  [
    'two subnets of one pool',
    { ranges: [[{ subnet: '10.1.0.16/29' }, { subnet: '10.1.0.32/30' }]] },
    ['a=10.1.0.0/26'],
  ],
  [
    'a fallback in another pool',
    { ranges: [[range(2, 4), { subnet: two, gateway: '10.2.0.6' }]] },
    [named, `b=${two},gateway=10.2.0.6`],
  ],
  ['IPv6', { subnet: six, routes: [{ dst: '::/0' }] }, [`a=${six}`]],
  ['a part of an IPv6 pool', { subnet: 'fd01::8/125' }, [`a=${six}`]],
  [
    'two families with a gateway each',
    {
      ...range(2, 5),
      gateway: '10.1.0.9',
      ranges: [[{ subnet: six, rangeStart: 'fd01::4', rangeEnd: 'fd01::8', gateway: 'fd01::5' }]],
    },
    [named, `b=${six}`],
  ],
  ['resolvConf', { ...range(2, 3), resolvConf }, [named]],
  [
    'keys that host-local ignores',
    { ranges: [[range(2, 3)]], gateway: '10.1.0.9', dns: { nameservers: ['192.0.2.1'] } },
    [named],
  ],
];

describe.skipIf(requires({ binaries: [hostLocal] }))('an imported host-local network', () => {
  it.each(cases)('returns the same results as host-local with %s', (_, ipam, pools, lost = []) => {
    const { path, text } = fileWith(ipam);
    const before = drain((id) => addWithHostLocal(text, id));
    expect(before.length).toBeGreaterThan(1);
    const ipsOf = (answers: Answer[]) =>
      answers.flatMap(({ ips }) => ips).sort((a, b) => a.address.localeCompare(b.address));
    const bare = ({ address }: { address: string }) => address.split('/')[0] ?? '';

    const old = must(readOldNetwork(path, 'host-local'));
    const addresses = ipsOf(before).map(bare).sort();
    expect(must(readLeases(old)).entries.map(bare).sort()).toEqual(addresses);
    expect(
      addresses.filter(
        (each) => !old.space.some((part) => contains(part, must(parseAddress(each)))),
      ),
    ).toEqual([]);

    const { node, allocator } = nodeWith(pools);
    const made = must(buildNewNetwork(allocator, old, { pools: [], members: 1 }));
    expect(made.objections).toEqual([]);
    const after = drain((id) => {
      const { status, answer } = node.call(envOf('ADD', id), made.text);
      return status === 0 ? (answer as unknown as Answer) : undefined;
    });
    expect(ipsOf(after)).toEqual(ipsOf(before).filter((ip) => !lost.includes(bare(ip))));
    expect(
      made.notes.flatMap((note) => /^(\S+) is no longer allocated/.exec(note)?.[1] ?? []),
    ).toEqual(lost);
    expect(after[0]?.routes).toEqual(before[0]?.routes ?? []);
    expect(after[0]?.dns).toEqual(before[0]?.dns);
  });

  it('stays in its range when the pool grows', () => {
    const old = must(readOldNetwork(fileWith(range(3, 5)).path, 'host-local'));
    const { text } = must(
      buildNewNetwork(nodeWith([named]).allocator, old, { pools: [], members: 1 }),
    );
    const { node } = nodeWith(['a=10.1.0.0/26,gateway=10.1.0.1']);
    const answers = drain((id) => {
      const { status, answer } = node.call(envOf('ADD', id), text);
      return status === 0 ? (answer as unknown as Answer) : undefined;
    });
    expect(answers.map(({ ips }) => ips[0]?.address).sort()).toEqual([
      '10.1.0.3/28',
      '10.1.0.4/28',
      '10.1.0.5/28',
    ]);
  });

  it.each([
    [{ subnet: '10.1.0.1/28' }, 'host bits'],
    [{ subnet: '10.1.0.0/31' }, 'too small'],
    [range(9, 3), 'before rangeStart'],
    [range(3, 99), 'rangeEnd 10.1.0.99'],
    [{ ranges: [[range(2, 5), range(5, 9)]] }, 'overlaps'],
    [{ ranges: [[{ subnet: one }, { subnet: six }]] }, 'family'],
    [{ ranges: [{ subnet: one }] }, 'ipam.ranges[0] must be a JSON array'],
    [{ ranges: [[]] }, 'ipam.ranges[0] is an empty set'],
    [{ subnet: one, gateway: 'router' }, 'ipam.gateway must be an IP address'],
    [{ subnet: one, resolvConf: join(home, 'none') }, 'ipam.resolvConf'],
  ])('is refused where host-local refuses it: %j', (ipam, why) => {
    const { path, text } = fileWith(ipam);
    expect(addWithHostLocal(text, 'c')).toBeUndefined();
    expect(readOldNetwork(path, 'host-local')).toMatchObject({
      error: { message: expect.stringContaining(why) },
    });
  });
});
