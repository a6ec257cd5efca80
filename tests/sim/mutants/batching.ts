// Breakages of gossip batches.
import { type Mutant, mutant, shownIn } from './types.ts';

const batches = 'cluster/replication/batches.ts';
const decides = 'if (this.#window.sent <= gossipPace.atOnce) this.#send(to);';

export const batching: readonly Mutant[] = [
  mutant(
    'batchNeverSent',
    'a batch of gossip is sent only when it is full',
    batches,
    'for (const to of [...this.#waiting.keys()]) this.#send(to);',
    '',
  ),
  mutant('batchWhenQuiet', 'a quiet node delays gossip', batches, decides, 'if (false) {}'),
  mutant(
    'noBatchUnderLoad',
    'a node under load forwards each update in its own message',
    batches,
    decides,
    'if (true) this.#send(to);',
  ),
].map((each) => shownIn('gossipBurst', each));
