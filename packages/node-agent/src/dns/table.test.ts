// A short name never mixes two projects, and never passes from one to the other.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import type { DockerContainer } from '../containers/rundir/dockerNames.ts';
import { type MemberNames, type NameClaim, unservedClaimMs } from './claims.ts';
import { readClaims, writeClaims } from './claimsFile.ts';
import { removedClaimWarningMs } from './conflicts.ts';
import { readCopiesInUse, writeCopiesInUse } from './copiesFile.ts';
import { projectStartMs } from './copiesInUse.ts';
import type { Project } from './names.ts';
import { ownContainers } from './ownContainers.ts';
import { claimsToSend, receivedClaims, type SentClaim } from './sentClaims.ts';
import { isStateful } from './stateful.ts';
import { type NameTable, nameTable } from './table.ts';

const none: MemberNames = { records: [], projects: [] };
const yearMs = 365 * 24 * 3_600_000;
const untold: MemberNames = { records: [], projects: undefined };

function runs(project: string, address: string, service = 'db'): MemberNames {
  const names = project === '' ? [service] : [service, `${service}.${project}`];
  return {
    records: names.map((name) => [name, address]),
    projects: [{ name: project, addresses: [address], stopped: [] }],
  };
}

function stopped(project: string): MemberNames {
  return { records: [], projects: [{ name: project, addresses: [], stopped: ['db'] }] };
}

const shop = runs('shop', '10.0.0.1');
const blog = runs('blog', '10.0.1.1');

function having(names: MemberNames, traits: Partial<Project>): MemberNames {
  return { ...names, projects: names.projects?.map((each) => ({ ...each, ...traits })) };
}

const original = having(shop, { stateful: ['10.0.0.1'] });
const copy = having(runs('shop', '10.0.1.1'), { stateful: ['10.0.1.1'] });
/** The list of alder while it is unreachable after a power cut. */
const cutOff = { ...original };

/** Returns a host that sees the lists of alder and birch. It rereads its claims at each look. */
function createHost(containers: readonly DockerContainer[] = [], startMs = 1, self = 'cedar') {
  const stateDir = mkdtempSync(`${tmpdir()}/claims-`);
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  let nowMs = startMs;
  let previous: NameTable | undefined;
  let replies = 0;
  return (alder: MemberNames, birch: MemberNames, laterMs = 0, sent: readonly SentClaim[] = []) => {
    nowMs += laterMs;
    replies++;
    const table = nameTable({
      byMember: new Map(
        Object.entries({ alder: { ...alder, replies }, birch: { ...birch, replies } }),
      ),
      claims: readClaims(stateDir),
      received: receivedClaims(sent, nowMs),
      containers,
      self,
      servedBefore: previous?.served ?? new Map(),
      copiesBefore: previous?.copies ?? [],
      inUseBefore: readCopiesInUse(stateDir),
      own: ownContainers([], []),
      isInPool: (address) => address.startsWith('10.'),
      nowMs,
      isReachable: (member) => member !== 'alder' || alder !== cutOff,
      hostOf: (member) => member,
    });
    previous = table;
    writeClaims(stateDir, table.claims);
    writeCopiesInUse(stateDir, table.inUse);
    const records = [...table.served.values()].flat();
    return {
      sent: claimsToSend(table.claims, nowMs, 10_000),
      db: records.filter(([name]) => name === 'db').map(([, address]) => address),
      rows: table.rows().map(({ name, host, state }) => `${name} ${host} ${state}`),
      remedies: table.warnings.map(({ remedy }) => remedy).join('\n'),
      said: table.warnings.map(({ message }) => message).join('\n'),
    };
  };
}

it('DNS serves the addresses of all replicas of a service in one Compose project', () => {
  const seen = createHost()(shop, runs('shop', '10.0.1.1'));
  expect(seen).toMatchObject({ db: ['10.0.0.1', '10.0.1.1'], said: '' });
});

it('DNS withholds a name that two Compose projects use until the second is removed, and its warning names both', () => {
  const look = createHost();
  look(shop, none);
  expect(look(shop, blog)).toMatchObject({
    db: [],
    rows: [
      'db alder conflict',
      'db birch conflict',
      'db.blog birch served',
      'db.shop alder served',
    ],
    said: expect.stringMatching(/"db".*shop \(on alder\) and project blog \(on birch\)/),
  });
  expect(look(shop, stopped('blog')).db).toEqual([]);
  expect(look(shop, runs('blog', '10.0.1.2', 'web')).db).toEqual([]);
  expect(look(shop, none)).toMatchObject({ db: ['10.0.0.1'], said: '' });
});

