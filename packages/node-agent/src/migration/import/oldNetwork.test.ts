/** Files as people have them. tests/cni/importedFiles.test.ts compares host-local's ranges with the real plugin. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok, type Result } from '@hedgerow/core';
import { formatPrefix } from '@hedgerow/core/address';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { afterAll, describe, expect, it } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import type { PoolReport } from '../../contract/pools.ts';
import { buildNewNetwork } from './newIpam.ts';
import { type OldAllocator, type ReadOptions, readLeases, readOldNetwork } from './oldNetwork.ts';

const home = mkdtempSync(join(tmpdir(), 'hedgerow-old-'));
afterAll(() => rmSync(home, { recursive: true }));

let files = 0;
function saved(content: unknown): string {
  const path = join(home, `file${files++}`);
  writeFileSync(
    path,
    typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content),
  );
  return path;
}

const pools = [
  {
    name: 'default',
    prefix: '10.244.0.0/16',
    blockLength: 26,
    subnet: 'pool',
    gateway: '10.244.0.1',
  },
  { name: 'lan', prefix: '192.0.2.0/24', blockLength: 26, subnet: 'pool', gateway: '192.0.2.254' },
  { name: 'six', prefix: 'fd00::/64', blockLength: 122, subnet: 'pool', gateway: 'fd00::1' },
] as const;
const allocator = {
  pools: () => ok(pools),
  probe: () => ok({ pool: '' }),
  runDir: '/run/hedgerow',
};
const cluster = { pools: [], members: 3 };

function imported(source: OldAllocator, content: unknown, options?: ReadOptions) {
  const old = must(readOldNetwork(saved(content), source, options));
  return { old, ...must(buildNewNetwork(allocator, old, cluster)) };
}

const refusal = (result: Result<unknown>) => (result.ok ? 'accepted' : result.error.message);
const network = (ipam: object, more: object = {}) => ({
  cniVersion: '1.0.0',
  name: 'net',
  type: 'macvlan',
  ipam,
  ...more,
});
const local = (ipam: object, more?: object) => network({ type: 'host-local', ...ipam }, more);
const range = '192.0.2.0/24';
// An empty flat file, so that one on the test machine does not count.
const where = (ipam: object, more?: object) =>
  network({ type: 'whereabouts', configuration_path: saved({}), range, ...ipam }, more);
const lan = { type: 'hedgerow-ipam', pools: ['lan'] };

describe('the import of a whereabouts network', () => {
  const gateway = '192.0.2.254';
  const subnets = [{ subnet: range, gateway }];

  it.each([
    [{ exclude: ['192.0.2.5/30', '192.0.2.9'] }, ['192.0.2.4/30', '192.0.2.9/32']],
    [
      { Range_Start: '192.000.002.064', RANGE_END: '192.0.2.127' },
      ['192.0.2.0/26', '192.0.2.128/25'],
    ],
    [
      { range: '192.0.2.64-192.0.2.127/24', range_end: '192.0.2.70' },
      ['192.0.2.0/26', '192.0.2.128/25'],
    ],
    [{ range: '192.0.2.77/24' }, undefined],
    [{ range_start: '192.0.2.128', range_end: '192.0.2.9' }, ['192.0.2.0/25']],
    [{ range_start: '198.51.100.1' }, undefined],
    [{ range: '', ipRanges: [{ range, exclude: ['192.0.2.8/29'] }] }, ['192.0.2.8/29']],
    [{ node_slice_size: '/28', exclude: ['192.0.2.8/29'] }, undefined],
  ])('with %j excludes %j', (ipam, exclude) => {
    expect(imported('whereabouts', where({ gateway, ...ipam })).ipam).toEqual({
      ...lan,
      exclude,
      subnets: exclude && subnets,
    });
  });

  it.each([
    [{}, {}, { gateway: 'none' }],
    [{ gateway: '192.0.2.9' }, {}, { gateway: '192.0.2.9' }],
    [{}, { type: 'bridge', isGateway: true }, { gateway: '192.0.2.1' }],
    [{}, { type: 'bridge' }, { gateway: 'none' }],
    [{ range: '192.0.2.200/27' }, {}, { subnets: [{ subnet: '192.0.2.192/27' }] }],
  ])('with ipam %j and main plugin %j keeps its gateway and prefix length', (ipam, main, keys) => {
    expect(imported('whereabouts', where(ipam, main)).ipam).toEqual({ ...lan, ...keys });
  });

  it('assumes that whereabouts may have allocated the gateway and the first address', () => {
    const { old } = imported('whereabouts', where({ range: '192.0.2.0/29', gateway: '192.0.2.2' }));
    expect(old.space.map(formatPrefix)).toEqual([
      '192.0.2.1/32',
      '192.0.2.2/31',
      '192.0.2.4/31',
      '192.0.2.6/32',
    ]);
  });

  it('gives a gateway to its own family only', () => {
    expect(
      imported('whereabouts', where({ gateway, ipRanges: [{ range: 'fd00::/64' }] })).ipam,
    ).toEqual({
      ...lan,
      pools: ['lan', 'six'],
      subnets: [{ subnet: 'fd00::/64' }],
      exclude: ['fd00::ffff:ffff:ffff:ffff/128'],
    });
  });

  it('takes from the flat file what the network leaves empty, and shows no secret', () => {
    const flat = {
      gateway,
      exclude: ['192.0.2.0/25'],
      dns: { domain: 'flat', search: ['s'] },
      etcd_password: 'secret',
    };
    const { ipam, notes } = imported(
      'whereabouts',
      where({ configuration_path: saved(flat), exclude: [], dns: { Domain: 'own' } }),
    );
    expect(ipam).toEqual({
      ...lan,
      subnets,
      exclude: ['192.0.2.0/25'],
      dns: { domain: 'own', search: ['s'] },
    });
    expect(notes.join()).toContain('etcd_password');
    expect(notes.join()).not.toContain('secret');
  });

  it('keeps static addresses outside the pools, and objects to one inside', () => {
    const addresses = [{ address: '198.51.100.7/24', gateway: '198.51.100.1' }];
    expect(imported('whereabouts', where({ addresses }))).toMatchObject({
      ipam: { staticAddresses: addresses },
      objections: [],
    });
    expect(
      imported('whereabouts', where({ addresses: [{ address: '192.0.2.7/24' }] })).objections,
    ).toEqual([expect.stringContaining('192.0.2.7 to every container')]);
  });

  it.each([
    [{ rangeStart: '192.0.2.9' }, 'does not understand ipam.rangeStart'],
    [{ ['k'.repeat(300)]: 1 }, 'kkk...: correct or remove it'],
    [{ ipRanges: [{ range: 'fd00::/64', gateway: 'fd00::1' }] }, 'ipam.ipRanges[0].gateway'],
    [{ routes: [{ dst: '0.0.0.0/0', via: gateway }] }, 'ipam.routes[0].via'],
    [{ exclude: ['192.0.2.5-192.0.2.9'] }, 'ipam.exclude[0] must be a CIDR or an IP address'],
    [{ exclude: '192.0.2.5' }, 'ipam.exclude must be a JSON array'],
    [{ range_start: '192.0.2' }, 'ipam.range_start must be an IP address'],
    [{ RANGE: '192.0.2.0/25' }, '"range" in two spellings'],
    [{ configuration_path: join(home, 'none') }, 'configuration_path'],
    [{ configuration_path: saved({ omit: [] }) }, 'does not understand omit'],
  ])('is refused for %j', (ipam, why) => {
    expect(refusal(readOldNetwork(saved(where(ipam)), 'whereabouts'))).toContain(why);
  });
});

it.each([
  [
    'a range in the flat file',
    (path: string) => where({ range: '', configuration_path: path }),
    { range: '192.0.2.0/31' },
  ],
  [
    'a gateway in the flat file',
    (path: string) => where({ configuration_path: path }),
    { gateway: 'router' },
  ],
  [
    "flannel's subnet",
    (subnetFile: string) => ({ name: 'net', type: 'flannel', subnetFile }),
    'FLANNEL_SUBNET=10.244.7.1/31\nFLANNEL_MTU=1450\nFLANNEL_IPMASQ=true',
  ],
])("the import's refusal of %s names the file that contains it", (what, networkWith, content) => {
  const path = saved(content);
  const source = what.includes('flannel') ? 'host-local' : 'whereabouts';
  expect(refusal(readOldNetwork(saved(networkWith(path)), source))).toMatch(
    new RegExp(`^${path}: `),
  );
});

describe('the target pool of an import', () => {
  const slice = { range: '192.0.2.100-192.0.2.150/24' };
  const into = (pool: Partial<PoolReport>, content: object = where(slice)) => {
    const report = { ...pools[1], blockLength: 32, exclude: [], ...pool } as PoolReport;
    const old = must(readOldNetwork(saved(content), 'whereabouts'));
    return must(buildNewNetwork(allocator, old, { pools: [report], members: 3 }));
  };

  it.each([
    [{ range: ['192.0.2.200-192.0.2.250'] }, 'pool set lan range+=192.0.2.100-192.0.2.150'],
    [{ static: ['192.0.2.64-192.0.2.191'] }, 'pool set lan static-=192.0.2.100-192.0.2.150'],
    [{ exclude: ['192.0.2.64/26', '192.0.2.128/26'] }, 'exclude-=192.0.2.100-192.0.2.150'],
    [{ disabled: true as const }, 'pool enable lan'],
  ])(
    'with %j could serve no container, so the plan objects and gives a command',
    (pool, command) => {
      expect(into(pool).objections).toEqual([expect.stringContaining(command)]);
    },
  );

  it.each([
    [{ range: ['192.0.2.120-192.0.2.250'] }, 'has no range for 192.0.2.100-192.0.2.119'],
    [{ static: ['192.0.2.150'] }, 'allocates only on request 192.0.2.150'],
    [{ exclude: ['192.0.2.128/30'] }, 'excludes 192.0.2.128-192.0.2.131'],
    [{ blockLength: 26 }, 'only 2 of 3 hosts'],
  ])('with %j serves only some of the addresses or nodes, and the plan says so', (pool, note) => {
    expect(into(pool)).toMatchObject({
      objections: [],
      notes: expect.arrayContaining([expect.stringContaining(note)]),
    });
  });

  it('raises no objection if it is entirely static and the pods request their addresses', () => {
    const requesting = where(slice, { capabilities: { ips: true } });
    expect(into({ static: [range] }, requesting).objections).toEqual([]);
  });

  it.each([
    [
      { range: 'fd00:1::30-fd00:1::70/64' },
      3,
      { blockLength: 128, range: ['fd00:1::30-fd00:1::70'] },
    ],
    [
      { range: '10.9.0.0/16', range_end: '10.9.0.40', gateway: '10.9.0.254' },
      3,
      { blockLength: 32, gateway: '10.9.0.254' },
    ],
    [{ range: '10.9.0.0/20' }, 3, { blockLength: 26, gateway: 'none', routes: 'none' }],
    [{ range: '10.9.0.0/20' }, 100, { blockLength: 30 }],
  ])('is suggested as a pool add command that suits %j and %i members', (ipam, members, pool) => {
    const old = must(readOldNetwork(saved(where(ipam)), 'whereabouts'));
    const [advice = ''] = must(buildNewNetwork(allocator, old, { pools: [], members })).objections;
    const spec = /pool add NAME(\S+) --migrating/.exec(advice)?.[1];
    expect(must(parsePoolSpec(`lan${spec}`))).toMatchObject(pool);
  });
});

describe('a NetworkAttachmentDefinition that kubectl reads', () => {
  const head = 'kind: NetworkAttachmentDefinition\nmetadata:\n  name: data\nspec:\n';
  const json = `{\n"cniVersion": "1.0.0", "type": "macvlan",\n\n\t"ipam": {"type": "host-local", "subnet": "${range}"}\n}`;
  const line = json.replaceAll(/\s+/g, ' ');
  const object = JSON.stringify({
    kind: 'NetworkAttachmentDefinition',
    metadata: { name: 'data' },
    spec: { config: line },
  });

  it.each([
    ['single quotes without indentation', `${head}  config: '${json}'\n`],
    ['double quotes without indentation', `${head}  config: "${json.replaceAll('"', '\\"')}"\n`],
    ['a comment at the quote', `${head}  config: '${json}'# lan\n`],
    ['CRLF', `${head}  config: '${json}'\n`.replaceAll('\n', '\r\n')],
    ['braces without indentation', `${head.trim()} {\nconfig: '${json}'\n}\n`],
    ['a list', `items:\n- ${head.replaceAll('\n', '\n  ')}  config: '${json}'\n`],
    ['a block scalar', `${head}  config: |-\n    ${line}\n\nstatus: {}\n`],
    ['a repeated key', `${head}  config: ''\n  config: '${line}'\n`],
    ['an alias', `x: &c '${line}'\n${head}  config: *c\n`],
    ['JSON objects in a row', `{"kind": "Namespace"}\n${object}\n`],
  ])('with %s is read and rewritten', (_, yaml) => {
    const path = saved(imported('host-local', yaml).text);
    writeFileSync(`${path}.before-hedgerow`, yaml);
    const after = must(readOldNetwork(path, 'host-local'));
    expect(after).toMatchObject({ isConverted: true, file: { name: 'data' } });
    expect(after.subnets.map(formatPrefix)).toEqual([range]);
  });

  it('keeps the text of the other objects', () => {
    const pod = '---\nkind: Pod\nspec: {defaultMode: 0644,   tty: yes} # octal\n';
    expect(imported('host-local', `${head}  config: '${json}'\n${pod}`).text).toContain(
      `}'\n${pod}`,
    );
  });

  it('is refused with its line where a quote stays open', () => {
    const path = saved(`${head}  config: '${json}\n`);
    expect(refusal(readOldNetwork(path, 'host-local'))).toMatch(
      /Missing closing 'quote at line \d+/,
    );
  });
});

describe('a dump of IPPools', () => {
  const pool = (name: string, cidr: string, allocations: unknown) => ({
    kind: 'IPPool',
    metadata: { name },
    spec: { range: cidr, allocations },
  });
  const items = [
    pool('192.0.2.0-24', range, {
      5: { id: 'c1', podref: 'default/web', ifname: 'net2' },
      6: { id: 'c2' },
    }),
    pool('blue-192.0.2.0-24', range, { 7: { id: 'blue' } }),
    pool('192.0.0.0-16', '192.0.0.0/16', { 1: { id: 'far' }, 520: { id: 'near' } }),
    pool('10.9.0.0-24', '10.9.0.0/24', null),
  ];
  const leases = (dump: unknown, ipam: object = {}) =>
    readLeases(imported('whereabouts', where(ipam)).old, { ippools: saved(dump) });

  it.each([
    ['JSON', { kind: 'List', items }],
    ['YAML', stringify({ kind: 'List', items })],
    ['YAML documents', items.map((each) => `---\n${stringify(each)}`).join('')],
    ['YAML with CR', stringify({ items }).replaceAll('\n', '\r')],
    ['UTF-16', Buffer.from(`\uFEFF${JSON.stringify({ items })}`, 'utf16le')],
  ])('in %s gives the allocations of this network', (_, dump) => {
    expect(must(leases(dump))).toMatchObject({
      isFound: true,
      entries: [
        {
          address: '192.0.2.5',
          network: 'net',
          container: 'c1',
          interface: 'net2',
          name: 'default/web',
        },
        { address: '192.0.2.6', container: 'c2', interface: 'net1' },
        { address: '192.0.2.8', container: 'near' },
      ],
      notes: [expect.stringContaining('blue-192.0.2.0-24')],
    });
  });

  it("yields only the IPPools of the network's network_name, including per-node slices", () => {
    expect(must(leases({ items }, { network_name: 'blue' })).entries).toMatchObject([
      { address: '192.0.2.7' },
    ]);
    const slice = pool('blue-node1-192.0.2.16-28', '192.0.2.16/28', { 1: { id: 'c' } });
    expect(must(leases(slice, { network_name: 'blue', node_slice_size: '/28' }))).toMatchObject({
      isFound: true,
      entries: [{ address: '192.0.2.17' }],
    });
  });

  it("counts as missing unless it has an IPPool for each of the network's ranges", () => {
    expect(must(leases({ items: [] })).isFound).toBe(false);
    expect(must(leases({ items }, { ipRanges: [{ range: 'fd00::/64' }] })).isFound).toBe(false);
  });

  it.each([
    ['', 'it is empty'],
    [{ items: [{ kind: 'IPPool', spec: { cidr: range } }] }, 'ippools.whereabouts.cni.cncf.io'],
    [{ items, metadata: { continue: 'x' } }, 'one page'],
    [pool('p', range, { 256: { id: 'c' } }), '"256" is not an offset'],
    [pool('p', range, { 5: 'c' }), 'must be a JSON object'],
    [JSON.stringify({ items }).slice(0, -9), 'not valid JSON'],
  ])('%j is refused', (dump, why) => {
    expect(refusal(leases(dump))).toContain(why);
  });
});

describe('the imported network file', () => {
  const { name: _, ...unnamed } = where({});
  const definition = (name: string) => ({
    kind: 'NetworkAttachmentDefinition',
    metadata: { name, namespace: 'apps' },
    spec: { config: JSON.stringify(unnamed) },
  });
  const config = { ...unnamed, name: 'blue', ipam: { ...lan, gateway: 'none' } };

  it('may be a NetworkAttachmentDefinition in JSON', () => {
    const { text, old } = imported('whereabouts', definition('blue'));
    expect(old.file).toMatchObject({ name: 'blue', isObject: true });
    expect(JSON.parse(text).metadata).toEqual(definition('blue').metadata);
    expect(JSON.parse(JSON.parse(text).spec.config)).toEqual(config);
  });

  it('may have several networks in YAML, of which only the chosen one changes', () => {
    const yaml = `# ours\n${stringify(definition('red'))}---\n${stringify(definition('blue'))}`;
    expect(refusal(readOldNetwork(saved(yaml), 'whereabouts'))).toContain(
      '--network: it has apps/red, apps/blue',
    );
    const { text } = imported('whereabouts', yaml, { name: 'apps/blue' });
    const [red, blue] = parseAllDocuments(text).map((each) => each.toJS());
    expect(text).toContain('# ours');
    expect(red).toEqual(definition('red'));
    expect(JSON.parse(blue.spec.config)).toEqual(config);
  });

  it('needs --network if it has no name', () => {
    expect(refusal(readOldNetwork(saved(unnamed), 'whereabouts'))).toContain('--network');
    expect(JSON.parse(imported('whereabouts', unnamed, { name: 'blue' }).text)).toEqual(config);
  });

  it.each([undefined, '0.1.0', '0.2.0'])(
    'with cniVersion %s is rewritten to cniVersion 0.3.1',
    (cniVersion) => {
      const { text, notes } = imported('host-local', local({ subnet: range }, { cniVersion }));
      expect(JSON.parse(text).cniVersion).toBe('0.3.1');
      expect(notes).toContainEqual(expect.stringContaining('cniVersion becomes 0.3.1'));
    },
  );

  it('gets the standard letter case for the keys that hedgerow-ipam reads, and keeps its other plugins', () => {
    const main = {
      Type: 'macvlan',
      Master: 'eth0',
      IPAM: { TYPE: 'host-local', subnet: range, gateway: '192.0.2.254' },
    };
    const plugins = [main, { type: 'tuning', ipam: {} }];
    const { text } = imported(
      'host-local',
      `\uFEFF${JSON.stringify({ CNIVersion: '0.4.0', Name: 'net', plugins })}`,
    );
    expect(JSON.parse(text)).toEqual({
      cniVersion: '0.4.0',
      name: 'net',
      plugins: [{ type: 'macvlan', Master: 'eth0', ipam: lan }, plugins[1]],
    });
  });

  it('can be a pipe, which is read once and not rewritten', async () => {
    const pipe = join(home, 'pipe');
    execFileSync('mkfifo', [pipe]);
    const writer = spawn('cp', [saved(where({})), pipe]);
    const old = must(readOldNetwork(pipe, 'whereabouts'));
    await once(writer, 'exit');
    expect(must(readOldNetwork(pipe, 'whereabouts')).space).toEqual(old.space);
    expect(must(buildNewNetwork(allocator, old, cluster)).objections).toEqual([
      expect.stringContaining('not a regular file'),
    ]);
  });

  it('loses an ineffective "gateway" key beside ipam, or raises an objection if the main plugin may read that key', () => {
    const beside = (type: string) =>
      imported('whereabouts', where({ dataDir: '/x' }, { type, gateway: '192.0.2.9' }));
    const { text, notes } = beside('macvlan');
    expect(JSON.parse(text)).toEqual(network({ ...lan, gateway: 'none' }));
    expect(notes.join()).toMatch(
      /ipam.dataDir is not carried over.*"gateway" beside ipam is removed/,
    );
    expect(beside('other').objections).toEqual([
      expect.stringContaining('"gateway" stands beside ipam'),
    ]);
  });

  it('keeps requested addresses in any letter case', () => {
    const ips = ['192.0.2.9'];
    const { text } = imported(
      'host-local',
      local({ subnet: range }, { Args: { CNI: { IPs: ips } } }),
    );
    expect(JSON.parse(text).args).toEqual({ cni: { ips } });
  });

  it('is read from its backup copy once it has been rewritten', () => {
    const path = saved(config);
    writeFileSync(`${path}.before-hedgerow`, JSON.stringify(unnamed));
    expect(must(readOldNetwork(path, 'whereabouts'))).toMatchObject({
      isConverted: true,
      file: { name: 'blue' },
    });
  });

  it.each([
    [local({ subnet: '10.9.0.0/24' }), 'hedgerow pool add NAME=10.9.0.0/24,gateway=10.9.0.1'],
    [local({ subnet: '192.0.2.0/23' }), 'pool lan is only 192.0.2.0/24'],
    [
      local(
        { ranges: [[{ subnet: range }, { subnet: '10.244.1.0/24' }]] },
        { type: 'bridge', isGateway: true },
      ),
      'only one IPv4 subnet',
    ],
    [
      local({
        ranges: [[{ subnet: range }, { subnet: '10.244.1.0/24' }]],
        routes: [{ dst: '0.0.0.0/0', gw: '192.0.2.9' }],
      }),
      'reaches the router 192.0.2.9',
    ],
    [local({ subnet: range }, { exclude: [] }), '"exclude" stands beside ipam'],
    [local({ subnet: range }, { cniVersion: '2.0.0' }), 'cniVersion "2.0.0"'],
    [
      local({ ranges: [[{ subnet: '10.244.1.0/24' }], [{ subnet: '10.244.2.0/24' }]] }),
      'only one from pool default',
    ],
    [
      local({
        ranges: [
          [
            { subnet: range, rangeEnd: '192.0.2.9' },
            { subnet: range, rangeStart: '192.0.2.20', gateway: '192.0.2.19' },
          ],
        ],
      }),
      'differ in gateway',
    ],
  ])('%j raises an objection in the plan', (content, why) => {
    expect(imported('host-local', content).objections).toEqual([expect.stringContaining(why)]);
  });
});

describe('an imported per-node subnet', () => {
  const subnet = '10.244.7.0/24';
  const own = {
    type: 'hedgerow-ipam',
    pools: ['default'],
    subnets: [{ subnet, gateway: '10.244.7.1' }],
  };

  it('is replaced by the whole pool for the ptp plugin, and is kept for the bridge plugin', () => {
    expect(imported('host-local', local({ subnet }, { type: 'ptp' }))).toMatchObject({
      ipam: { pools: ['default'], exclude: ['10.244.7.0/31', '10.244.7.255/32'] },
      gateways: ['10.244.0.1'],
    });
    expect(imported('host-local', local({ subnet }, { type: 'bridge' })).ipam).toEqual(own);
    const routes = [{ dst: '0.0.0.0/0', gw: '10.244.7.1' }];
    expect(imported('host-local', local({ subnet, routes }, { type: 'ptp' })).ipam).toEqual({
      ...own,
      routes,
    });
  });

  it("comes from --subnet for Calico's usePodCidr", () => {
    const calico = local({ subnet: 'usePodCidr' }, { type: 'calico' });
    expect(refusal(readOldNetwork(saved(calico), 'host-local'))).toMatch(/usePodCidr.*--subnet/);
    expect(imported('host-local', calico, { subnets: [subnet] }).ipam).toEqual(own);
    expect(
      refusal(readOldNetwork(saved(calico), 'host-local', { subnets: [subnet, 'fd00::/64'] })),
    ).toContain('not --subnet fd00::/64');
  });

  it('comes from --subnet for the capability ipRanges, which is removed', () => {
    const { text } = imported(
      'host-local',
      local({}, { capabilities: { ipRanges: true, ips: true } }),
      { subnets: [subnet] },
    );
    expect(JSON.parse(text)).toEqual(network(own, { capabilities: { ips: true } }));
  });

  it("comes from flannel's subnet file, and flannel's delegate is written out", () => {
    const flannel = (subnetFile: string) => ({
      ...{ cniVersion: '1.0.0', name: 'cbr0' },
      plugins: [
        { type: 'flannel', subnetFile, delegate: { isDefaultGateway: true } },
        { type: 'portmap' },
      ],
    });
    const env = saved(
      'FLANNEL_NETWORK=10.244.0.0/16\nFLANNEL_SUBNET=10.244.7.1/24\nFLANNEL_MTU=1450\nFLANNEL_IPMASQ=true\n',
    );
    const { text, old } = imported('host-local', flannel(env));
    expect(old.clusterSubnets.map(formatPrefix)).toEqual(['10.244.0.0/16']);
    expect(JSON.parse(text).plugins).toEqual([
      {
        type: 'bridge',
        mtu: 1450,
        ipMasq: false,
        isGateway: true,
        isDefaultGateway: true,
        ipam: { ...own, routes: [{ dst: '10.244.0.0/16' }] },
      },
      { type: 'portmap' },
    ]);
    expect(old.notes.join()).toContain('--forwarding on');
    const elsewhere = saved(
      'FLANNEL_NETWORK=10.7.0.0/16\nFLANNEL_SUBNET=10.7.4.1/22\nFLANNEL_IPV6_NETWORK=fd07::/56\nFLANNEL_IPV6_SUBNET=fd07:0:0:4::1/64\nFLANNEL_MTU=1450\nFLANNEL_IPMASQ=false\n',
    );
    const withoutPool = imported('host-local', flannel(elsewhere));
    expect(withoutPool.objections).toEqual([
      expect.stringContaining('NAME=10.7.0.0/16,block=22,subnet=block --migrating'),
      expect.stringContaining('NAME=fd07::/56,block=64,subnet=block --migrating'),
    ]);
    expect(withoutPool.notes.join()).not.toContain('--forwarding');
    const odd = flannel(
      saved('FLANNEL_SUBNET=10.244.7.1/24\nFLANNEL_MTU=1450\nFLANNEL_IPMASQ=True'),
    );
    expect(refusal(readOldNetwork(saved(odd), 'host-local'))).toContain(
      'FLANNEL_IPMASQ must be true or false',
    );
    const without = flannel(join(home, 'none'));
    expect(refusal(readOldNetwork(saved(without), 'host-local'))).toMatch(/flannel.*--subnet/);
    expect(imported('host-local', without, { subnets: [subnet] }).ipam).toEqual(own);
  });
});

it("host-local's leases are read in each form, and a missing directory is reported", () => {
  const { old } = imported('host-local', local({ subnet: range, DataDir: home }));
  expect(must(readLeases(old))).toMatchObject({ isFound: false, path: join(home, 'net') });
  mkdirSync(join(home, 'net'));
  const leases = {
    '192.0.2.2': 'a\r\nnet1',
    '192.0.2.3': 'b',
    '192.0.2.4': '',
    lock: '',
    'last_reserved_ip.0': '192.0.2.4',
    stray: '',
  };
  for (const [name, text] of Object.entries(leases)) writeFileSync(join(home, 'net', name), text);
  expect(must(readLeases(old))).toMatchObject({
    isFound: true,
    entries: [
      { address: '192.0.2.2', container: 'a', interface: 'net1' },
      { address: '192.0.2.3', container: 'b', interface: 'eth0' },
      { address: '192.0.2.4', container: '' },
    ],
    notes: [expect.stringContaining('stray')],
  });
});
