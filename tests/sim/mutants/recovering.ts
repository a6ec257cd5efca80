// Breakages of what others do with the register of a silent or forgotten owner, and of an owner's new start.
import { type Mutant, mutant, withSituation } from './types.ts';

const recoveryFile = 'estate/recovery.ts';
const sealVetoFile = 'cluster/guarding/sealVeto.ts';
const settleGrantsFile = 'cluster/recovery/settleGrants.ts';
const adoptFile = 'cluster/register/adopt.ts';

export const recoveryMutants: readonly Mutant[] = [
  mutant(
    'reclaimAtOnce',
    "an owner's reserve is reclaimed before the reclaim delay",
    'cluster/members/reachability.ts',
    'return silentMs(turn, member) >= turn.state.tuning.reclaimMs && reachesHalfOfPeers(turn, member);',
    'return reachesHalfOfPeers(turn, member);',
  ),
  mutant(
    'reclaimCommitted',
    'open blocks of a silent owner are reclaimed like reserve',
    recoveryFile,
    ": estate.holdings.filter((each) => each.use === 'reserve');",
    ': estate.holdings;',
  ),
  mutant(
    'reclaimTwice',
    'space that one heir took stays in the estate for a second heir',
    recoveryFile,
    '    holdings: estate.holdings.filter((each) => !reclaimedHoldings.includes(each)),',
    '    holdings: estate.holdings,',
  ),
  withSituation(
    'wronglyForgotten',
    mutant(
      'forgetUnsealed',
      'the estate of a forgotten member is not sealed',
      recoveryFile,
      "  return ok(kind === 'seal' ? { ...estateAfterReclaim, sealed: true } : estateAfterReclaim);",
      '  return ok(estateAfterReclaim);',
    ),
  ),
  mutant(
    'heirDropsFirst',
    "an heir removes space from the dead member's register before accepting it",
    'cluster/recovery/ownTransfers.ts',
    "  if (waitReason !== undefined && (accepted.length === 0 || !isDone)) {\n    return { kind: 'wait', reason: waitReason };\n  }\n  return { kind: 'write', changes: [{ kind: 'acknowledged', to: member, counter }] };",
    "  const last = isDone && waitReason === undefined ? counter : (entries.at(-1)?.counter ?? 0);\n  return { kind: 'write', changes: [{ kind: 'acknowledged', to: member, counter: last }] };",
  ),
  withSituation(
    'acceptedThenDeparted',
    mutant(
      'takeBackAccepted',
      'a donor takes back a grant that a forgotten member had accepted',
      settleGrantsFile,
      '  if (counter <= accepted) return buildAckChange(turn, estate, { to, accepted }, attachVotes);\n',
      '',
    ),
  ),
  mutant(
    'heirOfAnybody',
    "votes of one member's guardians transfer another member's space",
    'ownership/lineage.ts',
    'return record.writers.includes(donorOf(record).member);',
    'return record.writers.includes(donorOf(record).member) || (needsCertificate(record.kind) && record.writers.length > 0);',
  ),
  withSituation(
    'blocksHeldDown',
    mutant(
      'noRest',
      'open blocks of a forgotten member skip the hold-down',
      recoveryFile,
      "(use === 'committed' && needsHoldDown)\n      ? { ...entry, rest: true }\n      : entry;",
      "(use === 'committed' && needsHoldDown) ? { ...entry } : entry;",
    ),
  ),
  withSituation(
    'heirForgottenNow',
    mutant(
      'nowWaivesAll',
      'forget --now also lifts hold-downs that the forgotten member had inherited',
      recoveryFile,
      "use === 'resting' || (use === 'committed' && needsHoldDown)",
      "use !== 'reserve' && needsHoldDown",
    ),
  ),
  withSituation(
    'cutFromOperator',
    mutant(
      'heardUnsaid',
      'a guardian reports contact with the owner only when it should vote, after others have voted',
      sealVetoFile,
      'if (to === answer.owner) return answer;',
      'if (to !== undefined) return answer;',
    ),
  ),
  withSituation(
    'cutFromHeir',
    mutant(
      'heardByHeirOnly',
      'guardians in contact with a forgotten member do not report it',
      'cluster/guarding/departedContact.ts',
      "      if (!registers.isGone(to)) send(turn, to, { type: 'stillHeard', owner });",
      '',
    ),
  ),
  mutant(
    'restEndsAtOnce',
    'a hold-down ends immediately',
    'cluster/blocks/holdDowns.ts',
    'Math.max(holdDownMs, minHoldDownMs(state))',
    '0',
  ),
  withSituation(
    'wronglyForgotten',
    mutant(
      'keepWhatWasTaken',
      'an owner keeps blocks open after it reads that others own them',
      'cluster/blocks/unowned.ts',
      'if (turn.state.isLeaving && !hasBlocks(turn.state)) return;',
      'return;',
    ),
  ),
  {
    name: 'serveFromMemory',
    says: 'a start opens the blocks that its own store names, without asking the guardians',
    patches: [
      {
        file: 'cluster/register/start.ts',
        search: '  openOwnRegister(turn);\n  checkRollbackAtStart',
        replace:
          '  openOwnRegister(turn);\n  if (state.register.proposing !== undefined) { state.booted = true; openAllBlocks(turn, {} as never); }\n  checkRollbackAtStart',
      },
      {
        file: 'cluster/register/start.ts',
        search: "import { isChangePending, queueIntent } from '../writes/index.ts';",
        replace:
          "import { isChangePending, queueIntent } from '../writes/index.ts';\nimport { openAllBlocks } from '../blocks/open.ts';",
      },
    ],
  },
  withSituation(
    'copyTookOver',
    mutant(
      'foreignStart',
      'an agent continues after another start of its member has written to the register',
      adoptFile,
      '  if (bootNonce === state.bootNonce) return;',
      '  if (bootNonce.length > 0) return;',
    ),
  ),
  withSituation(
    'copyBesideOriginal',
    mutant(
      'believeNewStart',
      'guardians accept a new start of an owner whose old process was just in contact',
      'register/acceptor.ts',
      'if (heard === undefined || ballot.proposer !== record.owner) return false;',
      'if (heard === undefined || ballot.proposer !== record.owner || record.ready) return false;',
    ),
  ),
  withSituation(
    'twoGuardiansRolledBack',
    mutant(
      'neverAbstains',
      'a guardian that knows that it was rolled back keeps voting',
      'register/acceptor.ts',
      '      return processQueue(rules, { ...withoutAnswers, suspected: input.reason }, []);',
      '      return processQueue(rules, withoutAnswers, []);',
    ),
  ),
  withSituation(
    'censusBeforeDrop',
    mutant(
      'takeBackAfterCensus',
      'guardians take back a grant to a force-forgotten member after a census has taken its space',
      'cluster/recovery/settleGrants.ts',
      'const isInSet = ensureInReplica(turn, attachVotes(entry.record));',
      `const isInSet = ensureInReplica(turn, attachVotes(entry.record));
      const { body } = entry.record;
      if (env.replica.view.lookup(body.pool, body.prefix)?.record !== recordId(body) && isInSet) {
        const record = signRecord(env.signer, successorOf(body, estate.member, 'take-back'));
        const next = signRecord(env.signer, successorOf(record.body, state.member, 'reclaim'));
        const onward = { to: state.member, counter: (estate.out[state.member] ?? 0) + 1, record: next };
        return { kind: 'takeBack', to, counter, record, onward };
      }`,
    ),
  ),
];

const knownStartsFile = 'cluster/recovery/knownStarts.ts';

export const laterStartMutants: readonly Mutant[] = [
  {
    ...mutant(
      'bootNonceIgnored',
      'a waiting forget removes a member that has started since the order',
      knownStartsFile,
      'known.nonces.includes(bootNonce)',
      'true',
    ),
    mainMixWith: ['returnDuringForget'],
  },
  withSituation(
    'returnsDuringForwardedForget',
    mutant(
      'forwardedAfterStart',
      'a waiting forget is forwarded although the member has started since the order',
      'cluster/recovery/forwardedRequests.ts',
      'if (refusal !== undefined) return closeRequest(turn, request, refusal);',
      '',
    ),
  ),
  withSituation(
    'returnsDuringForwardedForget',
    mutant(
      'missedStartRefused',
      'a new forget is refused for a start that precedes it',
      knownStartsFile,
      'env.nowMs - known.orderedAtMs >= promptReadMs',
      'true',
    ),
  ),
  withSituation(
    'retriedAfterStart',
    mutant(
      'retryCoversStart',
      "a program's retry of a forget counts as a new confirmation",
      'cluster/recovery/checkGuarded.ts',
      'input.isRetry &&',
      'false &&',
    ),
  ),
];
