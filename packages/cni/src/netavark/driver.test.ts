/** How the driver interprets Podman's requests, and which plugins it calls. */
import { describe, expect, it } from 'vitest';
import { runDriver } from './driver.ts';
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
    args: () => words,
    exists: () => hasDns,
    readText: () => 'search old.test\nsearch a.test . b.test # note\nnameserver 192.0.2.1\n',
    isExecutable: (path) =>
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
  const status = runDriver(port);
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
function connection(more: object = {}, request: object = {}, ports: readonly object[] = []) {
  return {
    ...{ container_id: 'c1', container_name: 'web', port_mappings: ports },
    network: { ...network, ...more },
    network_options: { interface_name: 'eth1', ...request },
  };
}

describe("the Podman driver's create", () => {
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

  it('checks the pools with the IPAM plugin, and says how to install that plugin if it is missing', () => {
    const options = { refuse: 'hedgerow-ipam' };
    expect(call(['create'], network, options).answer).toEqual({
      error: 'hedgerow-ipam: no: never',
    });
    const { answer } = call(['create'], network, { lacks: 'hedgerow-ipam' });
    expect(answer.error).toContain('hedgerow install --bin-dir');
  });
});

describe("the Podman driver's setup", () => {
  it('passes exclusions and fallback pools to the IPAM plugin', () => {
    const options = { pools: 'a+six', fallback: 'b+c', exclude: '10.0.0.5-10.0.0.9+10.0.1.0/24' };
    expect(call(['setup', '/n'], connection({ options })).called[0]?.config['ipam']).toMatchObject({
      pools: ['a', 'six'],
      fallbackPools: { a: ['b', 'c'] },
      exclude: ['10.0.0.5-10.0.0.9', '10.0.1.0/24'],
    });
  });

  it("passes on the network's routes and pools, and neither routes nor masquerades an internal network", () => {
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

  it('chains the tuning and portmap plugins, with one mapping for each port and protocol', () => {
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

  it('rolls back with DEL when a plugin fails, unless the container may already be connected', () => {
    const said = connection({}, {}, [{ container_port: 80, host_port: 8080, protocol: 'tcp' }]);
    const late = call(['setup', '/n'], said, { refuse: 'portmap' });
    expect(late.steps).toEqual(['ADD ptp', 'ADD portmap', 'DEL portmap', 'DEL ptp']);
    const early = call(['setup', '/n'], said, { refuse: 'ptp' });
    expect(early).toMatchObject({
      status: 1,
      answer: { error: 'ptp: no: never' },
      steps: ['ADD ptp', 'DEL ptp'],
    });
    // The container may be running, and must stay connected.
    const running = [{ has: 'eth1' }, { code: 105 }, { lacks: 'nsenter' }];
    for (const as of running)
      expect(call(['setup', '/n'], said, { refuse: 'ptp', ...as }).steps).toEqual(['ADD ptp']);
  });
});

it("the Podman driver masquerades a container's address, and its teardown removes only that entry", () => {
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

it("the Podman driver's teardown calls the plugins in reverse order, and prints nothing", () => {
  const said = connection({}, {}, [{ container_port: 80, host_port: 8080, protocol: 'tcp' }]);
  const { status, answer, steps } = call(['teardown', '/n'], said);
  expect({ status, answer, steps }).toEqual({
    status: 0,
    answer: undefined,
    steps: ['DEL portmap', 'DEL ptp'],
  });
});

it('the Podman driver refuses unknown commands, invalid input and rootless use with a message', () => {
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

it("the Podman driver passes on aliases, and lists the host's search domains first when DNS is on", () => {
  const { answer, called } = call(['setup', '/n'], connection({}, { aliases: ['db'] }), {
    hasDns: true,
  });
  expect(answer).toMatchObject({
    dns_search_domains: ['a.test', 'b.test', 'hedgerow.internal'],
    dns_server_ips: [],
  });
  expect(called[0]?.config).toMatchObject({ runtimeConfig: { aliases: { pods: ['db'] } } });
});

it("the Podman driver lists dns.podman first if the container is also on a network of Podman's own", () => {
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
])(
  'the Podman driver inspects a container only if it has aliases and DNS is on: aliases %j, DNS %s, inspects %s',
  (aliases, hasDns, isFetched) => {
    const { scripts } = call(['setup', '/n'], connection({}, { aliases }), { hasDns });
    expect(scripts.some((script) => /inspect.*dns\/podman-c1$/s.test(script))).toBe(isFetched);
  },
);
