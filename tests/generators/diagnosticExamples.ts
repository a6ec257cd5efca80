// Sample arguments for every cause in the diagnostics catalogue. The reference page shows the messages that they produce.
import type {
  AlarmArguments,
  GrantRefusalArguments,
  RefusalArguments,
  WaitingArguments,
} from '@hedgerow/core/internal/diagnostics';

/** At least one sample for each cause; several where the wording branches. */
export type Examples<Codes> = {
  readonly [Code in keyof Codes]: {
    readonly [Cause in keyof Codes[Code]]: readonly [Codes[Code][Cause], ...Codes[Code][Cause][]];
  };
};

const [member, pool, prefix] = ['birch', 'default', '10.244.1.0/26'];
const block = { pool, prefix };
const surveyed = { pool, free: 0, isRestricted: false, members: [member] };
const members = ['birch', 'cedar'];
const counts = { quorum: 3, guardians: 4, reachable: 2 };
const seenBy = ['cedar', 'elm'];
const socket = '/run/hedgerow/api.sock';
/** Stands for the text of another diagnostic, or of a lower layer. */
const detail = '<reason>';

export const alarmExamples: Examples<AlarmArguments> = {
  dispute: {
    'granted-twice': [{ member, ...block, records: ['47e3', '6aa6'] }],
    'invalid-grant': [{ member, ...block }],
    'invalid-recovered-grant': [{ member, ...block }],
  },
  'rolled-back': {
    'own-grant-lost': [{ member, ...block }],
    'own-pool-lost': [{ member }],
    'own-transfers-lost': [{ member }],
    'peer-ahead': [{ member, accepted: 9, granted: 7 }],
    'peer-behind': [{ member, accepted: 3, acknowledged: 5 }],
    'counter-reused': [{ member, prefix }],
    'donor-refuses': [{ member, detail }],
  },
  'names-forked': {
    unsettled: [{ members: [member] }],
    discarded: [{ count: 2 }],
    archived: [{ count: 2 }],
  },
  'names-invalid': { refused: [{ member, detail: 'entry 9 follows entry 7' }] },
  wiped: { block: [block], entries: [block], notes: [block] },
  storage: { 'write-failed': [{ detail }], 'vote-failed': [{ detail }] },
  clone: {
    'seen-by-guardian': [{ member, start: 'dbb2' }],
    'register-written': [{ start: 'dbb2', ownStart: '731d' }],
    'no-hello': [{}],
    disowned: [{}],
    'machine-changed': [{ detail: 'the machine id was 3d12 and is 9f41' }],
  },
  frozen: { 'conflicting-writes': [{ proposer: member }] },
  forgotten: { forgotten: [{}], 'force-forgotten': [{}] },
  isolated: { 'no-quorum': [{ afterMs: 3_600_000 }] },
  'other-cluster': {
    'other-id': [{ address: '/ip4/192.0.2.11/tcp/4710' }],
    'other-key': [{ address: '/ip4/192.0.2.11/tcp/4710' }],
  },
  abstains: { 'unknown-start': [{ start: '731d' }] },
  duplicate: {
    'other-machine': [
      {
        address: '192.0.2.7',
        pool: 'lan',
        container: 'shop/web',
        mac: '02:00:00:00:00:07',
        device: 'eth0',
      },
    ],
    'member-host': [{ address: '192.0.2.7', pool: 'lan', container: 'shop/web', member }],
    'two-nodes': [
      {
        address: '192.0.2.7',
        pool: 'lan',
        container: 'shop/web',
        node: 'birch',
        other: 'shop/db',
        otherNode: 'alder',
      },
    ],
  },
  strays: { 'blocks-not-owned': [{}], 'block-unlisted': [block] },
  revoked: { revoked: [{}] },
  checkpoint: {
    overdue: [
      { voters: 4, quorum: 3, unreachable: [member] },
      { voters: 5, quorum: 4, unreachable: [] },
    ],
    unconfirmed: [{ id: '5c1e'.repeat(16), generation: 12 }],
    conflict: [{ id: '5c1e'.repeat(16), generation: 12 }],
    undone: [{ member }],
    'space-lost': [{ pool, prefix, blocks: 2 }],
    'grant-too-old': [{ member, pool, prefix }],
  },
};

const routes = { prefix: [{ prefix, detail }], several: [{ count: 12, detail }] } as const;

