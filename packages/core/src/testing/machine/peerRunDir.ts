/** Takes the place of the run directory on a peer of `openRanges`. It lists no addresses, so a block may have any size. */
import type { Cidr } from '../../address/types.ts';
import type { RunDir, RunEvent } from '../contract/index.ts';

/** A block opens at once, and a range always counts as in use. */
export function peerRunDir(isChosen: (prefix: Cidr) => boolean): RunDir {
  const events: RunEvent[] = [];
  const doNothing = (): void => undefined;
  return {
    aim(goal, pool, prefix, _isNew, _skipsCooldown, _handover, request = 0) {
      if (goal === 'close') return;
      const type = goal === 'withdraw' && !isChosen(prefix) ? 'withdrawn' : 'rangeOpen';
      events.push({ type, pool, prefix, request });
    },
    poll: () => events.splice(0),
    stock: () => [],
    agentStarted() {
      events.length = 0;
      return [];
    },
    setPools: doNothing,
    add: () => undefined,
    del: () => [],
    held: () => [],
    reboot: doNothing,
    wipe: doNothing,
    tidy: doNothing,
    get isWaiting() {
      return events.length > 0;
    },
  };
}
