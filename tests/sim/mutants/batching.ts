// Breakages of gossip batches.
import { type Mutant, mutant, withSituation } from './types.ts';

const batchesFile = 'cluster/replication/batches.ts';
const sendCondition = 'if (this.#window.sent <= gossipLimits.atOnce) this.#send(to);';

export const batchMutants: readonly Mutant[] = [
  mutant(
    'batchNeverSent',
    'a batch of gossip is sent only when it is full',
    batchesFile,
    'for (const to of [...this.#pendingBatches.keys()]) this.#send(to);',
    '',
  ),
  mutant(
    'batchWhenQuiet',
    'a quiet node delays gossip',
    batchesFile,
    sendCondition,
    'if (false) {}',
  ),
  mutant(
    'noBatchUnderLoad',
    'a node under load forwards each update in its own message',
    batchesFile,
    sendCondition,
    'if (true) this.#send(to);',
  ),
].map((each) => withSituation('gossipBurst', each));