export const waitingExamples: Examples<WaitingArguments> = {
  start: {
    'first-write': [{}],
    listening: [{}],
    'no-quorum': [{}],
    'earlier-start': [{ waitMs: 180_000 }],
    'write-refused': [{}],
    'guardians-lost': [{ members, quorum: 3, guardians: 4 }],
    doubted: [{ members: [member] }],
    copied: [{ members: ['birch'] }],
    restored: [{}],
    confirmation: [{ members: [member] }],
    'no-hello': [{}],
    behind: [{}],
    suspended: [{}],
    offline: [{}],
    'offline-expired': [{ time: '2026-03-02T21:15:07Z' }],
    'offline-clock': [{ time: '2026-03-02T09:15:07Z' }],
  },
  storage: { retrying: [{}] },
  names: {
    'no-quorum': [{ members }],
    census: [{ members }],
    lost: [{ members }],
    unverified: [{}],
    storage: [{ detail }],
    leaving: [{}],
  },
  quorum: {
    unconfirmed: [{ members: ['birch'] }],
    unreachable: [
      { ...counts, allocation: 'continues', limitMs: 43_200_000 },
      { ...counts, allocation: 'expires', limitMs: 43_200_000 },
      { ...counts, allocation: 'offline', limitMs: 43_200_000 },
      { ...counts, allocation: 'pinned', limitMs: 0 },
      { ...counts, allocation: 'expired', limitMs: 43_200_000 },
      { ...counts, allocation: 'no-block', limitMs: 43_200_000 },
    ],
  },
  guardians: { unreachable: [{ members: [member] }], connecting: [{ members: [member] }] },
  connection: { failed: [{ target: member, fault: 'refused', detail }], 'all-moved': [{}] },
  words: { 'no-announcement': [{ members: [member] }] },
  space: {
    requesting: [
      {
        pool,
        free: 0,
        donors: 'reachable',
        asking: 'cedar',
        answers: [{ member, freeBlocks: 0, detail }],
      },
      { pool, free: 3, donors: 'unreachable', answers: [] },
      { pool, free: 0, donors: 'none', answers: [] },
      { pool, free: 0, donors: 'reachable', partnerLimit: 4096, answers: [] },
    ],
    'no-quorum': [{ pool, free: 0 }],
    storage: [{ pool, free: 0 }],
    pinned: [{ pool, free: 0, pinnedBy: 'cedar', blocks: 2 }],
    migration: [{ pool, free: 0 }],
    'named-range': [
      { pool, free: 0, prefix: '10.32.7.0/24', member, obstacle: 'in-use' },
      { pool, free: 0, prefix: '10.32.7.0/24', member, obstacle: 'hold-down' },
      { pool, free: 0, prefix: '10.32.7.0/24', member, obstacle: 'excluded' },
      { pool, free: 0, prefix: '10.32.7.0/24', member, obstacle: 'pending' },
    ],
    'range-unreachable': [{ pool, free: 0, prefix: '10.32.7.0/24', member }],
    'range-pinned': [{ pool, free: 0, prefix: '10.32.7.0/24', pinnedBy: 'cedar' }],
    'range-closed': [
      { pool, free: 0, prefix: '10.32.7.0/24', obstacle: 'late' },
      { pool, free: 0, prefix: '10.32.7.0/24', obstacle: 'wiped' },
      { pool, free: 0, prefix: '10.32.7.0/24', obstacle: 'doubt' },
    ],
    'range-full': [
      { pool, free: 0, prefix: '10.32.7.0/24', isNamed: false, bridge: 'cni0' },
      { pool, free: 0, prefix: '10.32.7.0/24', isNamed: true },
    ],
    'no-range': [{ pool, free: 0, blocks: 4 }],
    full: [
      { pool, free: 0, isRestricted: false, hasRanges: false },
      { pool, free: 0, isRestricted: true, hasRanges: true },
    ],
    stranded: [
      { ...surveyed, stranded: 14, held: 0 },
      { ...surveyed, stranded: 0, held: 1 },
    ],
    'hold-down': [{ pool, free: 0, isRestricted: false, minutes: 1380, heldFor: 'cedar' }],
    cooldown: [{ ...surveyed, cooling: 25, seconds: 22 }],
    'owners-unreachable': [surveyed],
  },
  'hold-down': {
    contact: [{ pool }],
    answers: [{ pool, addresses: ['10.244.1.7', '10.244.1.9'], count: 2 }],
    'probe-failed': [{ pool, detail }],
  },
  pieces: { fragmented: [{ pool, fragments: 3000 }] },
  acknowledgement: {
    grant: [{ member, ...block, counter: 7, isConnected: false }],
    several: [{ member, count: 12, isConnected: true }],
  },
  handover: { promised: [{ member, ...block }], borrowed: [block] },
  forget: {
    'no-quorum': [{ member, ...counts }],
    'no-own-quorum': [{ member, ...counts }],
    'still-running': [{ member, seenBy, waitMs: 180_000 }],
    'contact-unknown': [{ member }],
    voting: [{ member }],
    forwarded: [{ member, guardian: 'cedar' }],
  },
  leaving: {
    containers: [{ blocks: 2 }],
    'hold-down': [{ blocks: 1 }],
    migration: [{ addresses: 2 }],
    handover: [{}],
    'no-recipient': [{}],
    needed: [{ member: 'birch' }],
    unreachable: [{ member: 'birch' }],
    stranded: [{ member: 'birch' }],
  },
  'run-directory': {
    block: [{ action: 'withdraw', ...block, detail }],
    cooldown: [{ ...block, seconds: 22 }],
    unwritable: [{ detail }],
    unsafe: [{ path: '/run/hedgerow', detail }],
    absent: [{ pool }],
    'records-lost': [{}],
    'old-boot': [{ path: '/run/hedgerow/old-5c1e', detail }],
  },
  migration: { 'cannot-observe': [{ detail }] },
  held: {
    'no-claim': [
      {
        pool,
        addresses: [{ address: '10.42.0.7', where: 'the network namespace /run/netns/web' }],
      },
    ],
  },
  blind: {
    containers: [{ detail }],
    'too-many': [{ detail: '1500, of which it holds 1024' }],
    neighbours: [{ detail }],
    networks: [{ detail }],
    machine: [{ detail }],
  },
  route: { ...routes, encryption: [{ detail: 'birch has announced no WireGuard key' }] },
  'route-refused': {
    ...routes,
    all: [{ detail }],
    'no-filter': [
      { detail, tunnel: 'closed' },
      { detail, tunnel: 'outdated' },
    ],
  },
  forwarding: { off: [{ setting: 'net.ipv4.ip_forward' }] },
};

