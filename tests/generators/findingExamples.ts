// Sample arguments for every cause of doctor's findings, in the order of the reference pages.
import type { AgentFindingArguments } from '../../packages/node-agent/src/cli/doctor/messages.ts';
import type { DnsFindingArguments } from '../../packages/node-agent/src/dns/doctor/messages.ts';
import type { NetworkFindingArguments } from '../../packages/node-agent/src/network/doctor/messages.ts';
import type { RuntimeFindingArguments } from '../../packages/node-agent/src/runtimes/doctor/messages.ts';
import type { Examples } from './diagnosticExamples.ts';

const [name, pool, bridge, detail, command] = ['birch', 'default', 'cni0', '<reason>', '<command>'];
const versions = { version: '0.1.1', ownVersion: '0.2.0' };
const stateDirectory = { what: 'state directory', path: '/var/lib/hedgerow' };
const address = '/ip4/0.0.0.0/tcp/4710';
const target = 'birch at 192.0.2.2:4710';
const dropped = { chain: 'FORWARD of iptables (policy DROP)', pool, command };
const difference = { part: 'forwarding settings', changes: ['sysctl net/ipv4/ip_forward=1'] };
const plugin = '/opt/cni/bin/hedgerow-ipam';
const path = '/etc/cni/net.d/10-pods.conflist';
const [network, remedy] = ['the Docker network', '<remedy>'];

export type FindingArguments = AgentFindingArguments &
  DnsFindingArguments &
  NetworkFindingArguments &
  RuntimeFindingArguments;

