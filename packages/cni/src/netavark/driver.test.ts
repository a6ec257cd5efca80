/** What the driver makes of Podman's words, and which plugins it calls with them. */
import { describe, expect, it } from 'vitest';
import { drive } from './driver.ts';
import type { DriverPort } from './port.ts';

interface Called {
  readonly plugin: string;
  readonly verb: string;
  readonly config: Readonly<Record<string, unknown>>;
}

const given = {
  interfaces: [
    { name: 'veth1', mac: '02:00:00:00:00:02' },
    { name: 'eth1', mac: '02:00:00:00:00:01', sandbox: '/n' },
  ],
  ips: [{ address: '10.244.0.2/16' }],
};

/** As `nft -j` lists it. */
const masked = {
  name: 'masked4',
  elem: [
    { elem: { val: '10.244.0.2', comment: 'c1:eth1' } },
    { elem: { val: '10.244.0.3', comment: 'c2:eth1' } },
  ],
};

/** One call. `refuse`: this plugin refuses its ADD and its STATUS, with this code. `has`: an interface of the container. */
function call(
  words: readonly string[],
  said: unknown,
  {
    refuse = '',
    code = 7,
    uid = 0,
    lacks = '',
    has = 'lo',
    hasDns = false,
    hasOwnNetwork = false,
  } = {},
) {
  const called: Called[] = [];
  const answers: string[] = [];
  const rules: string[] = [];
  const scripts: string[] = [];
  const port: DriverPort = {
    env: () => undefined,
    readInput: () => (typeof said === 'string' ? said : JSON.stringify(said)),
    answer: (text) => answers.push(text) > 0,
    log: () => undefined,
    uid: () => uid,
    words: () => words,
    exists: () => hasDns,
    readText: () => 'search old.test\nsearch a.test . b.test # note\nnameserver 192.0.2.1\n',
    isProgram: (path) =>
      /^\/usr\/(lib\/cni\/|sbin\/nft|bin\/nsenter)/.test(path) &&
      !path.endsWith(`/${lacks || '?'}`),
    run([path = '', ...words], { CNI_COMMAND: verb = '' }, input) {
      if (path === '/usr/sbin/nft') {
        rules.push([...words, input].join(' '));
        return { status: 0, output: JSON.stringify({ nftables: [{ set: masked }] }) };
      }
      if (path === '/bin/sh') {
        scripts.push(words.join(' '));
        return { status: hasOwnNetwork ? 0 : 1, output: '' };
      }
      if (path === '/usr/bin/nsenter')
        return { status: 0, output: `Inter-| Receive\n ${has}: 0 0` };
      const plugin = path.replace('/usr/lib/cni/', '');
      called.push({ plugin, verb, config: JSON.parse(input) });
      const error = JSON.stringify({ code, msg: 'no', details: 'never' });
      if (plugin === refuse && verb !== 'DEL') return { status: 1, output: error };
      return { status: 0, output: verb === 'ADD' ? JSON.stringify(given) : '' };
    },
  };
  const status = drive(port);
  const steps = called.map(({ plugin, verb }) => `${verb} ${plugin}`);
  return {
    status,
    answer: answers.length === 0 ? undefined : JSON.parse(answers[0] ?? ''),
    called,
    steps,
    rules,
    scripts,
  };
}

const network = { name: 'pods', driver: 'hedgerow', internal: false };
function connection(more: object = {}, wish: object = {}, ports: readonly object[] = []) {
  return {
    ...{ container_id: 'c1', container_name: 'web', port_mappings: ports },
    network: { ...network, ...more },
    network_options: { interface_name: 'eth1', ...wish },
  };
}

