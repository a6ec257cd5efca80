import { describe, expect, test } from 'vitest';
import { addressesText, addressText } from '../../containers/commands/addresses.ts';
import type { NodeReport, Status } from '../../contract/status.ts';
import { statusText } from './statusText.ts';

const plain = { colour: false };

const status: Status = {
  member: '12D3KooWalderalderalder',
  name: 'alder',
  cluster: 'hedge',
  network: 'sha256:0011223344556677889900',
  zone: 'rack-1',
  version: '0.1.0',
  upMs: 7_200_000,
  listen: ['/ip4/0.0.0.0/tcp/4710'],
  routes: 'none',
  state: 'ready',
  pools: [
    {
      name: 'default',
      prefix: '10.0.0.0/24',
      blockLength: 28,
      holdings: [
        { prefix: '10.0.0.0/28', version: 1, use: 'committed', used: 13, size: 16, usable: 13 },
        { prefix: '10.0.0.128/25', version: 1, use: 'reserve', used: 0, size: 128 },
      ],
      free: { committed: 0, reserve: 128 },
    },
  ],
  guardians: { epoch: 1, members: [], quorum: 1, reachable: 1, connections: [] },
  peers: [
    { member: '12D3b', name: 'birch', connected: true, lastHeardMs: 310 },
    { member: '12D3c', name: '', connected: false, lastHeardMs: null },
    { member: '12D3d', name: 'dogwood', connected: true, lastHeardMs: 50, gone: true },
  ],
  waiting: [{ code: 'space', pool: 'default', message: 'no member has a free block' }],
  alarms: [{ code: 'wiped', message: 'block 10.0.0.0/28 vanished' }],
};

test('status says that this node drains, and what each drained host still has', () => {
  const host = { isConnected: true, guards: 0, owned: 0 };
  const drains = {
    draining: [
      { ...host, member: '12D3b', name: 'birch' },
      { ...host, member: status.member, name: 'alder', isCordoned: true, guards: 3, owned: 144 },
    ],
    deleted: [{ ...host, member: '12D3e', name: 'elm', owned: 16 }],
  } as const;
  const text = statusText({ ...status, drains }, plain);
  expect(text).toMatch(/^alder {2}ready, draining\n/);
  expect(text).toContain(
    [
      'drains',
      '  alder  cordoned  still owns 144 addresses and guards 3 hosts',
      '  birch  draining  has handed over everything',
      '  elm    deleted   still owns 16 addresses',
    ].join('\n'),
  );
});

test('status prints problems first, then the node and its pools, and then the hosts', () => {
  expect(statusText(status, plain)).toBe(
    [
      'alder  ready',
      '',
      'ALARMS',
      '  ! wiped: block 10.0.0.0/28 vanished',
      '    Risk: If a container still runs after `run-dir accept-loss`, its address is allocated again.',
      '',
      'cause',
      '  - default: no member has a free block',
      '',
      '  cluster  hedge  sha256:0011223344556677',
      '  host     12D3KooWalderald',
      '  zone     rack-1',
      '  listens  /ip4/0.0.0.0/tcp/4710',
      '  agent    version 0.1.0, up 2 h',
      '',
      'pool default  10.0.0.0/24  on this host: 13 in use, 0 free, 128 spare',
      '  10.0.0.0/28  13 of 13 in use',
      '',
      '4 hosts',
      '           STATE                         ID',
      '  dogwood  forgotten, but still running  12D3d',
      '  ?        unreachable, no contact yet   12D3c',
      '  alder    this host                     12D3KooWalderald',
      '  birch    connected                     12D3b',
    ].join('\n'),
  );
});