it.each([
  ['is stopped', stopped('shop')],
  ['has a host that does not answer', untold],
])('DNS never gives a name to another project while the first %s', (_, alder) => {
  const look = createHost();
  look(shop, none);
  look(alder, none);
  expect(look(alder, blog, yearMs).db).toEqual([]);
});

it.each([
  ['was removed', none],
  ['has only clients', runs('shop', '10.0.0.2', 'web')],
])(
  'DNS never gives a name to another project if the first %s, and warns for two days',
  (_, alder) => {
    const look = createHost();
    look(shop, none);
    expect(look(alder, blog)).toMatchObject({ db: [], said: expect.stringMatching(/shop.*blog/) });
    expect(look(alder, blog, removedClaimWarningMs)).toMatchObject({ db: [], said: '' });
    const { db, sent } = look(alder, blog, yearMs);
    expect([db, createHost()(alder, blog, 0, sent).db]).toEqual([[], []]);
    expect(look(shop, none).db).toEqual(['10.0.0.1']);
  },
);

it('a new host with another clock withholds a contested name as long as its peers, after removal of the service that came second', () => {
  const [old, joined] = [createHost(), createHost([], 1e12)];
  const clients = runs('blog', '10.0.1.2', 'web');
  old(shop, none);
  old(shop, blog);
  old(shop, clients);
  const before = old(shop, clients, unservedClaimMs - 1);
  expect(before.remedies).toContain('such as db.shop.hedgerow.internal');
  expect(joined(shop, clients, 0, before.sent)).toMatchObject({
    db: [],
    said: expect.stringContaining('blog (until recently on birch)'),
  });
  const { db, said } = old(shop, clients, 1);
  expect(db).toEqual(['10.0.0.1']);
  expect(joined(shop, clients, 1)).toMatchObject({ db, said });
});

it('DNS serves the name of a project that came first, once the second is removed', () => {
  const look = createHost();
  look(none, blog);
  look(shop, blog);
  expect(look(none, blog).db).toEqual(['10.0.1.1']);
});

it('a new host learns from its peers the name claim of a project whose host is off', () => {
  const { sent } = createHost()(shop, none);
  const joined = createHost();
  joined(untold, blog, 0, sent);
  expect(joined(untold, blog, yearMs).db).toEqual([]);
});

it('a name claim ages, although hosts keep sending it to each other with delays', () => {
  const [one, other] = [createHost(), createHost()];
  one(shop, none);
  let seen = one(none, blog);
  const stepMs = removedClaimWarningMs / 8;
  other(none, blog, 0, seen.sent);
  for (let step = 0; step < 8; step++) {
    const answer = other(none, blog, stepMs).sent;
    const early = answer.map((each) =>
      each.goneMs ? { ...each, goneMs: each.goneMs - 5000 } : each,
    );
    seen = one(none, blog, stepMs, early);
    other(none, blog, 0, seen.sent);
  }
  expect(seen.said).toBe('');
});

it('a host sends contested name claims first, and none whose age is unknown', () => {
  const claimOf = (name: string, project: string, goneAt?: number): NameClaim => ({
    name,
    project,
    members: [],
    wasServed: true,
    goneAt,
  });
  const claims = [
    claimOf('web', 'shop'),
    claimOf('mq', 'shop', 11),
    claimOf('db', 'shop'),
    claimOf('db', 'blog', 4),
  ];
  const sentIn = (bytes: number) => claimsToSend(claims, 10, bytes).map(({ name }) => name);
  expect([sentIn(1000), sentIn(150)]).toEqual([
    ['db', 'db', 'web'],
    ['db', 'db'],
  ]);
});

it('two projects that share service names across hosts get one warning', () => {
  const both = (one: MemberNames, other: MemberNames): MemberNames => ({
    records: [...one.records, ...other.records],
    projects: [...(one.projects ?? []), ...(other.projects ?? [])],
  });
  const alder = both(shop, runs('blog', '10.0.0.2', 'web'));
  const birch = both(blog, runs('shop', '10.0.1.2', 'web'));
  expect(createHost()(alder, birch).said).toMatch(
    /^[^\n]*"db", "web".*shop \(on alder, birch\)[^\n]*$/,
  );
});

