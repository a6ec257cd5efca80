/** How an agent may be stopped and started by whoever looks after it. */
import { featureLevel } from '../../membership/levels.ts';
import type { Chance, FaultEvent, FaultName, StartWords } from '../contract/index.ts';
import { canLose } from '../truth/index.ts';
import { nodeAt, rateOf } from './pick.ts';

const draw = (random: Chance): readonly number[] => [
  random.below(1024),
  Math.round(random.scaled(10, 120_000)),
];

/** What the last words of an agent need to get out, milliseconds. */
const lastWordsMs = 5;

/** An agent is stopped in good order, and started again. */
export const stop: FaultEvent = {
  name: 'stop',
  hourly: rateOf('stop'),
  draw,
  play(cluster, [pick, downMs = 0]) {
    const node = nodeAt(cluster, pick);
    if (!node.isUp) return undefined;
    const { life } = node;
    node.take({ type: 'stopping' });
    cluster.after(lastWordsMs, () => {
      if (life !== node.life) return;
      node.crash('stop', false);
      cluster.after(downMs, () => node.start());
    });
    return `the agent of ${node.name} is stopped for ${downMs} ms`;
  },
};

/** Only the announced level changes: every simulated node runs this build's code. */
export const upgrade: FaultEvent = {
  name: 'upgrade',
  hourly: rateOf('upgrade'),
  draw,
  play(cluster, args) {
    const node = nodeAt(cluster, args[0]);
    if (node.featureLevel === featureLevel || !stop.play(cluster, args)) return undefined;
    node.featureLevel = featureLevel;
    return `the agent of ${node.name} is stopped for an upgrade`;
  },
};

function restart(
  name: FaultName,
  words: StartWords,
  says: string,
  isHarmless: boolean,
): FaultEvent {
  return {
    name,
    hourly: rateOf(name),
    draw,
    play(cluster, [pick, downMs = 0]) {
      const node = nodeAt(cluster, pick);
      if (!node.isUp) return undefined;
      // It stops being a guardian: for all whose registers it keeps this is as if its disk were lost.
      if (!isHarmless && !canLose(cluster, node)) return undefined;
      node.crash(name, false);
      cluster.after(downMs, () => node.start(words));
      return `the agent of ${node.name} restarts ${says}`;
    },
  };
}

/** An operator says wrongly that no other member is left to ask. No disk went back, so this harms nobody. */
export const alone: FaultEvent = restart('alone', { isAlone: true }, 'with --alone', true);

/** The store suspects itself. */
export const suspect: FaultEvent = restart(
  'suspect',
  { suspicion: 'the machine is another one' },
  'with a suspicion',
  false,
);
