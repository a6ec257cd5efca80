import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findFallbackNames, type PodmanClient, readPodmanClients } from './podmanClients.ts';
import { findShadowedNames } from './shadowedNames.ts';

const app = { id: 'a1', name: 'wiki_app', project: 'wiki', address: '10.0.0.3' };
const shopDb = { project: 'shop', address: '10.0.1.1' };
const resolvConf = 'storage/overlay-containers/a1/userdata/resolv.conf';
let root: string;
let clients: readonly PodmanClient[];

function write(path: string, text: string): void {
  mkdirSync(dirname(`${root}/${path}`), { recursive: true });
  writeFileSync(`${root}/${path}`, text);
}

function look(db = shopDb, attached = [app]): ReturnType<typeof findFallbackNames> {
  clients = readPodmanClients(attached, clients, root);
  return findFallbackNames(clients, (name) => (name === 'db' ? [db] : []));
}

describe.each([
  [
    'networks/aardvark-dns/wiki',
    '10.89.0.1\na1 10.89.0.3  wiki_app,app\n',
    'd1 10.89.0.2  wiki_db,db\n',
  ],
  ['cni/dnsname/wiki/addnhosts', '10.89.0.3\twiki_app\tapp\n', '10.89.0.2\twiki_db\tdb\n'],
])('a private Podman container named db in %s', (path, withoutDb, dbLine) => {
  beforeEach(() => {
    root = mkdtempSync(`${tmpdir()}/podman-`);
    clients = [];
    write(resolvConf, 'search dns.podman hedgerow.internal\n');
    write(path, withoutDb + dbLine);
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it("is reported as clashing with another project's db, even after it stops, until its client ends", () => {
    const found = [{ name: 'db', client: 'wiki_app', container: 'wiki_db' }];
    expect(look()).toEqual(found);
    write(path, withoutDb);
    expect(look()).toEqual(found);
    expect(look(shopDb, [])).toEqual([]);
  });

  it('is not reported if db.hedgerow.internal is in the same project, or is the same container', () => {
    expect(look({ ...shopDb, project: 'wiki' })).toEqual([]);
    const db = { id: 'd1', name: 'wiki_db', project: '', address: '10.0.0.2' };
    expect(look(db, [app, db])).toEqual([]);
  });

  it("hides another project's short name from this host, also if its client only depends on it", () => {
    const attached = [{ ...app, compose: { service: 'app', dependsOn: ['db'] } }];
    const shadowed = (project: string, all: Parameters<typeof readPodmanClients>[0] = attached) => [
      ...findShadowedNames([], readPodmanClients(all, [], root), (name) =>
        name === 'db' ? [{ ...shopDb, project }] : [],
      ),
    ];
    expect(shadowed('shop', [app])).toEqual(['db']);
    write(path, '');
    expect(shadowed('shop')).toEqual(['db']);
    expect(shadowed('wiki')).toEqual([]);
    write(resolvConf, 'search dns.podman\n');
    expect(shadowed('shop')).toEqual([]);
  });

  it('is not reported for a client with its own search list, or on another network', () => {
    expect(look(shopDb, [{ ...app, name: 'blog_app' }])).toEqual([]);
    write(resolvConf, 'search dns.podman\n');
    expect(look()).toEqual([]);
  });
});