describe('create', () => {
  it.each([
    [{ subnets: [{ subnet: '10.0.0.0/8' }] }, 'omit --subnet'],
    [{ ipam_options: { driver: 'host-local' } }, 'omit --ipam-driver host-local'],
    [{ options: { type: 'ipvlan' } }, 'ptp, bridge or macvlan'],
    [{ options: { pool: 'default' } }, 'does not support -o pool. It supports type, pools'],
    [{ options: { type: 'macvlan', masquerade: 'true' } }, 'does not support -o masquerade'],
    [{ options: { masquerade: 'yes' } }, 'true or false'],
    [{ options: { mtu: 'big' } }, 'must be a number'],
    [{ options: { type: 'bridge' } }, '--interface-name pods0'],
    [{ options: { type: 'macvlan' } }, '--interface-name eth0'],
    [
      { routes: [{ destination: '10.9.0.0/16', gateway: '10.244.0.1', metric: 5 }] },
      'route metrics',
    ],
    [{ name: '' }, 'a network with a name'],
  ])('refuses %j', (more, text) => {
    const { status, answer, called } = call(['create'], { ...network, ...more });
    expect({ status, answer }).toEqual({
      status: 1,
      answer: { error: expect.stringContaining(text) },
    });
    expect(called).toEqual([]);
  });

  it('asks whether the pools are there, and says what to install', () => {
    const options = { refuse: 'hedgerow-ipam' };
    expect(call(['create'], network, options).answer).toEqual({
      error: 'hedgerow-ipam: no: never',
    });
    const { answer } = call(['create'], network, { lacks: 'hedgerow-ipam' });
    expect(answer.error).toContain('hedgerow install --bin-dir');
  });
});

describe('setup', () => {
  it('passes exclusions and fallback pools to the IPAM plugin', () => {
    const options = { pools: 'a+six', fallback: 'b+c', exclude: '10.0.0.5-10.0.0.9+10.0.1.0/24' };
    expect(call(['setup', '/n'], connection({ options })).called[0]?.config['ipam']).toMatchObject({
      pools: ['a', 'six'],
      fallbackPools: { a: ['b', 'c'] },
      exclude: ['10.0.0.5-10.0.0.9', '10.0.1.0/24'],
    });
  });

  it('has routes, pools and masquerading as the network says', () => {
    const routes = [{ destination: '10.9.0.0/16', gateway: '10.244.0.1' }];
    const { called } = call(['setup', '/n'], connection({ routes, options: { pools: 'a,b' } }));
    expect(called[0]?.config).toMatchObject({
      ...{ name: 'pods', type: 'ptp' },
      ipam: { pools: ['a', 'b'], routes: [{}, {}, { dst: '10.9.0.0/16', gw: '10.244.0.1' }] },
    });
    const inside = call(['setup', '/n'], connection({ internal: true }));
    expect(inside.called[0]?.config).toMatchObject({ ipam: { routes: [] } });
    expect(inside.rules).toEqual([]);
  });

  it('chains what the main plugin cannot do, and has an entry for each port and protocol', () => {
    const ports = [
      { container_port: 80, host_ip: '', host_port: 8080, protocol: 'tcp,udp', range: 2 },
    ];
    const said = connection({}, { static_mac: '02:00:00:00:00:01' }, ports);
    const { steps, called, answer } = call(['setup', '/n'], said);
    expect(steps).toEqual(['ADD ptp', 'ADD tuning', 'ADD portmap']);
    const { portMappings } = (called[2]?.config['runtimeConfig'] ?? {}) as {
      portMappings: object[];
    };
    expect(portMappings).toHaveLength(4);
    expect(portMappings[3]).toEqual({
      hostPort: 8081,
      containerPort: 81,
      protocol: 'udp',
      hostIP: '',
    });
    const subnets = [{ ipnet: '10.244.0.2/16', gateway: null }];
    expect(answer.interfaces).toEqual({ eth1: { mac_address: '02:00:00:00:00:01', subnets } });
    const onLan = { options: { type: 'macvlan' }, network_interface: 'eth0' };
    expect(call(['setup', '/n'], connection(onLan, {}, ports)).steps).toEqual(['ADD macvlan']);
  });

  it('takes back what was done where a later plugin fails, and leaves the rest to the main plugin', () => {
    const said = connection({}, {}, [{ container_port: 80, host_port: 8080, protocol: 'tcp' }]);
    const late = call(['setup', '/n'], said, { refuse: 'portmap' });
    expect(late.steps).toEqual(['ADD ptp', 'ADD portmap', 'DEL portmap', 'DEL ptp']);
    const early = call(['setup', '/n'], said, { refuse: 'ptp' });
    expect(early).toMatchObject({
      status: 1,
      answer: { error: 'ptp: no: never' },
      steps: ['ADD ptp', 'DEL ptp'],
    });
    // It runs, and must go on.
    const running = [{ has: 'eth1' }, { code: 105 }, { lacks: 'nsenter' }];
    for (const as of running)
      expect(call(['setup', '/n'], said, { refuse: 'ptp', ...as }).steps).toEqual(['ADD ptp']);
  });
});