export const findingExamples: Examples<FindingArguments> = {
  'agent-down': {
    'no-answer': [{ detail, hasRunDirectory: true, canAllocate: false }],
    stopped: [{ command, hasRunDirectory: true, canAllocate: true }],
    library: [{ detail: 'The program that uses openIpam is not running.' }],
  },
  'no-allocation': {
    unconfirmed: [{ hasPlan: true }],
    'no-block': [{ hasPlan: true }, { hasPlan: true, hasNoContainers: true }],
    'no-address': [{ pool, hasPlan: false }],
  },
  'space-unreachable': { held: [{ count: 2, pools: { default: 128 }, hasPlan: true }] },
  version: { agent: [versions], plugin: [{ path: plugin, ...versions }] },
  'pool-disabled': { disabled: [{ pool }] },
  'no-offline-blocks': {
    unset: [{}],
    unpinned: [{}],
    awaited: [{ awaited: ['birch'] }],
    'small-pool': [{ pool, family: 4 }],
  },
  'up-unfinished': { interrupted: [{}] },
  directory: {
    unusable: [{ detail }],
    full: [{ ...stateDirectory, left: '0 files' }],
    'nearly-full': [{ ...stateDirectory, left: '12 MiB' }],
  },
  port: { closed: [{ address }], 'in-use': [{ address }], foreign: [{ address }] },
  peer: {
    isolated: [{}],
    unreachable: [{ target, detail, port: 4710 }],
    'ufw-blocks': [{ port: 4710 }],
    'not-connected': [{ target, detail: undefined }],
    unresponsive: [{ name: 'birch' }],
    'port-closed': [{ name: 'birch', address: '192.0.2.2', port: 4710 }],
  },
  clock: {
    skewed: [{ offsets: ['birch is 5 min behind'], isOwn: false }],
    undecided: [{ offsets: ['birch is 5 min behind'] }],
  },
  'forwarding-off': { sysctl: [{ family: 4, setting: 'net.ipv4.ip_forward' }] },
  firewall: {
    drops: [dropped, { ...dropped, reloads: true }],
    'may-drop': [dropped],
    'rule-drops': [
      { ...dropped, chain: 'DOCKER-USER of iptables', rule: '-d 10.244.0.0/16 -j DROP' },
    ],
  },
  'not-routed': {
    dropped: [
      {
        packets: 12,
        device: 'eth1',
        destination: undefined,
        command: 'iptables -A FORWARD -i eth1 -j ACCEPT',
        reset: 'iptables -Z hedgerow1a2b3c-transit',
      },
    ],
  },
  'saved-ruleset': { unloadable: [{ path: '/etc/nftables.conf', command: 'sed -Ei ...' }] },
  'kernel-state': {
    differs: [
      { ...difference, detail: undefined },
      { ...difference, detail },
    ],
    unreadable: [{ part: 'routes', detail }],
  },
  routing: {
    unreadable: [{ detail }],
    off: [{}],
    'not-restarted': [{ mode: 'host-gw' }],
    'ufw-blocks': [{ name: 'birch', port: 4710 }],
    'vpn-down': [{ device: 'wg0', address: '10.8.0.1' }],
    'other-endpoint': [{ name, address: '172.31.0.7', connected: '198.51.100.2' }],
    'no-handshake': [{ name, address: '192.0.2.2', port: 4710 }],
    'modes-differ': [{ name, mode: 'host-gw', ownMode: 'vxlan on UDP port 4789' }],
    'no-answer': [{ name, addresses: ['10.244.1.2'], mode: 'host-gw', hint: '<hint>' }],
  },
  bridge: {
    'no-proxy': [{ bridge, command }],
    'beside-ptp': [{ bridge, command }],
    'slow-proxy': [{ bridge, command }],
    ipv6: [{ bridge, pool }],
  },
  plugin: { missing: [{ directories: ['/opt/cni/bin'] }], broken: [{ path: plugin, detail }] },
  network: {
    none: [{ directories: ['/etc/cni/net.d'] }],
    unreadable: [{ path, detail }],
    'plugins-missing': [{ path, plugins: ['ptp'] }],
    'other-run-directory': [{ path, runDir: '/run/other', agentRunDir: '/run/hedgerow' }],
    'unknown-pools': [{ path, pools: ['lan'], known: [pool] }],
    refused: [{ path, detail }],
    'large-mtu': [{ path, mtu: 1500, tunnelMtu: 1450 }],
  },
  'packet-path': {
    attach: [{ network, detail, remedy }],
    'no-default-route': [{ network: path, destination: '0.0.0.0/0' }],
    'not-forwarded': [{ network, name, device: 'eth0', remedy }],
    'containers-silent': [{ network, name, addresses: ['10.244.1.2'] }],
    mtu: [{ network, name, fullSize: 1450, mtu: 1350, remedy }],
    'gateway-blocked': [{ network, gateway: '192.0.2.1', chain: 'FORWARD of iptables' }],
    'no-way-out': [{ network, gateway: '192.0.2.1', device: 'eth0', remedy }],
  },
  runtime: {
    'network-removed': [{ name: 'Docker' }],
    'no-driver': [{ name: 'back', pool: 'back', subnet: '10.72.0.0/16', remedy }],
    'no-driver-in-range': [{ name: 'back', pool: 'back', subnet: '10.72.0.0/24', remedy }],
    'no-network': [{ name: 'Podman', id: 'podman' }],
    unusable: [
      { name: 'Podman', detail },
      { name: 'Docker', detail, isSetUp: true },
    ],
    'docker-chains': [{ command }],
    'forward-policy': [{}],
    'disconnected-containers': [{ containers: ['web', 'db'] }],
    'other-network-removed': [{ network: 'back', containers: ['store'], subnet: '10.72.0.0/16' }],
    'filtered-bridge': [{ network: `${network} back`, option: '<option>' }],
    'ipv6-bridge': [{ network: `${network} back`, pool: 'back6' }],
  },
  service: {
    'driver-down': [{ command }],
    'no-spec': [{ command }],
    disabled: [{ units: ['hedgerow.service'], command }],
    'docker-disabled': [{ units: ['docker.service'], command }],
  },
  isolation: {
    'open-pool': [{ network: 'the Podman network back', closed: 'back', open: 'back6' }],
  },
  'dns-lookup': {
    failed: [{ origin: 'this host', detail: 'ECONNREFUSED' }],
    apparmor: [{ directory: '/run/hedgerow/dns/hosts' }],
    'strict-forward-ports': [{}],
    unnamed: [{ address: '10.244.0.2' }],
    stale: [{ name: 'web', detail: 'ENOTFOUND' }],
    internal: [{ name: 'worker', server: '10.72.0.1' }, { name: 'worker' }],
    'name-server': [
      { name: 'web', detail: 'ETIMEOUT', servers: ['fe80::1%eth0'] },
      { name: 'web', detail: 'ENOTFOUND', servers: ['172.18.0.53'] },
    ],
  },
  'kernel-module': { missing: [{ module: 'vxlan', remedy }] },
};
