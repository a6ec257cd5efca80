import { alarm, recoveryStep, waiting as waitingFor } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import { describe, expect, test } from 'vitest';
import type { NodeReport, Status, TunnelStatus } from '../../contract/status.ts';
import { parseIptables } from '../../network/doctor/firewall/iptables.ts';
import { checkAgent } from './agentChecks.ts';
import { allChecks, diagnose } from './diagnose.ts';
import { doctorText } from './doctorText.ts';
import type { Facts, NetworkFacts } from './facts.ts';
import { diagnoseSetUp } from './setUp.ts';

const pool: Pool = { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' };
const six: Pool = { ...pool, name: 'six', prefix: 'fd00::/64', blockLength: 122 };

const status: Status = {
  member: '12D3a',
  name: 'alder',
  cluster: 'hedge',
  network: 'sha256:00',
  zone: '',
  version: '1.0.0',
  upMs: 60_000,
  listen: [],
  routes: 'host-gw',
  state: 'ready',
  pools: [],
  guardians: { epoch: 1, members: [], quorum: 1, reachable: 1, connections: [] },
  peers: [],
  waiting: [],
  alarms: [],
};

function node(name: string, state: NodeReport['state'], clockAheadMs: number): NodeReport {
  const owned = [{ pool: 'default', addresses: 64 }];
  const told = { version: '1.0.0', upMs: 1, clockAheadMs, pools: [] };
  return { member: name, name, zone: '', state, dial: [], nodeAddresses: [], owned, told };
}

const overlap = {
  code: 'overlap',
  cause: 'route',
  args: { pool: 'default', network: '10.0.2.0/24', device: 'flannel.1' },
  severity: 'warning',
  message: 'pool default overlaps flannel.1',
  remedy: 'rm',
  runbook: '',
} as const;

const nodes = [node('alder', 'here', 0), node('birch', 'connected', 40)];
const network: NetworkFacts = {
  file: '/etc/cni/net.d/10-pods.conflist',
  pools: ['default'],
  missing: [],
};
const bridged: NetworkFacts = { ...network, bridge: 'cni0' };
const directory = { exists: true, disk: { freeBytes: 10 ** 10, freeFiles: 10 ** 6 } };

/** A host on which all is well. */
const well: Facts = {
  config: { state: '/var/lib/hedgerow', run: '/run/hedgerow', routes: 'none' },
  version: '1.0.0',
  agent: { status, nodes },
  state: directory,
  run: directory,
  pools: [pool],
  overlaps: [],
  sysctls: { 'net.ipv4.ip_forward': '1', 'net.ipv6.conf.all.forwarding': '1' },
  firewall: [],
  routes: { count: 3 },
  probes: [{ name: 'birch', mode: 'host-gw', addresses: ['10.0.1.2'], answered: ['10.0.1.2'] }],
  ports: [{ address: '/ip4/0.0.0.0/tcp/4710', answers: true }],
  dialAttempts: [],
  kernel: [],
  cni: {
    binDirs: ['/opt/cni/bin'],
    confDirs: ['/etc/cni/net.d'],
    plugins: [{ path: '/opt/cni/bin/hedgerow-ipam', version: '1.0.0' }],
    networks: [network],
  },
};

const down = { problem: 'No agent runs here.' };
const waiting = (code: string) => ({
  status: { ...status, waiting: [{ code, message: 'for a route to 10.0.1.0/24: none' }] },
});
const proxied = (arp: string, delay: string) => ({
  ...well.sysctls,
  'net.ipv4.conf.cni0.proxy_arp': arp,
  'net.ipv4.neigh.cni0.proxy_delay': delay,
});
const withCni = (change: Partial<Facts['cni']>) => ({ cni: { ...well.cni, ...change } });
const withNetwork = (change: Partial<NetworkFacts>) =>
  withCni({ networks: [{ ...network, ...change }] });

function withTunnel(vpn: NonNullable<TunnelStatus['vpn']> = []): Partial<Facts> {
  const endpoints = [
    { member: 'birch', address: '172.31.0.7', inVpn: false, connectedAt: ['198.51.100.2'] },
  ];
  const tunnel = { device: 'hedgerow00', port: 4710, addresses: [], endpoints, vpn };
  return { agent: { status: { ...status, tunnel }, nodes } };
}
const wg0 = { device: 'wg0', address: '10.8.0.1', up: true };

const docker = { id: 'docker', name: 'Docker', hasNetwork: true, wasConfigured: true } as const;
const dualStack = [
  { name: 'back', prefix: '10.72.0.0/16', blockLength: 26, subnet: 'pool', isolated: true },
  { name: 'back6', prefix: 'fd00:72::/64', blockLength: 122, subnet: 'pool' },
] as const;
const back = {
  name: 'back',
  label: 'the Docker network back',
  pools: ['back', 'back6'],
  link: { type: 'bridge', bridge: 'back0' },
  isInternal: false,
} as const;

function withDisabledUnit(unit: string, isMasked = false): Partial<Facts> {
  return { services: { hasSystemd: true, isDriverDown: false, disabled: [{ unit, isMasked }] } };
}

/** The check, what is different on the host, and what is said of it. */
const cases: readonly (readonly [string, Partial<Facts>, RegExp])[] = [
  [
    'addresses',
    {
      comparison: {
        ok: true,
        value: {
          duplicates: [],
          compared: 1,
          missing: [{ member: 'Kb', name: 'birch', reason: 'unreachable' }],
        },
      },
    },
    /^skipped cannot compare the addresses of birch/,
  ],
  ['agent', { agent: down }, /^problem No agent runs here\. Containers cannot start/],
  [
    'agent',
    { agent: { ...down, canAllocate: true } },
    /^problem No agent runs here\. Containers can still start/,
  ],
  [
    'agent',
    { agent: { status: { ...status, alarms: [{ code: 'clone', message: 'a copy runs' }] } } },
    /^problem a copy runs/,
  ],
  [
    'agent',
    { agent: { ...down, startCommand: 'hedgerow agent' } },
    /^problem this host is a member.*do: .*hedgerow agent/,
  ],
  [
    'agent',
    { agent: { status: { ...status, state: 'isolated' } } },
    /^warning this host is isolated/,
  ],
  [
    'nodes',
    { agent: { status, nodes: [node('birch', 'silent', 0)] } },
    /^warning birch is unreachable/,
  ],
  ['names', { lookup: { failure: 'ETIMEOUT' } }, /^problem .*ETIMEOUT.*restart hedgerow-dns/],
  [
    'services',
    { services: { hasSystemd: false, isDriverDown: true, disabled: [] } },
    /^problem Hedgerow's driver .* do: run: hedgerow docker$/,
  ],
  [
    'services',
    { services: { hasSystemd: true, isDriverDown: false, lacksPluginSpec: true, disabled: [] } },
    /^problem hedgerow.spec is missing.* echo unix:\S+ >\/etc\/docker\/plugins\/hedgerow.spec$/,
  ],
  [
    'services',
    withDisabledUnit('hedgerow-docker.service', true),
    /^problem .* do: run: systemctl unmask hedgerow-docker.service$/,
  ],
  [
    'services',
    withDisabledUnit('docker.service'),
    /^warning .*restart policy.* do: run: systemctl enable --now docker.service$/,
  ],
  [
    'agent',
    {
      ...withDisabledUnit('hedgerow.service'),
      agent: { startCommand: 'systemctl start hedgerow' },
    },
    /^problem .*not running.*"systemctl enable --now hedgerow.service"/,
  ],
  [
    'modules',
    { modules: [{ module: 'vxlan', use: 'tunnel', remedy: 'reboot' }] },
    /^problem .*vxlan do: reboot/,
  ],
  [
    'runtimes',
    {
      runtimes: [{ id: 'docker', name: 'Docker', hasNetwork: false, wasConfigured: true }],
    },
    /^problem the Docker network .*prune/,
  ],
  [
    'runtimes',
    { runtimes: [{ ...docker, disconnected: ['db'] }] },
    /warning Docker cannot start .*: db do: run "hedgerow up"/,
  ],
  [
    'runtimes',
    { pools: dualStack, runtimes: [{ ...docker, networks: [back] }] },
    /warning containers of the Docker network back .* in pool back6/,
  ],
  [
    'runtimes',
    { pools: dualStack, runtimes: [{ ...docker, networks: [{ ...back, missingOption: 'a=b' }] }] },
    /problem Docker's nftables backend .* do: .* -o a=b/,
  ],
  [
    'isolation',
    { pools: dualStack, runtimes: [{ ...docker, networks: [back] }] },
    /^warning the Docker network back .* do: run "hedgerow pool set back6 isolated=true"/,
  ],
  [
    'packets',
    { packets: [{ label: 'pods', repair: 'repair it', failure: 'no bridge', paths: [] }] },
    /^problem pods cannot attach .*no bridge do: repair it/,
  ],
  ['agent', { agent: waiting('quorum') }, /^warning waiting: for a route/],
  [
    'agent',
    { agent: { status: { ...waiting('quorum').status, hasOpenBlock: false } } },
    /^problem no container can start on this host: it has no usable address/,
  ],
  ['agent', { agent: { status, unconfirmed: true } }, /^problem no container can start/],
  [
    'agent',
    {
      agent: {
        status: {
          ...status,
          waiting: [waitingFor('space', 'no-quorum', { pool: 'six', free: 0 })],
        },
      },
    },
    /^problem no container can get an address of pool six/,
  ],
  ['agent', { version: '1.1.0' }, /^warning the agent has version 1\.0\.0, .* do: restart/],
  ['directories', { state: { exists: true, problem: 'mode 0755' } }, /^problem mode 0755/],
  [
    'directories',
    { run: { exists: false } },
    /^skipped the run directory \/run\/hedgerow does not exist/,
  ],
  [
    'directories',
    { state: { exists: true, disk: { freeBytes: 1 << 20, freeFiles: 10 ** 6 } } },
    /^warning .* has room for 1 MiB more .*do: free space/,
  ],
  [
    'directories',
    {
      run: {
        exists: true,
        disk: { freeBytes: 95 << 20, totalBytes: 96 << 20, freeFiles: 10 ** 5 },
      },
    },
    /^ok /,
  ],
  [
    'directories',
    {
      run: {
        exists: true,
        disk: { freeBytes: 9 << 20, totalBytes: 96 << 20, freeFiles: 10 ** 5 },
      },
    },
    /^warning the run directory .* has room for 9 MiB more/,
  ],
  [
    'directories',
    { run: { exists: true, disk: { freeBytes: 10 ** 10, freeFiles: 0 } } },
    /^problem .* 0 files more/,
  ],
  ['tunnel', withTunnel(), /^ok the tunnel sends to birch at 172\.31\.0\.7 do/],
  ['tunnel', withTunnel([wg0]), /birch at \S+ \(outside the VPN\)/],
  ['tunnel', withTunnel([{ ...wg0, up: false }]), /^problem the VPN on wg0 .* is down/],
  [
    'tunnel',
    { ...withTunnel(), probes: well.probes.map((probe) => ({ ...probe, answered: [] })) },
    /^problem .*172\.31\.0\.7 .*--node-address 198\.51\.100\.2/,
  ],
  ['port', { ports: [{ address: '/x', answers: false }] }, /^problem nothing answers on \/x/],
  ['port', { agent: down }, /^problem .*4710 is in use, and no agent .*do: stop the program/],
  [
    'nodes',
    {
      dialAttempts: [
        { name: 'cedar', address: '192.0.2.3:4710', problem: 'nothing listens there' },
      ],
    },
    /^warning cedar at 192\.0\.2\.3:4710 is unreachable: nothing listens there .*firewalls/,
  ],
  [
    'nodes',
    { dialAttempts: [{ name: 'cedar', address: 'x' }] },
    /^warning .*answers, but is not connected/,
  ],
  ['nodes', { agent: down }, /^skipped/],
  [
    'clocks',
    { agent: { status, nodes: [node('birch', 'connected', -300_000)] } },
    /^warning .*birch is 5 min behind .*do: run "date" on each host/,
  ],
  [
    'clocks',
    { agent: { status, nodes: ['birch', 'oak'].map((name) => node(name, 'connected', -300_000)) } },
    /^warning .*oak is 5 min behind .*do: set the clock of this host/,
  ],
  [
    'clocks',
    {
      agent: {
        status,
        nodes: [...nodes, node('cedar', 'connected', 60_000), node('oak', 'connected', 0)],
      },
    },
    /^warning .*cedar is 60 s ahead .*do: set the clock there/,
  ],
  ['clocks', { agent: down }, /^skipped/],
  ['pools', { overlaps: [overlap] }, /^warning pool default overlaps/],
  ['pools', { pools: [] }, /^skipped/],
  [
    'forwarding',
    { sysctls: { ...well.sysctls, 'net.ipv4.ip_forward': '0' } },
    /^problem this host does not forward IPv4.*do: sysctl -w net\.ipv4\.ip_forward=1/,
  ],
  [
    'routes',
    { routes: { count: 0, problem: 'cannot run ip' } },
    /^problem cannot run ip .*iproute2/,
  ],
  [
    'firewall',
    {
      firewall: [
        { ...parseIptables('nft', '-P FORWARD DROP'), label: 'inet firewalld filter_FORWARD' },
      ],
    },
    /do: .*firewall-cmd --permanent/,
  ],
  ['firewall', { firewall: undefined }, /^skipped .*needs root/],
  [
    'firewall',
    { firewall: [parseIptables('iptables-nft', '-P FORWARD DROP')] },
    /^problem .*FORWARD .*DROP.* pool default.*do: .*iptables-nft -I FORWARD -s 10\.0\.0\.0\/16 /,
  ],
  [
    'kernel',
    { kernel: [{ part: 'routes', changes: ['ip route add'] }] },
    /^problem .*routes .*differ.*: ip route add/,
  ],
  [
    'kernel',
    { kernel: [{ part: 'blackholes', changes: ['ip rule add'], failure: 'denied' }] },
    /^warning .*denied/s,
  ],
  ['directories', { isUpUnfinished: true }, /^problem .*repeat "hedgerow up"/],
  [
    'routes',
    {
      agent: { status: { ...status, routes: 'export' } },
      probes: [{ name: 'birch', mode: 'export', addresses: ['10.0.1.2'], answered: [] }],
    },
    /^problem no answer .*BIRD or FRR .*table \d+/,
  ],
  ['routes', { probes: [] }, /^skipped 3 routes .* not probed/],
  [
    'routes',
    { probes: [{ name: 'birch', mode: 'host-gw', addresses: ['10.0.1.2'], answered: [] }] },
    /^problem no answer from 10\.0\.1\.2 on birch.*routes: vxlan/,
  ],
  ['routes', { agent: down, routes: { count: 0 } }, /^skipped/],
  ['routes', { agent: waiting('route') }, /^problem for a route to 10\.0\.1\.0\/24/],
  [
    'routes',
    { agent: { status: { ...status, routes: 'none' }, nodes }, routes: { count: 0 }, probes: [] },
    /^warning this host has no routes .*--routes host-gw/,
  ],
  [
    'routes',
    {
      agent: { status: { ...status, routes: 'none' }, nodes },
      pools: [{ ...pool, routes: 'none' }],
      routes: { count: 0 },
      probes: [],
    },
    /^ok no pool needs routes/,
  ],
  [
    'bridges',
    { ...withCni({ networks: [bridged] }), sysctls: proxied('0', '80') },
    /^problem containers on cni0 .*do: sysctl -w net\.ipv4\.conf\.cni0\.proxy_arp=1 net\.ipv4\.neigh\.cni0\.proxy_delay=0$/,
  ],
  [
    'bridges',
    { ...withCni({ networks: [bridged] }), sysctls: proxied('1', '80') },
    /^warning the first packet .*do: sysctl -w net\.ipv4\.neigh\.cni0\.proxy_delay=0/,
  ],
  [
    'bridges',
    {
      ...withCni({ networks: [bridged, { ...network, plugin: { type: 'ptp' } }] }),
      pools: [{ ...pool, subnet: 'block' }],
      sysctls: proxied('0', '80'),
    },
    /^problem containers on cni0 .* ptp network in the same range.*proxy_arp=1/,
  ],
  ['bridges', { ...withCni({ networks: [bridged] }), sysctls: proxied('', '') }, /^skipped/],
  [
    'bridges',
    { ...withCni({ networks: [{ ...bridged, pools: ['six'] }] }), pools: [pool, six] },
    /^warning .*IPv6 has no proxy_arp .*do: use the ptp plugin/,
  ],
  ['plugin', withCni({ plugins: [] }), /^problem the plugin .* not found in .*\/opt\/cni\/bin/],
  [
    'plugin',
    withCni({ plugins: [{ path: '/p', problem: 'EACCES' }] }),
    /^problem \/p does not run: EACCES/,
  ],
  [
    'plugin',
    withCni({ plugins: [{ path: '/p', version: '0.9.0' }] }),
    /^warning \/p has version 0\.9\.0/,
  ],
  ['plugin', withCni({ binDirs: [], plugins: [] }), /^skipped .* not mounted/],
  ['networks', withCni({ confDirs: [], networks: [] }), /^skipped .* not mounted/],
  ['networks', withCni({ networks: [] }), /^warning no network in \/etc\/cni\/net\.d/],
  [
    'networks',
    withNetwork({ problem: 'it is no JSON' }),
    /^problem .*pods\.conflist cannot be read/,
  ],
  [
    'networks',
    {
      ...withNetwork({ missing: ['ptp'] }),
      pluginAdvice: 'dnf install containernetworking-plugins',
    },
    /^problem .*not installed: ptp .*containernetworking/,
  ],
  [
    'networks',
    withNetwork({ missing: ['hedgerow-ipam'] }),
    /^problem (?!.*standard).*hedgerow install/,
  ],
  [
    'routes',
    {
      config: { ...well.config, routes: 'host-gw' },
      agent: { status: { ...status, routes: 'none' }, nodes },
      routes: { count: 0 },
      probes: [],
    },
    /^warning .*restart the agent/,
  ],
  [
    'operators',
    {
      agent: {
        status: {
          ...status,
          notices: [{ ...overlap, code: 'no-operator', message: 'no operator is left' }],
        },
      },
    },
    /^warning no operator is left/,
  ],
  ['networks', withNetwork({ runDir: '/run/x' }), /^problem .*uses the run directory \/run\/x/],
  [
    'networks',
    withNetwork({ pools: ['lan'] }),
    /^problem .*unknown pools: lan .*do: use one of: default/,
  ],
  ['networks', withNetwork({ refusal: 'a key is wrong' }), /^problem .*conflist: a key is wrong/],
];

test('every check of doctor passes on a healthy host', () => {
  const { problems, warnings, findings } = diagnose(well);
  expect({ problems, warnings }).toEqual({ problems: 0, warnings: 0 });
  expect(new Set(findings.map(({ level }) => level))).toEqual(new Set(['ok']));
  const bridges = diagnose({
    ...well,
    ...withCni({ networks: [bridged] }),
    sysctls: proxied('1', '0'),
  });
  expect(bridges.problems + bridges.warnings).toBe(0);
});

describe('the findings of doctor:', () => {
  test.each(cases)('the check %s reports the expected finding for %j', (name, change, expected) => {
    const found = allChecks[name]?.({ ...well, ...change }) ?? [];
    const said = found.map(({ level, message, todo }) => `${level} ${message} do: ${todo ?? ''}`);
    expect(
      said.find((text) => expected.test(text)),
      said.join('\n'),
    ).toBeDefined();
  });

  test('every check has a test case', () => {
    expect(new Set(cases.map(([name]) => name))).toEqual(new Set(Object.keys(allChecks)));
  });
});

test('doctor prints problems first', () => {
  const text = doctorText(diagnose({ ...well, agent: down, overlaps: [overlap] }), {
    colour: false,
  });
  expect(text).toMatch(
    /^2 problems, 1 warning\n {2}PROBLEM {2}agent .*\n.*PROBLEM {2}port .*\n +do: /,
  );
  expect(text).toMatch(/\n {2}ok +networks {5}\/etc\/cni\/net\.d\/10-pods\.conflist$/);
  expect(doctorText(diagnose(well), { colour: false })).toMatch(/^no problems found\n/);
});

test("in a pod, another network's leftover is a problem, with the advice of the Node's condition", () => {
  const overlaps = [overlap];
  const agent = { ...well.agent, status: { ...status, routes: 'vxlan' as const } };
  const findingOf = (isInPod: boolean) =>
    diagnose({ ...well, agent, overlaps, isInPod }).findings.find(({ check }) => check === 'pools');
  expect(findingOf(false)).toMatchObject({ level: 'warning', todo: 'rm' });
  expect(findingOf(true)).toMatchObject({
    level: 'problem',
    message: expect.stringMatching(/flannel\.1.*Replace flannel or Calico/),
  });
});

test('doctor collapses the warnings that follow from an unreachable host', () => {
  const start = waitingFor('start', 'confirmation', { members: ['cedar'] });
  const facts = { ...well, agent: { status: { ...status, waiting: [start] } } };
  const dialAttempts = [{ name: 'cedar', address: '192.0.2.3:4710', problem: 'no answer' }];
  const text = doctorText(diagnose({ ...facts, dialAttempts }), { colour: false });
  expect(text).toMatch(/^2 warnings\n.*cedar at .*\n.*do: .*\n.*causes 1 more warning,/);
  expect(text).not.toContain('cannot finish starting');
  expect(doctorText(diagnose(facts), { colour: false })).toContain('cannot finish starting');
});

test("doctor's collapsed warnings say how to replace a dead host, unless the recovery steps do", () => {
  const agent = { status: { ...status, state: 'isolated' as const } };
  const dialAttempts = [{ name: 'cedar', address: '192.0.2.3:4710', problem: 'no answer' }];
  const text = doctorText(diagnose({ ...well, agent, dialAttempts }), { colour: false });
  expect(text).toMatch(/causes 1 more warning,.*\n +do: To replace a dead host .*"hedgerow up"/);
  const recovery = [
    { action: 'forget' as const, members: [], summary: '', commands: ['hedgerow forget cedar'] },
  ];
  const planned = { ...diagnose({ ...well, agent, dialAttempts }), recovery };
  expect(doctorText(planned, { colour: false })).not.toContain('To replace');
});

test('doctor names the pool that is short of addresses', () => {
  const short = waitingFor('space', 'full', { pool: 'default', free: 3, isRestricted: false });
  const agent = { status: { ...status, waiting: [short] } };
  expect(JSON.stringify(diagnose({ ...well, agent }))).toContain('"pool default: the pool is full');
});

test('doctor reports a full pool once, with advice to grow it', () => {
  const full = waitingFor('space', 'full', { pool: 'default', free: 0, isRestricted: false });
  const agent = { status: { ...status, waiting: [full] } };
  const text = doctorText(diagnose({ ...well, agent }), { colour: false });
  expect(text).toMatch(
    /^1 problem\n +PROBLEM .* pool default .*\n +do: the pool is full.*pool grow/,
  );
  expect(text).not.toContain('waiting:');
});

test('a node without a quorum that still has addresses is only a warning', () => {
  const low = waitingFor('space', 'no-quorum', { pool: 'default', free: 3 });
  const { status: cutOff } = waiting('quorum');
  const agent = { status: { ...cutOff, hasOpenBlock: true, waiting: [...cutOff.waiting, low] } };
  expect(diagnose({ ...well, agent })).toMatchObject({ problems: 0, warnings: 2 });
});

test('a diagnosis counts the space of dead members, and ends with each command after its risk', () => {
  const context = { nameOf: (member: string) => member, isOperator: false, holdDownMs: 86_400_000 };
  const recovery = [
    recoveryStep({ action: 'forget', members: ['cedar', 'elm'] }, context),
    recoveryStep({ action: 'force-forget', members: ['fir', 'oak'] }, context),
  ];
  const dead = ['cedar', 'elm', 'oak'].map((name) => node(name, 'silent', 0));
  const agent = { status: { ...status, recovery }, nodes: [...nodes, ...dead] };
  const text = doctorText(diagnose({ ...well, agent }), { colour: false });
  expect(text).toMatch(/warning +agent .* 3 unreachable hosts: 192 of pool default\n/);
  expect(
    text
      .split('recovery steps\n')[1]
      ?.split('\n')
      .map((line) => line.trim()),
  ).toEqual([
    `1. ${recovery[0]?.summary}`,
    `Risk: ${recovery[0]?.risk}`,
    'hedgerow forget cedar --authority-key FILE',
    'hedgerow forget elm --authority-key FILE',
    `2. ${recovery[1]?.summary}`,
    `Risk: ${recovery[1]?.risk}`,
    'hedgerow forget fir oak --unsafe --authority-key FILE',
  ]);
});

test('a disabled pool is a warning', () => {
  const free = { committed: 0, reserve: 0 };
  const pools = [{ ...pool, holdings: [], free, disabled: true as const }];
  expect(checkAgent({ ...well, agent: { status: { ...status, pools } } })).toMatchObject([
    { level: 'ok' },
    { level: 'warning', message: expect.stringContaining('pool default is disabled') },
  ]);
});

test('doctor advises offline blocks, unless they are configured or the pool is small', () => {
  const text = (blockLength: number, isPinningUnset: boolean): string => {
    const pools = [{ ...pool, blockLength, holdings: [], free: { committed: 1, reserve: 1 } }];
    const peers = [{ member: 'b', name: 'birch', connected: true, lastHeardMs: 1 }];
    const agent = { ...well.agent, status: { ...status, pools, peers } };
    return doctorText(diagnose({ ...well, agent, isPinningUnset }), { colour: false });
  };
  expect(text(26, true)).toContain('hedgerow up --pin-blocks on');
  expect(text(26, false) + text(32, true)).not.toContain('offline');
});

test('a skipped check says so once, and does not guess why the pools are unknown', () => {
  const facts = { ...well, agent: down, pools: [], ...withCni({ binDirs: [] }) };
  const text = doctorText(diagnose(facts), { colour: false });
  expect(text).toMatch(/skipped +pools/);
  expect(text).not.toMatch(/skipped.*skipped|since boot/);
});

test('neither a full pool nor a member that is off makes up fail', () => {
  const full = waitingFor('space', 'no-quorum', { pool: 'default', free: 0 });
  const facts: Facts = {
    ...well,
    agent: {
      status: { ...status, state: 'isolated', waiting: [full] },
      nodes: [node('birch', 'silent', 0)],
    },
    probes: [],
  };
  expect(diagnose(facts).problems).toBe(1);
  expect(diagnoseSetUp(facts)).toMatchObject({ problems: 0, warnings: 4 });
});

test.each([
  ['-A FORWARD -j DOCKER-USER', 'iptables -D DOCKER-USER -d 10.0.0.0/16 -j DROP'],
  ['', 'iptables -I FORWARD'],
])('doctor blames a firewall rule only if packets reach it: %j', (jump, advice) => {
  const rules = `-P FORWARD DROP\n-N DOCKER-USER\n${jump}\n-A DOCKER-USER -d 10.0.0.0/16 -j DROP`;
  const { findings } = diagnose({ ...well, firewall: [parseIptables('iptables', rules)] });
  expect(findings[0]?.todo).toContain(advice);
});

test.each([
  ['DROP', '-p tcp -m tcp --dport 4710 -j ACCEPT', 'ufw-blocks'],
  ['ACCEPT', '-p udp -m udp --dport 4710 -j DROP', 'ufw-blocks'],
  ['ACCEPT', '-s 192.0.2.9/32 -j DROP', 'no-answer'],
  ['DROP', '-p udp -m multiport --dports 53,4000:5000 -j ACCEPT', 'no-answer'],
  ['DROP', '-s 192.0.2.0/24 -j ACCEPT', 'no-answer'],
])(
  'doctor blames ufw for an unanswered tunnel probe only if it blocks the port: policy %s, rule %s',
  (policy, rule, cause) => {
    const rules = `-P INPUT ${policy}\n-N ufw-user-input\n-A ufw-user-input ${rule}`;
    const findings = allChecks['routes']?.({
      ...well,
      agent: { status: { ...status, routes: 'vxlan', tunnel: { port: 4710 } as TunnelStatus } },
      probes: [{ name: 'birch', mode: 'vxlan', port: 4710, addresses: ['10.0.1.2'], answered: [] }],
      firewall: [parseIptables('iptables', rules)],
    });
    expect(findings).toMatchObject([{ cause }]);
  },
);

test('the diagnosis at the end of up warns of a container runtime that cannot be used', () => {
  const runtime = {
    id: 'containerd',
    name: 'containerd',
    obstacle: 'no plugins',
    hasNetwork: false,
    wasConfigured: false,
  } as const;
  expect(diagnoseSetUp({ ...well, runtimes: [runtime] }).warnings).toBe(1);
});

test('an agent with only durable=only pools needs no forwarding', () => {
  const facts = { ...well, sysctls: { 'net.ipv4.ip_forward': '0' } };
  const sharedNames = { state: 'serving', voters: [], pools: [] } as const;
  expect(diagnose(facts).problems).toBe(1);
  expect(
    diagnose({ ...facts, agent: { status: { ...status, sharedNames }, nodes } }).problems,
  ).toBe(0);
});

test('a name log without a quorum is a problem for doctor but not for up, and adds no warning about isolation', () => {
  const sharedNames = { state: 'no-quorum', voters: [], pools: [] } as const;
  const waiting = [{ code: 'names', cause: 'no-quorum', message: 'no quorum' }] as const;
  const facts: Facts = {
    ...well,
    agent: { status: { ...status, state: 'isolated', sharedNames, waiting }, nodes },
  };
  const { problems, findings } = diagnose(facts);
  expect(diagnoseSetUp(facts).problems).toBe(0);
  expect(problems).toBe(1);
  expect(JSON.stringify(findings)).not.toContain('is isolated');
});

test.each([true, false])(
  'doctor advises up for a stopped Docker only if it was never set up (set up: %s)',
  (wasConfigured) => {
    const docker = { id: 'docker', name: 'Docker', obstacle: 'it is stopped' } as const;
    const runtimes = [{ ...docker, isUnreachable: true, hasNetwork: false, wasConfigured }];
    const found = diagnose({ ...well, runtimes }).findings.find(({ code }) => code === 'runtime');
    expect(found?.message.includes('hedgerow up')).toBe(!wasConfigured);
  },
);

test.each([
  alarm('forgotten', 'forgotten', {}),
  alarm('forgotten', 'force-forgotten', {}),
  alarm('revoked', 'revoked', {}),
])('a removed host has one finding, whatever else fails: $cause', (cause) => {
  const { findings } = diagnose({
    ...well,
    agent: {
      nodes: [node('alder', 'here', 0), node('birch', 'silent', 0)],
      unconfirmed: true,
      status: {
        ...status,
        state: 'quarantined',
        hasOpenBlock: false,
        alarms: [cause, alarm('strays', 'blocks-not-owned', {})],
        waiting: [waitingFor('route', 'prefix', { prefix: '10.0.1.0/24', detail: 'no route' })],
      },
    },
    probes: [{ name: 'birch', mode: 'host-gw', addresses: ['10.0.1.2'], answered: [] }],
    lookup: { failure: 'ENOTFOUND' },
  });
  expect(findings.flatMap(({ code }) => code ?? [])).toEqual([cause.code]);
});

test('a connected host is reported only if it answers neither of two queries', () => {
  const { told: _, ...mute } = node('birch', 'connected', 0);
  const causes = (missing: readonly string[]) => {
    const members = missing.map((name) => ({ member: name, name, reason: 'unreachable' as const }));
    const value = { duplicates: [], compared: 1, missing: members };
    const facts: Facts = {
      ...well,
      agent: { status, nodes: [mute] },
      comparison: { ok: true, value },
    };
    return diagnose(facts).findings.flatMap(({ cause }) => cause ?? []);
  };
  expect(causes(['birch'])).toEqual(['unresponsive']);
  expect(causes([])).toEqual([]);
});

const faultsOf = (change: Partial<Facts>) =>
  diagnose({ ...well, ...change }).findings.filter(({ level }) =>
    ['problem', 'warning'].includes(level),
  );

describe.each([0, 64])('a full network, with %i spare addresses of its pool here,', (reserve) => {
  const full = waitingFor('space', 'full', { pool: 'default', free: 0, isRestricted: true });
  const pools = [{ ...pool, holdings: [], free: { committed: 0, reserve } }];
  const agent = { status: { ...status, pools, waiting: [full] }, nodes };

  test('is one problem, but not for up', () => {
    expect(diagnose({ ...well, agent }).problems).toBe(1);
    expect(diagnoseSetUp({ ...well, agent }).problems).toBe(0);
  });

  test('is no problem of that network once the packet probe gets an address again', () => {
    const packets = [{ label: 'back', repair: '', paths: [], attachedIn: ['default'] }];
    expect(diagnose({ ...well, agent, packets }).problems).toBe(reserve === 0 ? 1 : 0);
  });

  test("has only the packet probe's finding, which names the network", () => {
    const probed = { label: 'back', failure: 'full', repair: 'recreate', paths: [] };
    const packets = [{ ...probed, fullIn: ['default'] }];
    expect(faultsOf({ agent, packets })).toMatchObject([{ level: 'problem', todo: 'recreate' }]);
  });
});

test.each([
  ['10.0.5.2', ['no-driver']],
  ['10.0.6.2', ['no-driver', 'no-claim']],
])('a network without the driver explains only its own held addresses: %s', (address, causes) => {
  const addresses = [{ address, where: 'a container' }];
  const held = waitingFor('held', 'no-claim', { pool: 'default', addresses });
  const found = faultsOf({
    agent: { status: { ...status, waiting: [held] }, nodes },
    driverless: [{ name: 'a', device: 'br-a', pool: 'default', subnet: '10.0.5.0/24', remedy: '' }],
  });
  expect(found.map(({ cause }) => cause)).toEqual(causes);
});

describe("a ufw that closes the agent's TCP port", () => {
  const ufw = (rule: string) => [
    parseIptables(
      'iptables',
      `-P INPUT DROP\n-N ufw-user-input\n-N ufw-user-limit-accept\n-A ufw-user-input ${rule}`,
    ),
  ];
  const onlyUdp = ufw('-p udp -m udp --dport 4710 -j ACCEPT');

  test('is reported on its own host, if there are others', () => {
    expect(faultsOf({ firewall: onlyUdp })).toMatchObject([
      { todo: expect.stringMatching(/: ufw allow 4710\/tcp$/) },
    ]);
    expect(faultsOf({ firewall: ufw('-p tcp -m tcp --dport 4710 -j ACCEPT') })).toEqual([]);
    const limit = '-p tcp --dport 4710 -j ufw-user-limit-accept';
    expect(faultsOf({ firewall: ufw(limit) })).toEqual([]);
    expect(faultsOf({ firewall: ufw('-i wg0 -j ACCEPT') })).toEqual([]);
    expect(faultsOf({ firewall: onlyUdp, agent: { status, nodes: nodes.slice(0, 1) } })).toEqual(
      [],
    );
  });

  test('gets its command from a host that cannot connect', () => {
    const dialAttempts = [{ name: 'birch', address: '192.0.2.2:4799', problem: 'no answer' }];
    expect(faultsOf({ dialAttempts })[0]?.todo).toMatch(/: ufw allow 4799\/tcp$/);
  });
});

test('the advice for a small pool explains itself without the term "pinned"', () => {
  const pools = [
    { ...pool, holdings: [], free: { committed: 0, reserve: 0 }, isTooSmallForOffline: true },
  ] as const;
  const peers = [{ member: 'b', name: 'birch', connected: true, lastHeardMs: 1 }];
  const agent = { status: { ...status, pools, peers, blockedPools: ['default'] } };
  const { findings } = diagnose({ ...well, agent });
  expect(findings.find(({ cause }) => cause === 'small-pool')?.message).toMatch(
    /too small to set addresses aside for each host/,
  );
});

test.each<[string, object, Partial<Facts>, number]>([
  ['a bridge without an MTU', { type: 'bridge' }, {}, 1],
  ['ptp with a larger MTU', { type: 'ptp', mtu: 1451 }, {}, 1],
  ["a bridge with the tunnel's MTU", { type: 'bridge', mtu: 1450 }, {}, 0],
  ['macvlan', { type: 'macvlan' }, {}, 0],
  ['a pool without routes', { type: 'bridge' }, { pools: [{ ...pool, routes: 'none' }] }, 0],
  ['a host without a tunnel', { type: 'bridge' }, { tunnelMtu: undefined }, 0],
])("the warnings of an MTU above the tunnel's, for %s", (_title, plugin, more, count) => {
  const cni = { ...well.cni, networks: [{ ...network, plugin: { type: '', ...plugin } }] };
  const { findings } = diagnose({ ...well, tunnelMtu: 1450, cni, ...more });
  expect(findings.filter(({ cause }) => cause === 'large-mtu')).toHaveLength(count);
});
