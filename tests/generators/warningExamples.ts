// Sample arguments for every cause of the warnings and the advice.

import type { WarningArguments } from '@hedgerow/core/internal/diagnostics';
import type { OverlapArguments } from '../../packages/node-agent/src/containers/networks/messages.ts';
import type { Examples } from './diagnosticExamples.ts';

const [pool, device, address, detail] = ['lan', 'eth0', '192.0.2.7', '<reason>'];
const inPool = { pool, prefix: '192.0.2.0/24' };
const network = { ...inPool, network: '192.0.2.0/25', device };
const bridge = { ...network, device: 'cni0', removal: 'ip link delete cni0' };
const machine = { mac: '02:00:00:00:00:07', device };
const vms = { pool, pod: 'lab/virt-launcher-db-x7k2p', others: 0 };
const promotion = { member: '12D3KooWBirch', name: 'birch', sponsors: ['alder'] };
const copies = {
  name: 'db.shop',
  hosts: ['alder', 'birch'],
  chosen: 'alder',
  container: 'shop-db-1',
  runtime: 'docker',
  containers: ['alder', 'birch'].map((host) => ({ host, container: 'shop-db-1' })),
};

export const warningExamples: Examples<OverlapArguments & WarningArguments> = {
  overlap: {
    network: [{ ...network, hasRanges: false }],
    docker: [{ ...network, device: 'docker0' }],
    'docker-network': [{ ...network, device: 'br-0123456789ab' }],
    'second-bridge': [{ ...network, device: 'cni1', first: 'cni0' }],
    'docker-in-range': [
      { ...network, device: 'br-0123456789ab' },
      { ...network, device: 'docker0' },
    ],
    bridge: [bridge],
    'kept-bridge': [{ ...bridge, address }],
    route: [{ ...network, gateway: '198.51.100.1' }],
    'host-address': [{ ...inPool, address, device }],
    router: [{ ...inPool, address, gateway: '192.0.2.1' }],
  },
  'stale-routes': {
    'other-cluster': [
      { prefix: '10.9.0.0/16', command: 'ip route flush root 10.9.0.0/16 proto 104' },
    ],
  },
  foreign: {
    machines: [{ pool, machines: [{ address, ...machine }] }],
    proxy: [{ pool, ...machine }],
  },
  'vm-migration': {
    'long-name': [vms],
    'not-sticky': [{ ...vms, others: 2 }],
    'large-blocks': [{ ...vms, bits: 32 }],
  },
  'range-option': { ignored: [{ prefix: '10.9.7.0/24', detail: 'no pool contains it' }] },
  'no-pool': { zone: [{ zone: 'rack-3', detail }] },
  'mixed-kinds': {
    hosts: [{ members: ['birch'] }],
    pool: [{ members: ['birch'], pool: 'default' }],
    peers: [{ members: ['birch'], pool: 'default' }],
  },
  'unlisted-ranges': { limit: [{ members: ['birch'], limit: 63 }] },
  'forgotten-host': {
    containers: [
      {
        member: 'cedar',
        host: 'cedar (192.0.2.12)',
        count: 1,
        containers: [{ name: 'web', addresses: ['10.244.2.7'] }],
        duplicated: [],
      },
    ],
  },
  'disk-full': { state: [{ path: '/var/lib/hedgerow' }] },
  slow: {
    disk: [{ path: '/var/lib/hedgerow', longestMs: 2000 }],
    'event-loop': [{ longestMs: 4200 }],
  },
  unisolated: {
    unmanaged: [{ pool: 'back' }],
    'no-rules': [{ pool: 'back', detail: 'nft is not installed' }],
  },
  'names-unverified': { awaited: [{}], refused: [{}] },
  'ranges-unknown': { replaced: [{ member: 'ID', name: 'birch' }] },
  'state-removed': { database: [{ path: '/var/lib/hedgerow/hedgerow.db' }] },
  ephemeral: {
    unreachable: [
      { count: 5, members: ['w1', 'w2', 'w3'] },
      { count: 1, members: ['w1'] },
    ],
  },
  'forget-paused': { 'cut-off': [{}], storage: [{ detail }] },
  'no-operator': { 'none-left': [promotion, { ...promotion, sponsors: [] }] },
  'one-operator': { only: [{ ...promotion, operator: 'alder' }] },
  'dns-incomplete': {
    members: [{ count: 70, limit: 64 }],
    names: [{ count: 2100, limit: 2000 }],
    records: [{ count: 17_000, limit: 16_000 }],
    invalid: [{ name: 'my group.shop.default' }],
    files: [{ detail: 'ENOSPC' }],
  },
  'dns-conflict': {
    shared: [
      {
        names: ['db'],
        example: 'db.blog',
        projects: [
          { project: 'shop', hosts: ['alder'], isRemoved: false },
          { project: 'blog', hosts: ['birch'], isRemoved: false },
        ],
      },
    ],
    hidden: [{ name: 'db', client: 'wiki-app-1', container: 'wiki-db-1' }],
    ambiguous: [
      {
        name: 'db',
        client: 'wiki-app-1',
        container: 'wiki-db-1',
        other: 'shop-db-1',
      },
    ],
    refused: [
      {
        containers: ['wiki-app-1'],
        name: 'db',
        client: 'wiki-app-1',
        other: 'shop-db-1',
        link: 'wiki-db-1:db',
      },
    ],
  },
  'dns-copies': {
    volume: [copies],
    stopped: [copies],
    unreachable: [copies],
  },
  'server-down': { start: [{ option: 'http', detail: 'EADDRINUSE' }] },
  'state-copied': { unconfirmed: [{ members: ['birch'] }] },
  'pool-unconfirmed': {
    'no-majority': [{ pool: 'lan', settings: ['exclude+=192.0.2.7'] }],
    'no-key': [{ pool: 'lan', settings: ['exclude+=192.0.2.7'] }],
  },
  'durable-unverified': { restored: [{}] },
  'peer-unconfirmed': { 'machine-changed': [{ members: ['birch'] }] },
  'few-keys': { one: [{}], two: [{}] },
};
