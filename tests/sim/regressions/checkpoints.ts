// Fixed bugs in checkpoints and retirement.
import { mutantNamed, type Regression } from './regression.ts';

export const checkpoints: readonly Regression[] = [
  { ...mutantNamed('storeBeforeRescue'), fix: 'ccafea15' },
  { ...mutantNamed('cutBeforeRescue'), fix: 'ccafea15' },
  { ...mutantNamed('checkpointAsIfJoining'), fix: '326832e3' },
  {
    name: 'checkpointDropsRevocation',
    says: 'a node forgets a revocation when it takes a checkpoint in which its clone has used that log position',
    patches: [
      {
        file: 'cluster/checkpoints/adopt.ts',
        search: 'carryOverFor(turn.env.replica, successor)',
        replace: 'undefined',
      },
    ],
    test: ['cluster/checkpoints/adopt.test.ts', 'keeps a revocation that the checkpoint lacks'],
  },
  {
    name: 'quorumByForgetting',
    says: 'each side of a partition decides a checkpoint after it forgets a few members of the other',
    patches: [
      {
        file: 'cluster/checkpoints/vote.ts',
        search: ' && hasPreviousMajority(turn, passes)',
        replace: '',
      },
    ],
    test: [
      'cluster/checkpoints/checkpoints.test.ts',
      "needs a majority of the previous checkpoint's voters",
    ],
  },
  {
    name: 'retiredCountsAsAccepted',
    says: 'a grant that a take-back published counts as accepted by its retired recipient',
    fix: '7d38c949',
    patches: [
      { file: 'cluster/recovery/settleGrants.ts', search: ' && owner !== to', replace: '' },
    ],
    test: [
      'cluster/exchange/generations.test.ts',
      'keeps a grant that is only published, as after an unfinished take-back',
    ],
  },
  {
    name: 'votedBaseDisplaced',
    says: 'counting signatures recomputes bases, which displaces the one with votes',
    fix: '37d50672',
    patches: [
      {
        file: 'cluster/checkpoints/vote.ts',
        search: 'checkpointState(turn).voters.get(proposal.id) ?? ',
        replace: '',
      },
    ],
    test: ['cluster/checkpoints/vote.test.ts', 'still knows the voters'],
  },
  {
    name: 'retiredRepeatsHello',
    says: 'a retired node sends a hello at every heartbeat',
    fix: 'de2a6dc3',
    patches: [
      {
        file: 'cluster/reducer/connections.ts',
        search: ' && !isRetired(turn.env.replica, turn.state.member)',
        replace: '',
      },
    ],
    test: ['cluster/reducer/connections.test.ts', 'stops repeating its hello'],
  },
  {
    name: 'retiredRepeatsNotice',
    says: 'a retired node announces its checkpoint at every heartbeat',
    fix: 'de2a6dc3',
    patches: [
      {
        file: 'cluster/checkpoints/notices.ts',
        search: 'id === undefined || isRetired(env.replica, state.member)',
        replace: 'id === undefined',
      },
    ],
    test: ['cluster/checkpoints/notices.test.ts', 'tells its peers which checkpoint it has'],
  },
  {
    name: 'censusBehindOneSponsor',
    says: 'a node that is behind force-forgets the only members that it knows, if one sponsor admitted all voters',
    patches: [
      {
        file: 'cluster/state/checkpoints.ts',
        search: 'state.checkpoints?.offered !== undefined',
        replace: 'isSetOutdated(state)',
      },
    ],
    test: [
      'cluster/checkpoints/checkpoints.test.ts',
      'keeps that node from force-forgetting others',
    ],
  },
  {
    name: 'withdrawnCalledLost',
    says: 'a node reports as duplicated a block that it released and another member reclaimed',
    patches: [
      {
        file: 'cluster/blocks/disputes.ts',
        search: "state.blocks.get(blockKey(pool, prefix))?.phase !== 'withdrawn'",
        replace: 'true',
      },
    ],
    test: ['cluster/blocks/disputes.test.ts', '(phase: withdrawn)'],
  },
  {
    name: 'gossipAfterRetirement',
    says: 'a node crashes when it gossips an update after a checkpoint has retired it',
    patches: [
      {
        file: 'replica/coreReplica.ts',
        search: 'log.next(client) < first.clock',
        replace: 'false',
      },
    ],
    test: ['cluster/replication/gossip.test.ts', 'a retired node can still encode'],
  },
  {
    name: 'firstCheckpointAmongJoining',
    says: 'joining nodes that know only each other decide a first checkpoint of their own',
    patches: [
      {
        file: 'cluster/checkpoints/vote.ts',
        search: 'return knowsCheckpointHistory(turn);',
        replace: 'return true;',
      },
    ],
    test: ['cluster/checkpoints/vote.test.ts', 'only once it knows of a founder'],
  },
  {
    name: 'firstCheckpointDespiteOffer',
    says: 'a node that cannot confirm the first checkpoint decides another with the members that it admits',
    patches: [
      {
        file: 'cluster/checkpoints/vote.ts',
        search: 'if (hasUnadoptedCheckpoint(state)) return false;',
        replace: '',
      },
    ],
    situation: 'founderMissesFirst',
  },
  {
    name: 'lostCheckpointStaysOffered',
    says: 'a node never votes on the first checkpoint after a peer has lost the one that it offered',
    patches: [{ file: 'cluster/checkpoints/notices.ts', search: ' && !hasReported', replace: '' }],
    test: ['cluster/checkpoints/checkpoints.test.ts', 'until no peer offers it'],
  },
  {
    name: 'guardiansBeforeCheckpoint',
    says: "nodes that join together become each other's guardians, and then need an operator to take the checkpoint",
    patches: [
      {
        file: 'cluster/register/guardians.ts',
        search: 'if (awaitsCheckpoint(turn)) return;',
        replace: '',
      },
    ],
    situation: 'joinTogether',
  },
  {
    name: 'rejectedBasesRecomputed',
    says: 'a node computes the bases that it has rejected again at every heartbeat',
    patches: [
      {
        file: 'cluster/checkpoints/vote.ts',
        search: 'slice.rejected?.has(proposal.id) || ',
        replace: '',
      },
    ],
    test: ['cluster/checkpoints/checkpoints.test.ts', 'have their base computed only once'],
  },
  {
    name: 'outdatedBasesComputed',
    says: 'a node computes every proposal from before the latest join',
    patches: [
      {
        file: 'cluster/checkpoints/vote.ts',
        search: ' || proposalPredatesMember(turn, proposal)',
        replace: '',
      },
    ],
    test: ['cluster/checkpoints/checkpoints.test.ts', 'a member has joined since'],
  },
  {
    name: 'hopelessBasesComputed',
    says: 'a node computes a base to count supporters that cannot be a quorum',
    patches: [
      {
        file: 'cluster/checkpoints/vote.ts',
        search: '!areFewPreviousVoters(turn, nonSupporters)',
        replace: 'false',
      },
    ],
    test: ['cluster/checkpoints/checkpoints.test.ts', 'a member has joined since'],
  },
  {
    name: 'noProposerWithoutGuardians',
    says: 'no member proposes a checkpoint once forgotten guardians have left each of them without a quorum',
    patches: [
      {
        file: 'cluster/checkpoints/vote.ts',
        search: '|| mayBeCutOff(turn)',
        replace: '|| !hasOwnQuorum(turn.state)',
      },
    ],
    test: ['cluster/checkpoints/checkpoints.test.ts', 'left every member without a quorum'],
  },
  {
    name: 'checkpointWithoutProposerReported',
    says: 'L11 expects a checkpoint although no running member has a quorum of guardians',
    patches: [
      {
        file: 'testing/checkers/boundedStorage.ts',
        search: 'lacksProposer(cluster, replica)',
        replace: 'false',
      },
    ],
    test: ['../../../tests/sim/mainMix.slow.test.ts', 'no member can propose'],
  },
  {
    name: 'supportedCheckpointReported',
    says: 'L11 expects a checkpoint although a quorum supports one that too few running voters can decide',
    patches: [
      {
        file: 'testing/checkers/boundedStorage.ts',
        search: 'votes.size > 0 || supportCount >= quorum',
        replace: 'votes.size > 0',
      },
    ],
    situation: 'supportedWithoutVotes',
  },
];
