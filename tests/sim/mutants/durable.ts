// Mutants of durable allocations. Each is killed by a simulation in the agent's testing folder.
import { type Mutant, mutant } from './types.ts';

const agent = '../../node-agent/src';
const addresses = `${agent}/rundir/durable.ts`;

function killedBy(test: string, ...parts: Parameters<typeof mutant>): Mutant {
  return { ...mutant(...parts), test: [`${agent}/testing/durable.test.ts`, test] };
}

export const durable: readonly Mutant[] = [
  killedBy(
    'opens offline blocks',
    'durableOpenedBare',
    'a block opens without the claims of its durable addresses',
    `${agent}/rundir/blocks.ts`,
    'context.prepare?.(block, aside)',
    'undefined',
  ),
  killedBy(
    'random reboots',
    'durableOverwritten',
    'a new binding replaces the others of its block',
    'estate/durable.ts',
    '[...before, entry]',
    '[entry]',
  ),
  killedBy(
    'until its guardians answer',
    'durableDroppedUnconfirmed',
    'a start drops claims before it has confirmed its register',
    addresses,
    'else if (!knowsDurable(state)) return false;',
    '',
  ),
  killedBy(
    'on a full disk',
    'durableDroppedPending',
    'a claim is dropped while its write is pending',
    addresses,
    ' || this.#pending.has(id)',
    '',
  ),
  killedBy(
    'without guardians',
    'durableRollbackUnseen',
    'a node ignores that its peer knows of later durable addresses',
    'cluster/register/doubts.ts',
    'durableSerial > (estate.durableSerial ?? 0)',
    'false',
  ),
  killedBy(
    'loss by wipe',
    'durableNotReopened',
    'a lost block with durable addresses does not open again',
    'cluster/supply/offlineMarks.ts',
    'hasDurable(turn.state, block)',
    'false',
  ),
  killedBy(
    'through a guardian',
    'durableForgottenUnconfirmed',
    'a forget needs no confirmation of durable addresses',
    'estate/durable.ts',
    'count === 0 || count === confirmed',
    'true',
  ),
  killedBy(
    'for a force-forget',
    'durableNotAnnounced',
    'a member does not announce its durable addresses',
    'cluster/members/announce.ts',
    'durableNews(turn)',
    'undefined',
  ),
];