test('status colours alarms if colours are on, and has the same text without them', () => {
  const coloured = statusText(status, { colour: true });
  expect(coloured).toContain('\u001b[31mALARMS\u001b[39m');
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with an escape character
  expect(coloured.replaceAll(/\u001b\[[\d;]*m/g, '')).toBe(statusText(status, plain));
});

describe('the hosts in the status', () => {
  const told = (used: number, free: number) => ({
    version: '0.1.0',
    upMs: 90_000,
    clockAheadMs: 0,
    pools: [{ pool: 'default', used, free, blocks: [] }],
  });
  const known = { name: 'x', zone: '', dial: [], nodeAddresses: [], owned: [] };
  const here: NodeReport = { ...known, member: '12D3a', state: 'here', told: told(3, 10) };

  test('are shown with their address usage, if they report it', () => {
    const silent: NodeReport = { ...known, member: '12D3b', name: 'birch', state: 'silent' };
    const text = statusText({ ...status, nodes: [here, silent] }, plain);
    expect(text).toContain('2 hosts, 3 addresses in use on the 1 that reported\n');
    expect(text).toMatch(/^ +STATE +IN USE +VERSION +UP +ID$/m);
    expect(text).toMatch(
      /birch +unreachable, last contact 0 s ago .*\n +x +this host +3 of 13 +0\.1\.0 +90 s/,
    );
  });

  test.each([
    [['/ip6/fd00::2/tcp/4710', '/ip4/192.0.2.2/tcp/4710', '/ip4/10.0.0.2/tcp/4710'], '192.0.2.2'],
    [['/ip6/fd00::2/tcp/4710'], 'fd00::2'],
    [['/dns/birch.example/tcp/4710'], 'birch.example'],
  ])('that advertise %j are shown at %s, even while unreachable', (dial, address) => {
    const silent: NodeReport = { ...known, member: '12D3b', state: 'silent', dial };
    const text = statusText({ ...status, nodes: [silent] }, plain);
    expect(text).toMatch(/^ +STATE +ADDRESS +ID$/m);
    expect(text).toContain(`ago  ${address}  12D3b`);
  });

  test('are limited to 20 rows, with unreachable ones first', () => {
    const many = Array.from({ length: 30 }, (_, at): NodeReport => {
      return { ...known, member: `12D3${at}`, state: at === 29 ? 'silent' : 'connected' };
    });
    const text = statusText({ ...status, nodes: many }, plain);
    expect(text).toMatch(/12D329\n(.*\n){19} {2}and 10 more: hedgerow member ls$/);
  });
});

test('verbose status names the guardians, and says if too few are reachable', () => {
  const connections = [
    { member: '12D3a', name: 'alder', connected: true },
    { member: '12D3c', name: '', connected: false },
    { member: '12D3d', name: 'dogwood', connected: false },
  ];
  const members = connections.map(({ member }) => member);
  const guardians = { epoch: 4, members, quorum: 2, reachable: 2, connections };
  expect(statusText({ ...status, guardians }, plain)).not.toContain('guardians');
  expect(statusText({ ...status, guardians }, plain, true)).toContain(
    'guardians  2 of 3 reachable, 2 needed (epoch 4)\n  alder, 12D3c (unreachable), dogwood (unreachable)\n',
  );
  expect(
    statusText({ ...status, guardians: { ...guardians, reachable: 1 } }, plain, true),
  ).toContain('guardians  1 of 3 reachable, TOO FEW: 2 needed (epoch 4)');
});

test('status shows the many prefixes of a large reserve in one row', () => {
  const committed = { prefix: 'fd00::/122', version: 1, use: 'committed', used: 3 } as const;
  const reserve = Array.from({ length: 74 }, (_, index) => ({
    prefix: `fd00::/${122 - index}`,
    version: 1,
    use: 'reserve' as const,
    used: 0,
    size: Math.min(2 ** (6 + index), Number.MAX_SAFE_INTEGER),
  }));
  const six = {
    name: 'six',
    prefix: 'fd00::/48',
    blockLength: 122,
    holdings: [{ ...committed, size: 64 }, ...reserve],
    free: { committed: 61, reserve: Number.MAX_SAFE_INTEGER },
  };
  expect(statusText({ ...status, pools: [six] }, plain, true)).toContain(
    [
      'pool six  fd00::/48  1 block of /122: 3 in use, 61 free, 2^53 or more in reserve',
      '  fd00::/122   committed  3 of 64 in use',
      '  74 prefixes  reserve    /49 to /122',
      '',
    ].join('\n'),
  );
});

test('the address list shows each container, with its name if that is known', () => {
  expect(addressesText([])).toMatch(/^no addresses/);
  const row = {
    address: '10.0.0.3',
    pool: 'default',
    block: '10.0.0.0/28',
    network: 'pods',
    container: '0123456789abcdef',
    interface: 'eth0',
  };
  expect(addressesText([row]).split('\n')[1]).toBe(
    '  10.0.0.3  0123456789abcdef  eth0       pods     default  10.0.0.0/28',
  );
  expect(addressesText([{ ...row, pod: 'default/web-1' }]).split('\n')[1]).toBe(
    '  10.0.0.3  default/web-1  0123456789ab  eth0       pods     default  10.0.0.0/28',
  );
});

test('status shows three of a thousand disputes, and counts the others', () => {
  const disputes = Array.from({ length: 1_000 }, (_, at) => ({
    code: 'dispute' as const,
    message: `dispute ${at}`,
  }));
  const text = statusText({ ...status, alarms: [...disputes, ...status.alarms] }, plain);
  expect(text.match(/dispute \d+/g)).toEqual(['dispute 0', 'dispute 1', 'dispute 2']);
  expect(text).toMatch(
    /\n {4}997 more dispute alarms: hedgerow status --json lists all\n.*\n {2}! wiped:/,
  );
});

test('status prints the steps once after all alarms of one code, and names each runbook once', () => {
  const advice = { steps: ['Stop it.', 'Start it.'], risk: 'Loss.', runbook: 'clone.md' };
  const alarms = ['one', 'two'].map((message) => ({ code: 'clone' as const, message, ...advice }));
  const waiting = [
    { code: 'route', message: 'a', severity: 'warning', runbook: 'routes.md' },
    { code: 'route', message: 'b', severity: 'warning', runbook: 'routes.md' },
    { code: 'leaving', message: 'c', severity: 'info', runbook: 'leave.md' },
  ] as const;
  const paragraphs = statusText({ ...status, alarms, waiting }, plain).split('\n\n');
  expect(paragraphs.slice(1, 3)).toEqual([
    'ALARMS\n  ! clone: one\n  ! clone: two\n    1. Stop it.\n    2. Start it.\n    Risk: Loss.\n    Runbook: clone.md',
    'cause\n  - a\n  - b\n  - c\n    Runbook: routes.md',
  ]);
});

test('a pool says that it is disabled, or when its hold-down ends', () => {
  const textOf = (more: Partial<Status['pools'][number]>): string =>
    statusText({ ...status, pools: status.pools.map((pool) => ({ ...pool, ...more })) }, plain);
  expect(textOf({ disabled: true })).toMatch(/disabled: .* hedgerow pool enable default/);
  const holdings = [
    { prefix: '10.0.0.9/32', version: 1, use: 'resting', used: 0, size: 1 } as const,
  ];
  expect(textOf({ holdings, holdDownLeftMs: 82_800_000 })).toMatch(
    /32 +1 address of a forgotten host\n.* usable in 23 h/,
  );
  expect(textOf({ holdings, holdDownLeftMs: 1000 })).not.toContain('--now');
  const holdDownCommands = ['hedgerow forget 12D3old --now'];
  expect(textOf({ holdings, holdDownLeftMs: 1000, holdDownCommands })).toMatch(
    /reuse them now with: hedgerow forget 12D3old --now\n +Risk: /,
  );
  expect(textOf({ holdings, holdDownLeftMs: 0 })).toContain('usable once this host has probed');
});

test('an address in hold-down says so, and for how long', () => {
  const block = '10.0.0.9/32';
  const owner = { member: 'a', name: '', prefix: block, version: 1, disputed: false, isSelf: true };
  const detail = { address: '10.0.0.9', pool: 'default', block, owner, holdDownLeftMs: 600_000 };
  expect(addressText({ ...detail, blockState: 'absent' })).toMatch(
    /not open\n.*this host.*\n.*no container.*\n.*in hold-down for another 10 min/,
  );
  expect(addressText({ ...detail, blockState: 'absent', holdDownLeftMs: 0 })).toContain(
    'in hold-down until its owner has probed it',
  );
});

describe('a pool in the status', () => {
  const textOf = (changed: Partial<Status['pools'][number]>): string =>
    statusText({ ...status, pools: status.pools.map((pool) => ({ ...pool, ...changed })) }, plain);
  const block = { prefix: '10.0.0.0/28', version: 1, use: 'committed', used: 1, size: 16 } as const;

  test('takes as few lines for 3,000 prefixes as for 30', () => {
    const uses = ['committed', 'resting', 'reserve'] as const;
    const lines = (count: number): readonly string[] => {
      const holdings = uses.flatMap((use) =>
        Array.from({ length: count }, () => ({ ...block, use })),
      );
      return textOf({ holdings }).split('\n');
    };
    expect(lines(1000)).toHaveLength(lines(10).length);
    expect(lines(1000).join('\n')).toMatch(/1000 prefixes +1000 of them in use/);
  });

  test('does not look full when it is disabled', () => {
    const text = textOf({ disabled: true, holdings: [{ ...block, usable: 0 }] });
    expect(text).toMatch(/host: 1 in use\n.*1 in use; no automatic allocation\n/);
  });
});

test('status lists only the first eight waiting entries of one cause', () => {
  const waiting = Array.from({ length: 100 }, () => status.waiting).flat();
  const text = statusText({ ...status, waiting }, plain, true);
  expect(text.match(/no member has a free block/g)).toHaveLength(8);
  expect(text).toContain('92 more like these');
});

test.each<[Partial<Status>, string]>([
  [{ state: 'isolated' }, 'Containers can start'],
  [{ state: 'joining' }, 'Containers can start'],
  [{ state: 'joining', hasOpenBlock: false }, 'Containers cannot start:'],
  [{ state: 'joining', areBlocksExpired: true }, 'Containers cannot start:'],
  [
    {
      state: 'isolated',
      waiting: [{ code: 'space', pool: 'six', args: { free: 0 }, message: '' }],
    },
    'Containers cannot start in pool six',
  ],
  [
    {
      state: 'ready',
      waiting: [{ code: 'space', cause: 'full', pool: 'six', args: { free: 0 }, message: '' }],
    },
    'Containers cannot start in pool six',
  ],
])('a status with %j says whether containers can start', (change, text) => {
  expect(statusText({ ...status, hasOpenBlock: true, ...change }, plain)).toContain(text);
});

test.each([
  ['does not call a pool full', 8, false],
  ['calls a pool full', 0, true],
])("status %s if one network's range is full and %i blocks are spare", (_, reserve, isFull) => {
  const args = { free: 0, isRestricted: true };
  const waiting = [{ code: 'space', cause: 'full', pool: 'default', args, message: '' }] as const;
  const pools = status.pools.map((pool) => ({ ...pool, free: { committed: 0, reserve } }));
  const text = statusText({ ...status, waiting, pools }, plain);
  expect(text.includes('Containers cannot start in pool default')).toBe(isFull);
});

test('the status of a forgotten host does not count the addresses that are in use', () => {
  const alarms = [{ code: 'forgotten', message: 'this host was forgotten' }] as const;
  const pools = status.pools.map((pool) => ({ ...pool, holdings: [] }));
  expect(statusText({ ...status, pools }, plain)).toContain('0 in use');
  expect(statusText({ ...status, pools, alarms }, plain)).not.toContain('0 in use');
});

test('status counts durable addresses in ordinary and durable=only pools', () => {
  const pools = status.pools.map((pool) => ({ ...pool, durableAddresses: 2 }));
  const sharedNames = {
    state: 'serving',
    leader: '12D3b',
    voters: [status.member, '12D3b'],
    pools: [{ name: 'vpn', prefix: '10.8.0.0/20', names: 3 }],
  } as const;
  const text = statusText({ ...status, pools, sharedNames }, plain);
  expect(text).toContain('13 in use (2 durable)');
  expect(text).toContain('3 durable addresses in the cluster\n  voters: alder, birch (leader)');
  expect(
    statusText({ ...status, sharedNames: { ...sharedNames, state: 'no-quorum' } }, plain),
  ).toContain('(may be stale)');
});

test('a node that allocates from offline blocks is not called "not ready"', () => {
  const waiting: Status['waiting'] = [
    { code: 'connection', message: 'no connection to birch' },
    { code: 'start', cause: 'offline', title: 'The node is not ready', message: '' },
  ];
  const text = statusText({ ...status, state: 'isolated', hasOpenBlock: true, waiting }, plain);
  expect(text).toMatch(/Containers can start.*fixed addresses may have to wait/s);
  expect(text).not.toContain('not ready');
});

test("status calls a forgotten member with this host's name an earlier host", () => {
  const blocks = [{ pool: 'default', prefix: '10.0.0.16/28' }];
  const pins = [{ member: '12D3old', name: status.name, blocks, command: '' }];
  expect(statusText({ ...status, pins }, plain)).toContain(
    'An earlier host named alder (12D3old) was forgotten',
  );
});

test.each([
  ['oak', ['forget oak --now', 'Risk']],
  ['elm', ['forget elm --now', 'Risk', 'forget oak --now', 'Risk']],
])(
  'with pinned blocks of oak and a hold-down for %s, status prints each forget command once',
  (name, expected) => {
    const pins = [
      { member: '12D3old', name: 'oak', blocks: [], command: 'hedgerow forget oak --now' },
    ];
    const holdDown = { holdDownLeftMs: 1000, holdDownCommands: [`hedgerow forget ${name} --now`] };
    const pools = status.pools.slice(0, 1).map((pool) => ({ ...pool, ...holdDown }));
    const text = statusText({ ...status, alarms: [], waiting: [], pools, pins }, plain);
    expect(text.match(/forget \w+ --now|Risk/g)).toEqual(expected);
  },
);

describe('offline blocks in the status', () => {
  const offline = { wanted: 1, blocks: [], state: 'unconfirmed', pinAwaits: ['birch'] } as const;

  test('are shown as waiting for the operator after a machine id change', () => {
    const recovery = [{ action: 'adopt', members: [], summary: '', commands: [] }] as const;
    const text = statusText({ ...status, offline, recovery }, plain);
    expect(text).toContain('not usable until you confirm this disk');
    expect(text).not.toContain('confirmation from');
  });

  test.each([
    [true, ''],
    [false, ': start Hedgerow on birch'],
  ])(
    'that await a host\'s confirmation (connected: %s) come with the advice "%s"',
    (connected, advice) => {
      const birch = { member: '12D3b', name: 'birch' };
      const peers = [{ ...birch, connected, lastHeardMs: 0 }];
      const text = statusText({ ...status, offline, peers }, plain);
      expect(text).toContain(`confirmation from birch${advice}\n`);
    },
  );
});

describe('a host with a range and a tunnel', () => {
  const open = { prefix: '10.22.0.0/24', use: 'committed', used: 2, usable: 253 } as const;
  const pool = {
    name: 'default',
    prefix: '10.22.0.0/16',
    blockLength: 24,
    ranges: [open.prefix],
    holdings: [{ ...open, version: 1, size: 256 }],
    free: { committed: 251, reserve: 32_512 },
  };
  const tunnel = { device: 'hedgerow0', port: 4710, addresses: ['10.22.0.2'] };

  test('names the range, and counts neither the tunnel as a container nor spare space', () => {
    const pools = [{ pool: 'default', used: 2, free: 251, blocks: [open] }];
    const here: NodeReport = {
      ...{ member: status.member, name: 'alder', zone: '', dial: [], nodeAddresses: [], owned: [] },
      state: 'here',
      told: { version: '1', upMs: 1, clockAheadMs: 0, pools },
      tunnelAddresses: tunnel.addresses,
    };
    const text = statusText({ ...status, pools: [pool], tunnel, nodes: [here] }, plain);
    expect(text).toContain(
      'on this host: 1 in use, 1 for the tunnel, 251 free\n  range 10.22.0.0/24  1 of 252 in use\n',
    );
    expect(text).toContain('1 host, 1 address in use, and 1 for the tunnel\n');
    expect(text).toMatch(/this host +1 of 252 /);
  });

  test('says so while it has no range', () => {
    const pools = [{ ...pool, ranges: [], holdings: [] }];
    expect(statusText({ ...status, pools }, plain)).toMatch(/on this host: .*\n {2}no range\n/);
  });
});
