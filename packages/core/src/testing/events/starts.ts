/** The ways in which an operator stops and starts an agent. */
import { featureLevel } from '../../membership/levels.ts';
import type { FaultEvent, StartWords } from '../contract/index.ts';
import { canLose } from '../truth/index.ts';
import { type EventFault, fault } from './define.ts';
import { nodeAt } from './pick.ts';

/** The time that a stopping agent gets to send its last messages, in milliseconds. */
const lastWordsMs = 5;

/** An agent stops cleanly, and starts again. */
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

/**
 * An agent restarts after an upgrade. Only its announced feature level changes, because every simulated node runs this
 * build's code.
 */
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
    // The restarted node will stop voting, so skip the fault if a register that it guards would lose its quorum.
    if (!isHarmless && !canLose(cluster, node)) return undefined;
    node.crash(name, false);
    cluster.after(downMs, () => node.start(words));
    return `the agent of ${node.name} restarts ${says}`;
  });
}

/** An operator passes `--alone` although other members run. That is harmless, because no disk was rolled back. */
export const alone: FaultEvent = restart('alone', { isAlone: true }, 'with --alone', true);

/** The agent restarts, and suspects that its database was rolled back or copied. */
export const suspect: FaultEvent = restart(
  'suspect',
  { suspicion: 'the machine is another one' },
  'with a suspicion',
  false,
);
