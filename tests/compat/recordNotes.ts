// For `record.ts`: data that only rare events or other programs leave behind. The release's own modules write these samples.

import { join } from 'node:path';
import { ok } from '@hedgerow/core';
import type { ReleaseBuild } from '../support/releases.ts';
import { partsWithoutGuardians, partsWithPools, type RecordedNotes } from './recording.ts';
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
  copiesInUse: [{ name: 'db', project: 'shop', member, bindsAtMs: 1000 }],
  importedRanges: ['10.50.8.0/22', 'fd00:45::10/124'],
  lastOptions: { pools: ['pods=10.49.0.0/16,block=24'], ranges: ['10.49.7.0/24'] },
  isRestoreUnconfirmed: true,
  poolAnswer: [{ name: 'exclude', sequence: 0, promise: { ballot: 5, to: 'attempt' } }],
  restriction: { exclude: ['10.45.0.240/29'], static: ['10.45.0.8/30'], disabled: true },
  isolationObstacle: { cause: 'no-rules', detail: 'nft has failed' },
  formerPeer: member,
  uncleanedPools: ['10.52.0.0/16'],
  isDurableUnverified: true,
};

const poolPoll = { type: 'pool', pool: 'default', properties: ['exclude'], attempt: 'attempt' };

const load = (tree: string, path: string) => import(join(tree, 'packages/node-agent/dist', path));

/** Returns the notes in which the release's modules store the samples. */
async function recordRows(tree: string): Promise<RecordedNotes['rows']> {
  const { storeClones } = await load(tree, 'member/store/clones.js');
  const { storeContacts } = await load(tree, 'member/runtime/latestToken.js');
  const { storeImportedRanges } = await load(tree, 'migration/importedRanges.js');
  const { applyIfEdited } = await load(tree, 'library/edits/lastOptions.js');
  const { Allocations } = await load(tree, 'ranges/allocations.js');
  const { answerPoolQuestion } = await load(tree, 'member/operations/poolPolls.js');
  const { Restrictions } = await load(tree, 'member/runtime/restrictions.js');
  const { storeIsolationObstacle } = await load(tree, 'containers/findings.js');
  const { rememberFormer } = await load(tree, 'ranges/formerPeer.js');
  const { recordCleanedPools } = await load(tree, 'network/agent/removedPools.js');
  const { RestoreCheck } = await load(tree, 'containers/durable/restore.js');

  const rows: Record<string, string> = {};
  const store = {
    note: (name: string) => ok(rows[name]),
    notes: () => ok(new Map()),
    putNotes: (notes: object) => ok(Object.assign(rows, notes)),
  };
  storeClones(store, samples.clones);
  storeContacts(store, samples.latestToken);
  const host = {
    state: { store },
    options: {},
    features: [],
    shell: { dispatch: () => undefined },
  };
  storeImportedRanges(host, samples.importedRanges);
  for (const [option, items] of Object.entries(samples.lastOptions))
    await applyIfEdited({ notes: store }, option, items, () => ok(undefined));
  Allocations.open(store).value.suspend();
  answerPoolQuestion(
    partsWithPools(store),
    Buffer.from(JSON.stringify({ ...poolPoll, ballot: 5 })),
  );
  Restrictions.load(store).value.set('default', samples.restriction);
  storeIsolationObstacle({ store }, undefined, samples.isolationObstacle);
  rememberFormer({ ranges: { node: host } }, 'elm', samples.formerPeer);
  const cleaned = { removedPools: ['10.51.0.0/16'], blackholes: [] };
  recordCleanedPools(host, cleaned, { failures: {}, refusedRoutes: [] });
  new RestoreCheck(partsWithoutGuardians(store, true)).load();
  return rows;
}

/** Writes the samples, the files among them into the empty directory `folder`. */
export async function recordNotes({ tree }: ReleaseBuild, folder: string): Promise<RecordedNotes> {
  const { openReplicaNotes } = await load(tree, 'library/replicas/notes.js');
  const { writeArchives } = await load(tree, 'ipam/names/archivedNames.js');
  const { writeBridgeRestrictions } = await load(tree, 'network/firewall/closedBridges.js');
  const { writeCopies, writeCopiesInUse } = await load(tree, 'dns/copiesFile.js');
  const { installedRoutesVariable, saveRecordedRoutes } = await load(
    tree,
    'cli/config/installedRoutes.js',
  );
  const { openTimers, writeRoster } = await load(tree, 'kubernetes/nodeLifecycle/rosterStore.js');

  openReplicaNotes(folder).value.update(samples.replicas);
  writeArchives(folder, samples.archives);
  writeBridgeRestrictions(folder, samples.closedBridges);
  writeCopies(folder, samples.serviceCopies);
  writeCopiesInUse(folder, samples.copiesInUse);
  saveRecordedRoutes(folder, { [installedRoutesVariable]: samples.installedRoutes });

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

  return {
    samples,
    files: packTree(folder),
    rows: await recordRows(tree),
    rosterSecret: secret,
    poolPoll: JSON.stringify({ ...poolPoll, ballot: 0 }),
  };
}
