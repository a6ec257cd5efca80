/** How an agent may be stopped and started by whoever looks after it. */
import { featureLevel } from '../../membership/levels.ts';
import type { FaultEvent, StartWords } from '../contract/index.ts';
import { canLose } from '../truth/index.ts';
import { type EventFault, fault } from './define.ts';
import { nodeAt } from './pick.ts';

/** What the last words of an agent need to get out, milliseconds. */
const lastWordsMs = 5;

/** An agent is stopped in good order, and started again. */
export const stop: FaultEvent = fault('stop', (cluster, [pick, downMs = 0]) => {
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
});

/** Only the announced level changes: every simulated node runs this build's code. */
export const upgrade: FaultEvent = fault('upgrade', (cluster, args) => {
  const node = nodeAt(cluster, args[0]);
  if (node.featureLevel === featureLevel || !stop.play(cluster, args)) return undefined;
  node.featureLevel = featureLevel;
  return `the agent of ${node.name} is stopped for an upgrade`;
});

function restart(
  name: EventFault,
  words: StartWords,
  says: string,
  isHarmless: boolean,
): FaultEvent {
  return fault(name, (cluster, [pick, downMs = 0]) => {
    const node = nodeAt(cluster, pick);
    if (!node.isUp) return undefined;
    // It stops being a guardian: for all whose registers it keeps this is as if its disk were lost.
    if (!isHarmless && !canLose(cluster, node)) return undefined;
    node.crash(name, false);
    cluster.after(downMs, () => node.start(words));
    return `the agent of ${node.name} restarts ${says}`;
  });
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
