// Mutants of durable allocations. Each is killed by a simulation in the agent's testing folder.
import { type Mutant, mutant } from './types.ts';

const agent = '../../node-agent/src';
const addressesFile = `${agent}/containers/rundir/durable.ts`;

function killedBy(test: string, ...parts: Parameters<typeof mutant>): Mutant {
  return { ...mutant(...parts), test: [`${agent}/testing/durable.test.ts`, test] };
}

function inheritanceMutant(test: string, ...parts: Parameters<typeof mutant>): Mutant {
  return { ...mutant(...parts), test: [`${agent}/testing/durableInheritance.test.ts`, test] };
}

export const durable: readonly Mutant[] = [
  killedBy(
    'opens offline blocks',
    'durableOpenedBare',
    'a block opens without the claims of its durable addresses',
    `${agent}/containers/rundir/blocks.ts`,
    'context.prepare?.(block, preparedDir)',
    'undefined',
  ),
  killedBy(
    'random reboots',
    'durableOverwritten',
    'a new binding replaces the others of its block',
    'estate/durable.ts',
    '[...oldEntries, entry]',
    '[entry]',
  ),
  killedBy(
    'until its guardians answer',
    'durableDroppedUnconfirmed',
    'a start drops claims before it has confirmed its register',
    addressesFile,
    'else if (!mayChangeDurable(state)) return false;',
    '',
  ),
  killedBy(
    'on a full disk',
    'durableDroppedPending',
    'a claim is dropped while its write is pending',
    addressesFile,
    ' || this.#pending.has(id)',
    '',
  ),
  killedBy(
    'without guardians',
    'durableRollbackUnseen',
    'a node ignores that its peer knows of later durable addresses',
    'cluster/register/rollback.ts',
    'durableSerial > (estate.durableSerial ?? 0)',
    'false',
  ),
  killedBy(
    '(fault: wipe)',
    'durableNotReopened',
    'a lost block with durable addresses does not open again',
    'cluster/supply/offlineRecord.ts',
    'hasDurableAddress(turn.state, block)',
    'false',
  ),
  killedBy(
    'for a force-forget',
    'durableForgottenUnconfirmed',
    'a forget needs no confirmation of durable addresses',
    'estate/durable.ts',
    'count === 0 || count === confirmedCount',
    'true',
  ),
  killedBy(
    'for a force-forget',
    'durableNotAnnounced',
    'a member does not announce its durable addresses',
    'cluster/members/announce.ts',
    'durableCountToAnnounce(turn)',
    'undefined',
  ),
  inheritanceMutant(
    'after its hold-down',
    'durableNotSealed',
    'a seal drops the bindings that it should carry',
    'estate/recovery.ts',
    '...(keepsDurable && durableFieldsOf(holding)),',
    '',
  ),
  inheritanceMutant(
    'after its hold-down',
    'durableRestedToReserve',
    'a hold-down of a block with bindings ends in the reserve',
    'estate/change.ts',
    'openIfHasBindings(part)',
    'part',
  ),
  inheritanceMutant(
    'after its hold-down',
    'durableNamesDropped',
    'a transfer carries only the hashes of names',
    'estate/durableTransfer.ts',
    '{ durableKeys, durableNames };',
    "{ durableKeys, durableNames: '' };",
  ),
  inheritanceMutant(
    'forget --now',
    'durableArrivesAsReserve',
    'a block with bindings is accepted as reserve',
    'estate/durableTransfer.ts',
    'openIfHasBindings(withUniqueKeys(estate, holding))',
    'withUniqueKeys(estate, holding)',
  ),
  inheritanceMutant(
    'forget --now',
    'durableKeyTwice',
    'an heir stores one key for two addresses',
    'estate/durableTransfer.ts',
    'usedKeys.has(uniqueKey)',
    'false',
  ),
  inheritanceMutant(
    'containers in the block',
    'durableNotSent',
    'a grant message omits the bindings',
    'cluster/exchange/outbox.ts',
    '...durableFieldsOf(entry),',
    '',
  ),
  inheritanceMutant(
    'emptied for the transfer',
    'durableReopenedBare',
    'a closed block opens again without its durable claims',
    '../../node-agent/src/containers/rundir/keeper.ts',
    'context.restore?.(block) === false',
    'false',
  ),
  inheritanceMutant(
    'takes them back',
    'durableNotTakenBack',
    'a take-back drops the bindings',
    'estate/recovery.ts',
    '...durableFieldsOf(entry),',
    '',
  ),
  inheritanceMutant(
    'both the donor and the recipient',
    'durableNotPassedOn',
    'a sealed donor passes a block on without its bindings',
    'estate/recovery.ts',
    ',\n    ...durableFieldsOf(returnedGrant)',
    '',
  ),
  inheritanceMutant(
    'still in transfer',
    'durableTransferUncounted',
    'a force-forget ignores bindings in an outbox',
    'cluster/guarding/durable.ts',
    'countBindings(transfers)',
    '0',
  ),
];
