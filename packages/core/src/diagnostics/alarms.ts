/** Alarms: conditions that need an operator. Each stays raised until its cause is gone. */

import { durationText } from '../pool/index.ts';
import { forceForget, joinNames, operatorTokenStep, pluralize, runForget } from './phrases.ts';
import { risks } from './risks.ts';
import { hostTerms, type Terms } from './terms.ts';
import type { Catalogue, NoArguments } from './types.ts';

type Block = { readonly pool: string; readonly prefix: string };
type CheckpointOffer = { readonly id: string; readonly generation: number };
type DuplicateAddressArgs = {
  readonly address: string;
  readonly pool: string;
  readonly container: string;
};
type Peer = { readonly member: string };

/** The arguments of each cause of each alarm. `start` is the random id of one start of an agent. */
export interface AlarmArguments {
  duplicate: {
    'other-machine': DuplicateAddressArgs & { readonly mac: string; readonly device: string };
    'member-host': DuplicateAddressArgs & Peer;
    /** `container` on `node` is the one to stop. */
    'two-nodes': DuplicateAddressArgs & {
      readonly node: string;
      readonly other: string;
      readonly otherNode: string;
    };
  };
  'other-cluster': {
    'other-id': { readonly address: string };
    'other-key': { readonly address: string };
  };
  dispute: {
    'granted-twice': Peer & Block & { readonly records: readonly string[] };
    'invalid-grant': Peer & Block;
    'invalid-recovered-grant': Peer & Block;
  };
  'rolled-back': {
    'own-grant-lost': Peer & Block;
    'own-pool-lost': Peer;
    'own-transfers-lost': Peer;
    'peer-ahead': Peer & { readonly accepted: number; readonly granted: number };
    'peer-behind': Peer & { readonly accepted: number; readonly acknowledged: number };
    'counter-reused': Peer & { readonly prefix: string };
    'donor-refuses': Peer & { readonly detail: string };
  };
  'names-forked': {
    unsettled: { readonly members: readonly string[] };
    discarded: { readonly count: number };
    archived: { readonly count: number };
  };
  'names-invalid': { refused: Peer & { readonly detail: string } };
  wiped: { block: Block; entries: Block; notes: Block };
  storage: {
    'write-failed': { readonly detail: string };
    'vote-failed': { readonly detail: string };
  };
  clone: {
    'seen-by-guardian': Peer & { readonly start: string };
    'register-written': { readonly start: string; readonly ownStart: string };
    'no-hello': NoArguments;
    disowned: NoArguments;
    'machine-changed': { readonly detail: string };
  };
  frozen: { 'conflicting-writes': { readonly proposer: string } };
  forgotten: { forgotten: NoArguments; 'force-forgotten': NoArguments };
  abstains: { 'unknown-start': { readonly start: string } };
  strays: { 'blocks-not-owned': NoArguments; 'block-unlisted': Block };
  revoked: { revoked: NoArguments };
  isolated: { 'no-quorum': { readonly afterMs: number } };
  checkpoint: {
    overdue: {
      readonly voters: number;
      readonly quorum: number;
      readonly unreachable: readonly string[];
    };
    unconfirmed: CheckpointOffer;
    conflict: CheckpointOffer;
    undone: { readonly member: string };
    'space-lost': Block & { readonly blocks: number };
    'grant-too-old': Block & { readonly member: string };
  };
}

const checkPeerAdvice = (say: Terms, member: string): string =>
  `Check whether ${member} was cloned or restored from a snapshot. If it cannot be trusted, run ${say.cli(`member revoke ${member} --authority-key FILE`)}`;

const rolledBackMessage = (say: Terms, evidence: string): string =>
  `this host's state was rolled back: ${evidence}. It allocates no new addresses. Stop ${say.itsUsers}, ${say.joinAsNew}; then ${say.either('force-forget its old id on another host', `call remove(id, { force: true }) with its old id on another ${say.kind}`)}`;

const replaceRestoredAdvice = (say: Terms): string =>
  `${say.either("Stop the restored host's containers and agent", `On the restored host, stop ${say.itsUsers}`)}, ${say.joinAsNew}`;

