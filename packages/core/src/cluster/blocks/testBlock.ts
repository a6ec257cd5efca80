/** Puts a block into a given phase, for the tests of this module. */
import type { Cidr } from '../../address/types.ts';
import type { BlockPhase, ProofOfPersist, Turn } from '../state/index.ts';
import { closeBlock } from './close.ts';
import { markLateBlocks, openBlock, openTimeoutMs } from './open.ts';
import { recordFoundBlocks } from './unowned.ts';
import { recordBlockOpened, recordBlockWithdrawn } from './usage.ts';

/** A stand-in for the proof that a write is stored. */
export const storedProof: ProofOfPersist = {} as ProofOfPersist;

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
export function bringToPhase(turn: Turn, phase: OrdinaryPhase, prefix: Cidr): void {
  const [pool] = turn.state.pools.values();
  if (pool === undefined) throw new Error('a node has pools');
  const { name } = pool;
  const open = (): void => {
    openBlock(turn, storedProof, pool, prefix, true);
    recordBlockOpened(turn, name, prefix);
  };
  const setups: Readonly<Record<OrdinaryPhase, () => void>> = {
    found: () => recordFoundBlocks(turn, [{ pool: name, prefix, used: 0 }]),
    opening: () => openBlock(turn, storedProof, pool, prefix, true),
    late: () => {
      setups.found();
      openBlock(turn, storedProof, pool, prefix, false);
      const { env } = turn;
      markLateBlocks({ ...turn, env: { ...env, nowMs: env.nowMs + openTimeoutMs } });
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
      recordBlockWithdrawn(turn, name, prefix);
    },
  };
  setups[phase]();
}