it('DNS withholds a name that both a Compose project and a container outside Compose have', () => {
  const look = createHost();
  expect(look(runs('', '10.0.0.1'), blog).db).toEqual([]);
  expect(look(stopped(''), blog).db).toEqual([]);
  expect(look(none, blog).db).toEqual(['10.0.1.1']);
});

it('a project that never ran, or a host of 0.3.0, causes no name conflict', () => {
  expect(createHost()(shop, stopped('blog')).db).toEqual(['10.0.0.1']);
  const old = { ...runs('shop', '10.0.1.1'), projects: undefined };
  expect(createHost()(shop, old).db).toEqual(['10.0.0.1', '10.0.1.1']);
});

it('withholds a name without a warning if both projects have their own network', () => {
  const own = (names: MemberNames) => having(names, { hasOwnNetwork: true });
  const look = createHost();
  look(own(shop), none);
  for (const alder of [own(shop), stopped('shop'), untold, none])
    expect(look(alder, own(blog))).toMatchObject({ db: [], said: '' });
  expect(look(shop, own(blog)).said).toContain('"db"');
});

/** `addresses` has one for each network, or '' while the container is stopped. */
function container(
  name: string,
  addresses: Record<string, string>,
  settings: Partial<DockerContainer> = {},
): DockerContainer {
  const [project = '', service = ''] = name.split('-');
  const networks = Object.entries(addresses).map(([network, address]) => ({
    name: network,
    names: [name, service],
    addresses: address === '' ? [] : [address],
  }));
  const defaults = { dependsOn: [], links: [], searchesDomain: false, isStateful: false };
  return { name, project, service, networks, ...defaults, ...settings };
}

const shopDb = container('shop-db', { hedgerow: '10.0.0.1' });
const wikiDb = container('wiki-db', { wiki: '172.18.0.2' });
const wikiApp = container('wiki-app', { wiki: '172.18.0.3', hedgerow: '10.0.0.3' });
const blogApp = container('blog-app', { blog: '172.19.0.3', hedgerow: '10.0.0.4' });

it.each([
  ['runs', wikiDb],
  ['is stopped', container('wiki-db', { wiki: '' })],
])(
  "a host withholds another project's short name from a client that searches the domain, while its own private db %s",
  (_, db) => {
    expect(createHost([shopDb, db, wikiApp])(shop, none)).toMatchObject({
      db: ['10.0.0.1'],
      said: '',
    });
    const searching = { ...wikiApp, searchesDomain: true };
    expect(createHost([db, searching])(shop, none)).toMatchObject({
      rows: ['db alder conflict', 'db.shop alder served'],
      said: '',
    });
  },
);

it('a host warns once if clients without a private network can reach two other projects under one plain name', () => {
  const proxy = container('edge-proxy', { hedgerow: '10.0.0.9' });
  const second = container('edge-cron', { hedgerow: '10.0.0.8' });
  expect(createHost([second, proxy, wikiApp, blogApp])(none, none).said).toMatch(
    /^in edge-proxy, "app"[^\n]*$/,
  );
});

it.each([
  ["is the client's own", [wikiApp, blogApp]],
  [
    "is not on the client's networks",
    [shopDb, wikiDb, container('wiki-app', { wiki: '172.18.0.3' })],
  ],
  ['leads to the same container in our domain', [shopDb, { ...wikiApp, searchesDomain: true }]],
])('a host gives no ambiguity warning for a plain container name that %s', (_, containers) => {
  expect(createHost(containers)(shop, none).said).toBe('');
});

it.each([
  ['alder', '10.0.0.1'],
  ['birch', '10.0.1.1'],
  ['cedar', '10.0.0.1'],
])(
  'if two hosts run a stateful service, the host %s serves only one copy, and warns once',
  (self, address) => {
    // A host of 0.4.0 reports no volumes.
    for (const birch of [copy, runs('shop', '10.0.1.1')])
      expect(createHost([], 1, self)(original, birch)).toMatchObject({
        db: [address],
        said: expect.stringMatching(/^db\.shop\.hedgerow\.internal .* on alder, birch[^\n]*$/),
      });
  },
);

it('a host with a stopped copy of a stateful service serves no other copy until its own is removed', () => {
  const look = createHost([], 1, 'alder');
  look(original, copy);
  look(stopped('shop'), copy);
  expect(look(stopped('shop'), copy)).toMatchObject({
    db: [],
    said: expect.stringContaining('is stopped'),
  });
  expect(look(original, copy).db).toEqual(['10.0.0.1']);
  expect(look(none, copy)).toMatchObject({ db: ['10.0.1.1'], said: '' });
});

