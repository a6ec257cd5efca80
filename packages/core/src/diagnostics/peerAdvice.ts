/** The advice that differs on a peer of `openRanges`. It has ranges instead of containers. */
import type { AlarmArguments } from './alarms.ts';
import type { Advice } from './types.ts';
import type { WaitingArguments } from './waiting.ts';

type PeerAdvice = Partial<Pick<Advice, 'impact' | 'risk' | 'steps'>>;

/** The risk of every removal of a peer. */
export const peerRemovalRisk =
  'A removed peer can return only as a new one. Its ranges stay unused: pass `now: true` only once nothing on its host uses them.';

const removalAdvice: PeerAdvice = { risk: peerRemovalRisk };

const adviceByCode: Partial<Record<keyof AlarmArguments | keyof WaitingArguments, PeerAdvice>> = {
  acknowledgement: removalAdvice,
  forget: removalAdvice,
  guardians: removalAdvice,
  handover: removalAdvice,
  checkpoint: {
    impact:
      'Without checkpoints, the replicated set keeps growing. A peer that is behind has an outdated list(), but keeps its ranges.',
    risk: `Taking a checkpoint replaces what this peer knows about the others. A wrong one can duplicate ranges. ${peerRemovalRisk}`,
  },
  connection: { ...removalAdvice, impact: 'An unreachable peer keeps its ranges.' },
  dispute: { impact: 'No peer gets a new range from the disputed addresses.' },
  forgotten: {
    impact: 'Other peers may get the ranges of this one.',
    risk: 'The machine returns as a new peer, with other ranges.',
  },
  leaving: { steps: ['Keep this peer and the others running until leave() returns.'] },
  revoked: { ...removalAdvice, impact: 'Other peers reject its connections.' },
  space: {
    ...removalAdvice,
    impact: 'requestRange() fails, and a new peer cannot open.',
    steps: [
      'Call list() to see which peers have the ranges.',
      'Call returnRange() for a range that is unused, or remove() with `now: true` for a peer that is destroyed.',
      'Widen the pool with setPool().',
    ],
  },
  start: { impact: 'The peer keeps its ranges, but gets no new one.' },
};

/** The fields that replace those of an alarm or a waiting entry on a peer, if any. */
export function adviceForPeer(code: string): PeerAdvice {
  return adviceByCode[code as keyof typeof adviceByCode] ?? {};
}
