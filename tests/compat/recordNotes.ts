// For `record.ts`: data that only rare events or other programs leave behind. The release's own modules write these samples.

import { join } from 'node:path';
import type { ReleaseBuild } from '../support/releases.ts';
import type { RecordedNotes } from './recording.ts';
import { packTree } from './storedTree.ts';

const member = `12D3KooW${'A'.repeat(44)}`;

const samples = {
  replicas: {
    entry: 'alder:4710',
    list: ['alder:4710', 'birch:4710'],
    isFounding: true,
    holders: [member],
  },
  archives: [
    {
      member,
      at: { index: 7, author: member },
      names: [{ pool: 'shared', address: '10.48.0.2', name: 'phone', value: '{"owner":"ada"}' }],
    },
  ],
  closedBridges: [
    { device: 'br-one', subnet: '10.46.0.0/24', restriction: 'internal' },
    { device: 'br-two', subnet: 'fd00:45::/116', restriction: 'no-icc' },
  ],
  clones: { disowned: [], isUnconfirmed: true },
  roster: {
    network: `sha256:${'ab'.repeat(32)}`,
    bindings: [
      {
        member,
        name: 'alder',
        uid: 'uid',
        machineId: 'machine',
        address: '192.0.2.7',
        generation: 2,
      },
    ],
    unstarted: { [member]: ['other-uid'] },
    remainder: 'birch',
  },
  timers: { gone: { [member.slice(-10)]: 90 }, forgotten: { [member.slice(-10)]: 30 } },
  installedRoutes: 'vxlan',
  latestToken: {
    dial: [`/ip4/192.0.2.8/tcp/4710/p2p/${member}`],
    named: [member],
    madeAtMs: 1000,
    expiresAtMs: 2000,
  },
  serviceCopies: [
    {
      name: 'db',
      project: 'shop',
      copies: [
        {
          member,
          container: 'shop-db-1',
          runtime: 'podman',
          id: 'ab'.repeat(32),
          state: 'stopped',
          bootingSince: 1000,
        },
      ],
      chosen: member,
    },
  ],
};

/** Writes the samples, the files among them into the empty directory `folder`. */
export async function recordNotes({ tree }: ReleaseBuild, folder: string): Promise<RecordedNotes> {
  const load = (path: string) => import(join(tree, 'packages/node-agent/dist', path));
  const { openReplicaNotes } = await load('library/replicas/notes.js');
  const { writeArchives } = await load('ipam/names/archivedNames.js');
  const { writeBridgeRestrictions } = await load('network/firewall/closedBridges.js');
  const { storeClones } = await load('member/store/clones.js');
  const { writeCopies } = await load('dns/copiesFile.js');
  const { installedRoutesVariable, saveRecordedRoutes } = await load(
    'cli/config/installedRoutes.js',
  );
  const { storeContacts } = await load('member/runtime/latestToken.js');
  const { openTimers, writeRoster } = await load('kubernetes/nodeLifecycle/rosterStore.js');

  openReplicaNotes(folder).value.update(samples.replicas);
  writeArchives(folder, samples.archives);
  writeBridgeRestrictions(folder, samples.closedBridges);
  writeCopies(folder, samples.serviceCopies);
  saveRecordedRoutes(folder, { [installedRoutesVariable]: samples.installedRoutes });

  const rows = {};
  const store = {
    note: () => ({ ok: true, value: undefined }),
    putNotes: (notes: object) => Object.assign(rows, notes),
  };
  storeClones(store, samples.clones);
  storeContacts(store, samples.latestToken);

  const secret = { metadata: { name: 'roster', uid: 'secret-uid' } };
  const request = (_method: string, _path: string, body?: object) => ({
    ok: true,
    value: Object.assign(secret, body),
  });
  const client = { namespace: 'hedgerow', request };
  await writeRoster(client, { secret }, samples.roster);
  const timers = openTimers(client, secret.metadata.name);
  await timers.read();
  await timers.write(samples.timers);

  return { samples, files: packTree(folder), rows, rosterSecret: secret };
}
