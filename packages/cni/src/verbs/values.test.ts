// Values as templates write them, and where a wrong one comes from.
import { expect, test } from 'vitest';
import { createTestNode, envOf } from '../testPort.ts';
import { add, config, ipv4Block } from './testVerbs.ts';

test('ADD accepts waitMs as a numeric string, and waits that long', () => {
  const node = createTestNode();
  const beforeMs = node.clock.passedMs;
  expect(add(node, 'c', { waitMs: '2000' }).answer?.code).toBe(11);
  expect(node.clock.passedMs - beforeMs).toBe(2000);
});

test('quoted numbers of a route reach the main plugin as numbers', () => {
  const routes = [{ dst: '0.0.0.0/0', mtu: '1400', table: '7', metric: '5' }];
  const { answer } = add(createTestNode(ipv4Block), 'c', { routes }, { cniVersion: '1.1.0' });
  expect(answer?.routes).toEqual([{ dst: '0.0.0.0/0', mtu: 1400, table: 7, priority: 5 }]);
});

test.each([
  ['true', 50],
  ['false', undefined],
  ['yes', 7],
])(
  'STATUS on a full node parses the string value notReadyWhenFull: "%s"',
  (notReadyWhenFull, code) => {
    const node = createTestNode(ipv4Block);
    for (const id of ['1', '2', '3', '4']) add(node, id);
    const input = config({ notReadyWhenFull }, { cniVersion: '1.1.0' });
    expect(node.call({ CNI_COMMAND: 'STATUS' }, input).answer?.code).toBe(code);
  },
);

test('the error for an invalid value names the network, and its configuration file if that can be found', () => {
  const node = createTestNode(ipv4Block);
  const details = () => add(node, 'c', { waitMs: '2s' }).answer?.details;
  expect(details()).toMatch(/\(network pods\)$/);
  for (const path of ['/etc', '/etc/cni', '/etc/cni/net.d']) node.files.mkdir(path);
  node.files.writeText('/etc/cni/net.d/05-broken.conf', '{');
  node.files.writeText('/etc/cni/net.d/10-other.conflist', '{"name":"other"}');
  node.files.writeText('/etc/cni/net.d/20-pods.conflist', '{"name":"pods"}');
  expect(details()).toMatch(/\(network pods, in \/etc\/cni\/net.d\/20-pods.conflist\)$/);
});

const ours = 'hedgerow.internal';

test.each([
  [[ours], 'search old.test\nsearch a.test b.test # comment\n', ['a.test', 'b.test', ours]],
  [[ours], `search . ${ours}\n`, [ours]],
  [[ours], undefined, [ours]],
  [[ours, 'b.test'], 'search a.test\n', [ours, 'b.test']],
  [['b.test'], 'search a.test\n', ['b.test']],
])(
  "ADD combines the DNS search list %j and the host's resolv.conf %j into %j",
  (search, resolvConf, expected) => {
    const node = createTestNode(ipv4Block);
    node.files.mkdir('/etc');
    if (resolvConf !== undefined) node.files.writeText('/etc/resolv.conf', resolvConf);
    const dns = { options: ['ndots:1'], search };
    expect(add(node, 'c', { dns }).answer?.dns).toEqual({ ...dns, search: expected });
  },
);

const dnsname = '{"plugins":[null,{"type":"dnsname","domainName":"dns.podman"}]}';

test.each([
  ['K8S_POD_NAME=web', dnsname, ['dns.podman', ours]],
  ['K8S_POD_NAME=web', '{"plugins":[{"type":"bridge"}]}', [ours]],
  ['K8S_POD_NAME=web', '{"plugins":', [ours]],
  ['K8S_POD_NAME=web;K8S_POD_NAMESPACE=shop', dnsname, [ours]],
  ['', dnsname, [ours]],
])(
  'with CNI_ARGS %j and other networks configured as %s, ADD returns the DNS search list %j',
  (CNI_ARGS, text, search) => {
    const node = createTestNode(ipv4Block);
    for (const path of ['/etc', '/etc/cni', '/etc/cni/net.d']) node.files.mkdir(path);
    for (const name of ['a', 'b']) node.files.writeText(`/etc/cni/net.d/${name}.conflist`, text);
    const added = node.call(
      { ...envOf('ADD', 'c'), CNI_ARGS },
      config({ dns: { search: [ours] } }),
    );
    expect(added.answer?.dns).toEqual({ search });
  },
);
