// Released agents print paths into the manual, and copied alert rules carry them. Each must keep leading to the steps for its problem.
// Add the new links of a release here, and never remove one.
import { expect, it } from 'vitest';
import { sectionAt } from './anchors.ts';

/** The links of the releases from 0.1.2 to 0.3.0 below `docs/`, each with phrases of the steps that it must lead to. */
const released: Readonly<Record<string, readonly string[]>> = {
  'how-to/cni-runtimes.md': ['.conflist', 'hedgerow install --bin-dir'],
  'how-to/install.md': ['npm install -g', 'apt install'],
  'how-to/kubernetes.md': ['## Uninstall', 'patch secret hedgerow-authority'],
  'how-to/membership.md#retire-a-node': ['hedgerow leave', '--timeout'],
  'how-to/migrate.md': ['hedgerow import', 'hedgerow migration end'],
  'how-to/pools.md': ['forceAddress', '## Pool properties'],
  'how-to/pools.md#keep-static-addresses': ['static=', 'block'],
  'reference/diagnostics.md': ['## Alarms', '../runbooks/'],
  'runbooks/checkpoint.md': ['`checkpoint`', 'hedgerow checkpoint take'],
  'runbooks/clone.md#alarm-clone': ['`clone`', 'Stop the copy', 'hedgerow agent --adopt'],
  'runbooks/clone.md#alarm-frozen': ['`frozen`', 'hedgerow forget', 'hedgerow join'],
  'runbooks/compromised-node-or-key.md#a-compromised-node': [
    'hedgerow member revoke',
    'hedgerow forget',
  ],
  'runbooks/dead-node.md': ['Power the machine off', 'hedgerow forget'],
  'runbooks/dead-node.md#if-forget-does-not-finish': ['in contact', 'lost-quorum.md'],
  'runbooks/dispute.md': ['`dispute`', 'hedgerow dispute end'],
  'runbooks/duplicate-address.md': ['`duplicate`', 'hedgerow addr show'],
  'runbooks/full-pool.md': ['`space`', 'hedgerow pool grow'],
  'runbooks/full-pool.md#during-a-migration': ['`migration`', 'hedgerow migration release'],
  'runbooks/full-pool.md#fragmented-space': ['`pieces`', 'close together'],
  'runbooks/full-pool.md#why-a-donor-refuses': ['quota=', 'hedgerow leave'],
  'runbooks/lost-quorum.md': ['`quorum`', 'Start the missing guardians', '--unsafe'],
  'runbooks/lost-run-directory.md': ['`wiped`', 'hedgerow run-dir accept-loss'],
  'runbooks/lost-run-directory.md#other-run-directory-problems': [
    '`run-directory`',
    'hedgerow doctor',
  ],
  'runbooks/node-not-ready.md': ['`start`', '`no-quorum`', '--alone'],
  'runbooks/node-not-ready.md#the-agent-is-down': ['hedgerow doctor', 'systemctl start hedgerow'],
  'runbooks/node-not-ready.md#the-node-is-quarantined': ['hedgerow status', 'alarm'],
  'runbooks/orphaned-allocations.md': ['`strays`', 'hedgerow addr ls'],
  'runbooks/restored-disk.md#alarm-abstains': ['`abstains`', 'Restart the agent'],
  'runbooks/restored-disk.md#alarm-rolled-back': ['`rolled-back`', 'hedgerow join', '--unsafe'],
  'runbooks/returning-node.md': ['`forgotten`', 'hedgerow rejoin'],
  'runbooks/storage-failure.md': ['`storage`', 'df -h'],
  'runbooks/unreachable-peers.md': ['`connection`', 'hedgerow doctor'],
  'runbooks/unreachable-peers.md#large-packets-are-dropped': ['`words`', 'MTU'],
  'runbooks/unreachable-peers.md#routes-or-forwarding-are-missing': [
    '`route`',
    '`route-refused`',
    'sysctl -w',
  ],
  'runbooks/unreachable-peers.md#some-nodes-cannot-reach-each-other': [
    '`guardians`',
    'Open the port',
  ],
  'how-to/upgrade-from-623671a.md': ['hedgerow import 623671a --export'],
  'how-to/cni-runtimes.md#podman': ['containers.conf'],
  'how-to/docker.md': ['hedgerow docker'],
  'how-to/edge-sites.md': ['--offline-blocks'],
  'reference/import-files.md': ['hedgerow import'],
  'runbooks/clone.md#steps': ['hedgerow join'],
  'runbooks/full-pool.md#addresses-in-hold-down': ['`hold-down`', 'hedgerow addr release'],
  'runbooks/held-addresses.md': ['`held`', 'hedgerow addr release'],
  'runbooks/held-addresses.md#the-agent-is-blind': ['`blind`', '--ignore-blind'],
  'how-to/host-networking.md#other-machines-on-the-lan': ['--probe-addresses'],
  'how-to/membership.md#authority-keys': ['hedgerow authority create'],
  'how-to/membership.md#forget-dead-members-automatically': ['--forget-after'],
  'how-to/membership.md#operators': ['--role'],
  'how-to/membership.md#replace-a-dead-host': ['hedgerow up', 'hedgerow forget'],
  'how-to/names.md#limits': ['64 members'],
  'how-to/pools.md#a-pool-that-overlaps-a-host-network': ['another prefix'],
  'how-to/pools.md#give-each-rack-its-own-pool': ['zone='],
  'how-to/pools.md#keep-a-vms-address-when-it-moves': ['sticky='],
  'how-to/upgrade.md': ['apt install'],
  'runbooks/host-setup.md': ['hedgerow doctor'],
  'runbooks/lost-quorum.md#names-of-durable-pools': ['durable=only'],
};

it.each(Object.entries(released))('docs/%s leads to its steps', (link, phrases) => {
  const text = sectionAt(`docs/${link}`)?.replaceAll(/\s+/g, ' ') ?? '';
  expect(phrases.filter((phrase) => !text.includes(phrase))).toEqual([]);
});
