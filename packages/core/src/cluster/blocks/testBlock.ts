/** Puts a block into a given phase, for the tests of this module. */
import type { Cidr } from '../../address/types.ts';
import type { BlockPhase, Durable, Turn } from '../state/index.ts';
import { noteFound } from './letGo.ts';
import { openBlock, openingDue, openingMs } from './open.ts';
import { closeBlock } from './shut.ts';
import { noteOpened, noteWithdrawn } from './usage.ts';

/** A stand-in for the proof that a write is stored. */
export const stored: Durable = {} as Durable;

type OrdinaryPhase = Exclude<BlockPhase, 'lent' | 'borrowed'>;

/** All phases that a block goes through outside a handover. */
export const phases: readonly OrdinaryPhase[] = [
  'found',
  'opening',
  'late',
  'open',
  'withdrawing',
  'closed',
  'lost',
  'withdrawn',
];

/** Brings an empty block into `phase`, by the same transitions as on a running node. */
export function bring(turn: Turn, phase: OrdinaryPhase, prefix: Cidr): void {
  const [pool] = turn.state.pools.values();
  if (pool === undefined) throw new Error('a node has pools');
  const { name } = pool;
  const open = (): void => {
    openBlock(turn, stored, pool, prefix, true);
    noteOpened(turn, name, prefix);
  };
  const ways: Readonly<Record<OrdinaryPhase, () => void>> = {
    found: () => noteFound(turn, [{ pool: name, prefix, used: 0 }]),
    opening: () => openBlock(turn, stored, pool, prefix, true),
    late: () => {
      ways.found();
      openBlock(turn, stored, pool, prefix, false);
      const { env } = turn;
      openingDue({ ...turn, env: { ...env, nowMs: env.nowMs + openingMs } });
    },
    open,
    withdrawing: () => {
      open();
      closeBlock(turn, 'spare', name, prefix);
    },
    closed: () => {
      open();
      closeBlock(turn, 'doubt', name, prefix);
    },
    lost: () => {
      open();
      closeBlock(turn, 'foreign', name, prefix);
    },
    withdrawn: () => {
      open();
      closeBlock(turn, 'spare', name, prefix);
      noteWithdrawn(turn, name, prefix);
    },
  };
  ways[phase]();
}