export const refusalExamples: Examples<RefusalArguments> = {
  refused: {
    self: [{}],
    unknown: [{ member }],
    ended: [{}],
    starting: [{}],
    quarantined: [{}],
    connected: [{ member }],
    restarted: [{ member }],
    'still-running': [{ member, seenBy }],
    'no-heir': [{ member, heir: 'cedar', ...counts }],
    'not-operator': [{ operators: ['alder'] }],
    frozen: [{ member }],
    'never-started': [{ member }],
    'no-guardians': [{ member }],
    'needs-force': [{ member: 'birch', command: 'hedgerow forget birch --unsafe' }],
    'not-signed': [{}],
    behind: [{}],
    'never-synchronized': [{}],
    'census-running': [{}],
    'census-begun': [{ member }],
    'quorum-reachable': [{ member }],
    durable: [{ members: ['birch'], count: 40 }],
    'heir-full': [{ member: 'birch', heir: 'alder', count: 3000 }],
    'census-incomplete': [{ members }],
  },
  connected: { forget: [{ member }] },
  timeout: { forget: [{ timeout: '1m', detail }], leave: [{ timeout: '10m' }] },
  'cannot-leave': {
    'no-recipient': [{ members: ['birch'] }],
    guardians: [{ members: ['birch', 'cedar'] }],
    needed: [{ members: ['birch'] }, { members: ['birch'], node: 'cedar' }],
    migration: [{ addresses: ['10.244.1.1'] }],
    'hold-down': [{ time: '23 h' }],
    'hold-down-extended': [{}],
    'not-ready': [{ state: 'joining' }],
  },
  alone: { leave: [{}] },
  quarantined: { leave: [{ detail, isForgotten: false }] },
  left: { start: [{}] },
  leaving: { rejoin: [{}] },
  'agent-runs': { rejoin: [{ detail }] },
  'rolled-back': { rejoin: [{ member: '12D3KooWALWR' }] },
  'agent-down': {
    'not-running': [{ socket }],
    failed: [{ socket, detail }],
    left: [{ detail: 'This host has left its cluster.' }],
    library: [{ socket: '/run/vpn/api.sock', opener: 'openIpam' }],
    'no-permission': [{ socket }],
    ended: [{}],
  },
};

export const grantRefusalExamples: Examples<GrantRefusalArguments> = {
  'no-reserve': {
    empty: [{}],
    kept: [{}],
    'not-a-block': [{}],
    'in-use': [{}],
    cooldown: [{ seconds: 12 }],
    'hold-down': [{}],
    offline: [{}],
    withheld: [{}],
    moving: [{}],
    contended: [{}],
    'owner-open': [{}],
    fragmented: [{}],
  },
  quota: { pool: [{}], partners: [{ limit: 4096 }], published: [{}] },
  'too-fast': { 'rate-limit': [{}] },
  'not-ready': {
    donor: [{}],
    'requester-removed': [{}],
    'fence-unconfirmed': [{}],
    rereading: [{}],
    unaccepted: [{}],
    'owner-reachable': [{}],
    'no-quorum': [{}],
  },
  'unknown-pool': { name: [{ pool }] },
  'rolled-back': {
    ahead: [{ accepted: 9, granted: 7 }],
    behind: [{ accepted: 3, acknowledged: 5 }],
  },
};