it('a host serves the new address of a stateful service that is stopped there and then started elsewhere', () => {
  const look = createHost([], 1, 'alder');
  look(original, none);
  expect(look(stopped('shop'), copy)).toMatchObject({ db: ['10.0.1.1'], said: '' });
});

it('a third host keeps serving the new copy of a stateful service when the old one returns', () => {
  const look = createHost();
  expect(look(original, none)).toMatchObject({ db: ['10.0.0.1'], said: '' });
  expect(look(cutOff, copy)).toMatchObject({ db: ['10.0.1.1'], said: '' });
  expect(look(original, copy)).toMatchObject({
    db: ['10.0.1.1'],
    said: expect.stringContaining('the copy on birch'),
  });
  expect(look(stopped('shop'), copy)).toMatchObject({ db: ['10.0.1.1'], said: '' });
});

it.each([
  ['volume', '/data', true, true],
  ['bind', '/var/lib/mysql', true, true],
  ['volume', '/data', false, false],
  ['bind', '/etc/nginx/nginx.conf', true, false],
  ['bind', '/tmp/docker.sock', true, false],
  ['tmpfs', '/data', true, false],
])(
  'a %s mount at %s with RW=%s makes a container stateful: %s',
  (Type, Destination, RW, expected) => {
    const mounts = [{ Type, Destination, RW }];
    expect(isStateful({}, mounts)).toBe(expected);
    expect(isStateful({ 'hedgerow.replicas': 'true' }, mounts)).toBe(false);
  },
);

it('serves at most 16,000 records, and warns of the rest', () => {
  const many = (prefix: string): MemberNames => ({
    records: Array.from({ length: 8001 }, (_, at) => [`${prefix}${at}`, '10.0.0.1']),
    projects: [],
  });
  const { rows, said } = createHost()(many('a'), many('b'));
  expect(rows.filter((row) => !row.endsWith('served'))).toEqual([
    'b7999 birch omitted',
    'b8000 birch omitted',
  ]);
  expect(said).toMatch(/16002 .* only 16000/);
});

it("a host withholds another project's short name from a client that depends on such a service, and searches the domain", () => {
  const notesApp = container('notes-app', { hedgerow: '10.0.0.5' }, { dependsOn: ['db'] });
  expect(createHost([notesApp])(shop, none).db).toEqual(['10.0.0.1']);
  expect(createHost([{ ...notesApp, searchesDomain: true }])(shop, none).db).toEqual([]);
});

const app = runs('shop', '10.0.1.2', 'app');
const shopApp = container('shop-app', { hedgerow: '10.0.1.2' });
const appAndCopy = { ...copy, records: [...app.records, ...copy.records] };

it('a copy that starts beside a running client of its project does not take the name, until the first is removed', () => {
  const look = createHost([shopApp], 1, 'birch');
  look(original, app);
  // Compose recreates the client before it starts the copy.
  look(original, stopped('shop'));
  expect(look(original, copy).db).toEqual(['10.0.0.1']);
  expect(look(original, appAndCopy)).toMatchObject({
    db: ['10.0.0.1'],
    said: expect.stringContaining('the copy on alder'),
  });
  expect(look(cutOff, appAndCopy).db).toEqual(['10.0.0.1']);
  expect(look(stopped('shop'), appAndCopy).db).toEqual([]);
  expect(look(none, appAndCopy).db).toEqual(['10.0.1.1']);
  expect(look(original, appAndCopy).db).toEqual(['10.0.1.1']);
});

it.each([
  ['Docker', [shopApp, container('shop-db', { hedgerow: '' })]],
  ['Podman', []],
])('a second installation in %s keeps its own copy if it starts as a whole', (_, containers) => {
  const after = (laterMs: number) => {
    const look = createHost(containers, 1, 'birch');
    look(original, app);
    return look(original, appAndCopy, laterMs).db;
  };
  expect([after(projectStartMs - 1), after(projectStartMs)]).toEqual([['10.0.1.1'], ['10.0.0.1']]);
});

it.each([
  ['stopped', stopped('shop')],
  ['unreachable', cutOff],
])('a copy that replaces one that is %s takes the name from running clients', (_, alder) => {
  const look = createHost([shopApp], 1, 'birch');
  look(original, app);
  look(alder, app);
  expect(look(alder, appAndCopy).db).toEqual(['10.0.1.1']);
  expect(look(original, appAndCopy).db).toEqual(['10.0.1.1']);
});