const acceptLossAdvice =
  'The block is closed; new containers get addresses only while this host has other blocks. Stop all containers on this host, then run `hedgerow run-dir accept-loss` or reboot';

const rejoinAdvice = (say: Terms): string =>
  `other hosts now own its address space, and it allocates no new addresses. ${say.either('Stop its containers and agent, then run `hedgerow rejoin TOKEN` to add the machine as a new member', `Stop ${say.itsUsers}, ${say.joinAsNew}`)}`;

const exportDiscardedAdvice = (say: Terms): string =>
  say.either('Run `hedgerow addr export --discarded`', 'Call export({ discarded: true })');

const duplicateMessage = ({ address, container }: DuplicateAddressArgs, other: string): string =>
  `${address} is in use twice: by the container ${container} of this host, and by ${other}. Packets may reach either. Remove and recreate the container to give it another address`;

/** All alarms, in the terms of one kind of member. */
// biome-ignore lint/complexity/noExcessiveLinesPerFunction: a table
export const alarmsIn = (say: Terms): Catalogue<AlarmArguments> => ({
  duplicate: {
    title: 'An address is in use twice',
    severity: 'critical',
    impact:
      'Packets may reach either holder of the address. The host allocates other addresses normally.',
    steps: [
      'If two containers have the address, stop the one that the alarm names last.',
      'If a container and a machine have it, remove and recreate the container. If the machine keeps the address, also run `hedgerow pool set POOL exclude+=ADDRESS`.',
    ],
    runbook: 'docs/runbooks/duplicate-address.md',
    messages: {
      'other-machine': (args) =>
        duplicateMessage(args, `another machine (${args.mac} on ${args.device})`),
      'member-host': (args) => duplicateMessage(args, `the host ${args.member}`),
      'two-nodes': ({ address, container, node, other, otherNode }) =>
        `${address} is in use twice: by ${other} on ${otherNode}, and by ${container} on ${node}. Packets may reach either. Stop ${container} on ${node}`,
    },
  },
  'other-cluster': {
    title: "Another cluster answers at a host's address",
    severity: 'critical',
    impact:
      'If the two clusters have the same pools, they allocate the same addresses. This host keeps allocating.',
    steps: [
      `Compare the field \`network\` of ${say.name('status --json')} on this host and at the address in the message.`,
      'If it differs, stop the cluster that was founded by mistake, and join its hosts with empty state directories.',
      `If it is the same, one host missed a key rotation. Stop its agent, and run ${say.cli('key renew TOKEN')} there.`,
    ],
    runbook: 'docs/runbooks/other-cluster.md',
    messages: {
      'other-id': ({ address }) =>
        `the agent at ${address} belongs to another cluster, which may allocate the same addresses. Stop the cluster that was founded by mistake`,
      'other-key': ({ address }) =>
        `the agent at ${address} has another pre-shared key. Unless a host missed a key rotation, it belongs to another cluster, which may allocate the same addresses. Compare \`network\` in ${say.name('status --json')} on both`,
    },
  },
  dispute: {
    title: 'Address ownership is disputed',
    severity: 'critical',
    impact:
      'No host allocates from the disputed addresses. Running containers keep theirs; do not request fixed addresses there.',
    steps: [
      `Run ${say.cli('dispute ls')} to see which host granted the addresses twice, and to whom.`,
      `If that host is compromised, run ${say.cli('member revoke NAME --authority-key FILE')}.`,
      `Run ${say.cli('dispute end --authority-key FILE')} on any host.`,
    ],
    risk: risks.revoke,
    runbook: 'docs/runbooks/dispute.md',
    messages: {
      'granted-twice': ({ member, pool, prefix }) =>
        `${member} granted ${prefix} of pool ${pool} twice. No host allocates from these addresses; running containers keep theirs. Run ${say.cli('dispute ls')}, then ${say.cli('dispute end --authority-key FILE')}`,
      'invalid-grant': ({ member, pool, prefix }) =>
        `${member} granted ${prefix} of pool ${pool}, which it does not own or has already granted. This host rejected the grant. ${checkPeerAdvice(say, member)}`,
      'invalid-recovered-grant': ({ member, pool, prefix }) =>
        `${member} recorded a grant of ${prefix} of pool ${pool}, which ${member} did not own. This host rejected the grant. ${checkPeerAdvice(say, member)}`,
    },
  },
  'rolled-back': {
    title: "A host's state was rolled back",
    severity: 'critical',
    impact:
      'The restored host may use addresses that it has since granted to others. It stops allocating once it detects this, and the two hosts transfer no space.',
    steps: [
      'Find the host whose state directory was restored from a snapshot or backup: this one, or the host that the message names.',
      `${replaceRestoredAdvice(say)}.`,
      `On another host, forget its old id: ${say.name(forceForget)}.`,
    ],
    risk: risks.forceForget,
    runbook: 'docs/runbooks/restored-disk.md#alarm-rolled-back',
    messages: {
      'own-grant-lost': ({ member, pool, prefix }) =>
        rolledBackMessage(
          say,
          `it granted ${prefix} of pool ${pool} to ${member}, but its database still lists it as its own`,
        ),
      'own-pool-lost': () =>
        rolledBackMessage(say, 'it added a pool that its database does not have'),
      'own-transfers-lost': ({ member }) =>
        rolledBackMessage(
          say,
          `${member} has records of transfers or durable addresses that this host's database lacks`,
        ),
      'peer-ahead': ({ member, accepted, granted }) =>
        `${member} reports ${accepted} grants accepted from this host, which has made only ${granted}: the state of one of the two was rolled back. This host grants it no more space. ${replaceRestoredAdvice(say)}`,
      'peer-behind': ({ member, accepted, acknowledged }) =>
        `the state of ${member} was rolled back: it acknowledged ${acknowledged} grants from this host and now knows of ${accepted}. This host grants it no more space. ${replaceRestoredAdvice(say)}`,
      'counter-reused': ({ member, prefix }) =>
        `the state of ${member} was rolled back: it reused the number of an earlier grant for ${prefix}. This host rejected the grant. ${replaceRestoredAdvice(say)}`,
      'donor-refuses': ({ member, detail }) =>
        `${member} refuses to grant space to this host (${detail}): the state of one of the two was rolled back. ${replaceRestoredAdvice(say)}`,
    },
  },
  'names-forked': {
    title: 'Hosts disagree on the names of durable=only pools',
    severity: 'critical',
    impact:
      'Two devices may have the same address. Once a change is discarded, the pools allocate only requested addresses until an import.',
    steps: [
      'Start all hosts, so that the history of the majority can replace the other.',
      `${exportDiscardedAdvice(say)} on each host that has this alarm, and compare those names with your devices.`,
      `${say.either('Run `hedgerow addr import FILE --complete`', 'Call import(data, { complete: true })')} with all names that are in use.`,
    ],
    runbook: 'docs/runbooks/name-log.md#alarm-names-forked',
    messages: {
      unsettled: ({ members }) =>
        `this host's history of durable names contradicts that of ${joinNames(members)}, because a state directory was restored or copied. Only a majority of the hosts serves calls. Start all hosts that ${say.name('status')} lists as unreachable`,
      discarded: ({ count }) =>
        `this host replaced its history of durable names with that of the other hosts, and discarded ${pluralize(count, 'name')} that devices may still use. ${exportDiscardedAdvice(say)} on this host to read them`,
      archived: ({ count }) =>
        `this host was forgotten and has joined anew, and its old state has ${pluralize(count, 'name')} that the cluster lacks. Devices may still use those addresses. ${exportDiscardedAdvice(say)} on this host to read them. Then ${say.either('run `hedgerow addr import FILE --complete`', 'call import(data, { complete: true })')} here with all names that are in use`,
    },
  },
  'names-invalid': {
    title: 'A host proposed an invalid change of durable names',
    severity: 'critical',
    impact:
      'This host did not store the change. Calls to the durable=only pools may time out while that host leads.',
    steps: [
      'Stop the agent of the host that the message names, so that another host leads.',
      'Report the message as a bug. Restart this agent to end the alarm.',
    ],
    runbook: 'docs/runbooks/name-log.md#alarm-names-invalid',
    messages: {
      refused: ({ member, detail }) =>
        `this host refused a change of durable names from ${member}: ${detail}. Stop the agent of ${member}, and report this as a bug`,
    },
  },
  wiped: {
    title: 'The run directory lost allocation records',
    severity: 'critical',
    impact:
      'The affected blocks are closed, and the host neither requests nor grants space. Running containers keep their addresses; new ones get addresses until the reserve is used up, but a closed range is not replaced.',
    steps: [
      'Stop all containers on this host, or drain it.',
      'Run `hedgerow run-dir accept-loss`, or reboot the machine.',
      'Exclude the run directory from cleanup jobs such as systemd-tmpfiles.',
    ],
    risk: risks.acceptLoss,
    runbook: 'docs/runbooks/lost-run-directory.md',
    messages: {
      block: ({ pool, prefix }) =>
        `block ${prefix} of pool ${pool} was deleted from the run directory, and containers may still use its addresses. ${acceptLossAdvice}`,
      entries: ({ pool, prefix }) =>
        `allocation records of block ${prefix} of pool ${pool} were deleted from the run directory, so addresses in use may look free. ${acceptLossAdvice}`,
      notes: ({ pool, prefix }) =>
        `the run directory was removed or replaced since boot, and containers may still use addresses of block ${prefix} of pool ${pool}. ${acceptLossAdvice}`,
    },
  },
  storage: {
    title: 'The state database cannot be written',
    severity: 'critical',
    impact:
      'The host cannot open blocks or transfer space. It still allocates from its open blocks, and nothing that depends on the failed write was sent or used.',
    steps: [
      `Read the cause in the alarm, and check the free space${say.either(': `df -h /var/lib/hedgerow`', ' of `stateDir`')}.`,
      'Fix that cause. Do not delete or restore files in the state directory.',
      `The agent retries automatically; confirm with ${say.name('status')}.`,
    ],
    runbook: 'docs/runbooks/storage-failure.md',
    messages: {
      'write-failed': ({ detail }) =>
        `a write to the state database failed (${detail}). This host cannot open blocks or transfer space. The agent retries automatically`,
      'vote-failed': ({ detail }) =>
        `this host cannot store its backup of a host's state (${detail}). Hosts that depend on it may get no new addresses. ${say.Run('doctor')}`,
    },
  },
  clone: {
    title: "Two agents may be using this host's key",
    severity: 'critical',
    impact:
      'Two agents with one key could allocate the same addresses, so the later or suspect one allocates none.',
    steps: [
      'Find the other machine with this state directory, such as a cloned VM or a copied disk.',
      `Stop the copy, ${say.joinAsNew}.`,
      'Restart the agent of the original to clear the alarm.',
      `If the other machine is permanently off, ${say.either('run `hedgerow confirm-disk`', `${say.startOnceWith} \`adopt\``)} instead.`,
    ],
    risk: risks.adopt,
    runbook: 'docs/runbooks/clone.md#alarm-clone',
    messages: {
      'seen-by-guardian': ({ member, start }) =>
        `${member} was in contact with another agent that uses this host's key (start ${start}). That agent may have allocated the same addresses. Stop the copy, ${say.joinAsNew}`,
      'register-written': ({ start, ownStart }) =>
        `another agent with this host's key changed the record of what it owns (start ${start}; this one is ${ownStart}). This agent allocates no new addresses. Stop the copy, ${say.joinAsNew}`,
      disowned: () =>
        `another agent was running with this host's key, so this state directory counts as a clone. It allocates nothing, does not vote, and stays disconnected. If the other machine is permanently off, ${say.startOnceWith} \`adopt\`. Otherwise stop this agent, ${say.joinAsNew}`,
      'no-hello': () =>
        `a connected host ignores this agent, probably because it is talking to another agent with this host's key. This agent cannot become ready. Stop the copy, ${say.joinAsNew}. Do not start it with \`alone\`: that would duplicate addresses`,
      'machine-changed': ({ detail }) =>
        `${detail}: this may be a copy of a running host, so it allocates no new addresses and does not vote. If no other machine runs with this state directory, ${say.startOnceWith} \`adopt\`. Otherwise stop this agent, ${say.joinAsNew}`,
    },
  },
  frozen: {
    title: 'The record of what this host owns is frozen',
    severity: 'critical',
    impact: 'The record accepts no more writes, and the host allocates no new addresses.',
    steps: [
      "Find both agents that use the proposer's key. Stop them, and the containers and agent of this host.",
      `On another host, remove this host: ${say.name('forget NAME')}, and when that is refused, ${say.name(forceForget)}.`,
      `On this machine, ${say.joinAsNew}.`,
    ],
    risk: risks.forceForget,
    runbook: 'docs/runbooks/clone.md#alarm-frozen',
    messages: {
      'conflicting-writes': ({ proposer }) =>
        `${proposer} signed two conflicting changes of what this host owns, so two agents probably share its key. This host allocates no new addresses. Stop the copy; then stop this host, ${say.joinAsNew}`,
    },
  },
  forgotten: {
    title: 'This host was forgotten',
    severity: 'critical',
    impact:
      'Other hosts own its address space and may allocate addresses that its containers still use. It allocates no new addresses.',
    steps: [
      say.either(
        'Stop the containers of this host, then its agent. `hedgerow addr ls` lists them.',
        `Stop ${say.itsUsers}.`,
      ),
      `${say.either('On an operator host', 'Unless you use `replicas`, on another member')}, ${say.run('token create')}.${say.either(` If this host was an operator, ${operatorTokenStep}.`, '')}`,
      `On this machine, ${say.either('run `hedgerow rejoin TOKEN` and start the agent', say.joinAsNew)}.`,
    ],
    risk: risks.rejoin,
    runbook: 'docs/runbooks/returning-node.md',
    messages: {
      forgotten: () => `this host was forgotten: ${rejoinAdvice(say)}`,
      'force-forgotten': () => `this host was force-forgotten by an operator: ${rejoinAdvice(say)}`,
    },
  },
  isolated: {
    title: 'This host has had no quorum for so long that it may have been forgotten',
    severity: 'critical',
    impact:
      'It allocates no new addresses. If it was forgotten, other hosts may allocate the addresses of its containers after the hold-down.',
    steps: [
      `Repair the network, or start the guardians that ${say.name('status --verbose')} lists. The host resumes when they confirm it.`,
      `If that takes long, ${say.run('member ls')} on another host. If it lists this host as forgotten, stop the containers here.`,
      `If the guardians are permanently off, follow the recovery steps of ${say.name('status --verbose')}.`,
    ],
    runbook: 'docs/runbooks/lost-quorum.md',
    messages: {
      'no-quorum': ({ afterMs }) =>
        `this host has had no quorum for ${durationText(afterMs)} (\`forgetAfterMs\`), so the other hosts may have forgotten it. It allocates no new addresses until its guardians confirm it. Repair the network or start the guardians; ${say.name('status')} lists them`,
    },
  },
  abstains: {
    title: 'This host has stopped voting as a guardian',
    severity: 'warning',
    impact:
      'The host allocates normally. The hosts that it guarded have one vote fewer until they have chosen their guardians again.',
    steps: [
      'Make sure that no copy of this host is running.',
      'Restart the agent to clear the alarm.',
      'Wait 10 minutes before you restore another host.',
    ],
    runbook: 'docs/runbooks/restored-disk.md#alarm-abstains',
    messages: {
      'unknown-start': () =>
        "this host's disk is older than what the other hosts know of it, as after a restore or a copy. It has caught up and allocates normally, but has stopped voting as a guardian. Make sure that no copy of it is running, then restart the agent",
    },
  },
  strays: {
    title: 'Containers use addresses that this host does not own',
    severity: 'critical',
    impact:
      'The owner of these blocks may allocate the same addresses. This host allocates no new addresses from them.',
    steps: [
      `${say.Run('addr ls')} to find the containers.`,
      'Stop them. When restarted, they get addresses that this host owns.',
      `Until then, do not ${say.either('run `hedgerow forget NAME --now`', 'call remove() with `now`')} for the previous owner.`,
    ],
    risk: risks.forget,
    runbook: 'docs/runbooks/orphaned-allocations.md',
    messages: {
      'block-unlisted': ({ pool, prefix }) =>
        `block ${prefix} of pool ${pool} was open in the run directory, but this host does not own it, so another host may allocate its addresses. The agent has closed it. Find its containers with ${say.name('addr ls')} and restart them`,
      'blocks-not-owned': () =>
        `containers use addresses in blocks that this host does not own, after a rejoin, a disk rollback or a dispute resolution. The owner may allocate them again. Find the containers with ${say.name('addr ls')} and restart them`,
    },
  },
  checkpoint: {
    title: 'Checkpoints are overdue, or this host cannot follow them',
    severity: 'warning',
    impact:
      'Without checkpoints, the replicated set keeps growing. A host that is behind has stale routes and may not reach its guardians. It then allocates only from its open blocks, for half of the hold-down.',
    steps: [
      `${say.Run('status')} on this host and on two others, and compare their checkpoints.`,
      'If checkpoints are overdue, start or forget the hosts that are missing.',
      `If the alarm names a checkpoint and the others have it, run ${say.cli('checkpoint take ID')} on this host.`,
    ],
    risk: `${risks.takeCheckpoint} ${risks.forget}`,
    runbook: 'docs/runbooks/checkpoint.md',
    messages: {
      overdue: ({ voters, quorum, unreachable }) =>
        `a checkpoint is overdue, so the replicated set keeps growing. It needs the votes of ${quorum} of the ${voters} hosts, and no open dispute. ${unreachable.length > 0 ? `This host does not reach ${joinNames(unreachable)}: start or reconnect each, or forget it if it is permanently off. Also run` : 'Run'} ${say.cli('dispute ls')}`,
      unconfirmed: ({ id, generation }) =>
        `this host is behind the cluster, and too few hosts that it knows confirm checkpoint ${generation}. Check that ${say.name('status')} shows this id on two other hosts, then run ${say.cli(`checkpoint take ${id}`)}`,
      conflict: ({ id, generation }) =>
        `another host has checkpoint ${generation}, which does not follow from this host's. Compare ${say.name('status')} on all hosts. If most show this id, run ${say.cli(`checkpoint take ${id}`)}`,
      undone: ({ member }) =>
        `${member} has a checkpoint that a force-forget undid, so this host refuses it. Power off the force-forgotten machines. Stop ${say.either('the containers and agent of ', '')}${member}, and ${runForget(say, member)} here. Then, on ${member}, ${say.joinAsNew}`,
      'grant-too-old': ({ member, pool, prefix }) =>
        `${member} granted ${prefix} of pool ${pool} so many checkpoints ago that this host cannot tell whether it accepted the grant. It accepts no grants from ${member}, and these addresses are unusable. To recover them, stop ${member}${say.either(' and its containers', '')}, then ${runForget(say, member)} and ${say.either(`\`hedgerow forget --unsafe ${member}\``, 'repeat that with `force`')}`,
      'space-lost': ({ pool, prefix, blocks }) =>
        `the last checkpoint gives ${pluralize(blocks, 'open block')} of this host to another host (first: ${prefix} of pool ${pool}), so addresses may be duplicated. This host allocates no new addresses there. ${say.either('Stop its containers, forget it on another host, and run `hedgerow rejoin TOKEN`', `Stop ${say.itsUsers}, ${say.joinAsNew}. Then call remove() with its old id on another member`)}`,
    },
  },
  revoked: {
    title: "This host's membership was revoked",
    severity: 'critical',
    impact:
      'Other hosts reject its connections and remove their routes to it. Running containers keep their addresses; it allocates no new ones.',
    steps: [
      say.either('Stop the containers of this host, then its agent.', `Stop ${say.itsUsers}.`),
      `On an operator host, ${say.run('forget NAME')} to reclaim its address space.`,
      `If the machine can be trusted again, ${say.joinAsNew} with a new token.`,
    ],
    risk: risks.forget,
    runbook: 'docs/runbooks/compromised-node-or-key.md#a-compromised-node',
    messages: {
      revoked: () =>
        `an authority revoked this host's membership. Running containers keep their addresses; it allocates no new ones. Stop ${say.itsUsers}. To add the machine again, ${say.joinAsNew} with a new token`,
    },
  },
});

/** All alarms of a host. */
export const alarms: Catalogue<AlarmArguments> = alarmsIn(hostTerms);