it('hides addresses from the world, and takes back only what is of this container', () => {
  const set = call(['setup', '/n'], connection());
  expect(set.rules).toEqual([expect.stringContaining('{ 10.244.0.2 comment "c1:eth1" }')]);
  expect(set.rules[0]).toContain('inside4 { 10.244.0.0/16 }');
  const [, deleted] = call(['teardown', '/n'], connection()).rules;
  expect(deleted).toBe('-f - delete element inet hedgerow masked4 { 10.244.0.2 }\n');
  for (const options of [{ masquerade: 'false' }, { type: 'macvlan' }]) {
    const more = { options, network_interface: 'eth0' };
    expect(call(['setup', '/n'], connection(more)).rules).toEqual([]);
  }
  const without = call(['setup', '/n'], connection(), { lacks: 'nft' });
  expect(without.answer.error).toContain('install nftables');
  expect(without.steps).toEqual(['ADD ptp', 'DEL ptp']);
});

it('tears down in the other order, and says nothing', () => {
  const said = connection({}, {}, [{ container_port: 80, host_port: 8080, protocol: 'tcp' }]);
  const { status, answer, steps } = call(['teardown', '/n'], said);
  expect({ status, answer, steps }).toEqual({
    status: 0,
    answer: undefined,
    steps: ['DEL portmap', 'DEL ptp'],
  });
});

it('refuses what is not for it, in words', () => {
  expect(call([], '').answer).toMatchObject({ api_version: '1.0.0' });
  for (const [words, said, options, text] of [
    [['run'], {}, {}, 'Unknown command "run"'],
    [['setup', '/n'], 'nonsense', {}, 'a network with a name'],
    [['setup', '/n'], { network }, {}, 'a container'],
    [['setup'], connection(), {}, 'path of a network namespace'],
    [['create'], network, { uid: 1000 }, 'Run podman as root'],
  ] as const)
    expect(call(words, said, options)).toMatchObject({
      status: 1,
      answer: { error: expect.stringContaining(text) },
    });
});

it('passes aliases on, and searches the domains of the host first while names are on', () => {
  const { answer, called } = call(['setup', '/n'], connection({}, { aliases: ['db'] }), {
    hasDns: true,
  });
  expect(answer).toMatchObject({
    dns_search_domains: ['a.test', 'b.test', 'hedgerow.internal'],
    dns_server_ips: [],
  });
  expect(called[0]?.config).toMatchObject({ runtimeConfig: { aliases: { pods: ['db'] } } });
});

it("searches Podman's domain first if the container has a network of Podman's too", () => {
  const { answer } = call(['setup', '/n'], connection(), { hasDns: true, hasOwnNetwork: true });
  expect(answer.dns_search_domains).toEqual([
    'dns.podman',
    'a.test',
    'b.test',
    'hedgerow.internal',
  ]);
});

it.each([
  [['db', 'c1'], true, true],
  [['c1'], true, false],
  [['db'], false, false],
])('with the aliases %j and names on: %s, fetches the labels: %s', (aliases, hasDns, isFetched) => {
  const { scripts } = call(['setup', '/n'], connection({}, { aliases }), { hasDns });
  expect(scripts.some((script) => /inspect.*dns\/podman-c1$/s.test(script))).toBe(isFetched);
});
