/** Builds other members' updates, for tests of how a node receives entries of the replicated set. */
import { fakeVerify } from '../../crypto/index.ts';
import type { SignedEntry } from '../../entries/types.ts';
import { genesisRecords } from '../../membership/genesis.ts';
import { createLedger, createPlainReplica } from '../../replica/index.ts';
import type { Update } from '../../replica/types.ts';
import { genesis, network } from './testEntries.ts';

/** Returns a function that publishes entries as this member. Each call yields the next update of its new log. */
export function createPublisher(member: string): (...entries: readonly SignedEntry[]) => Update {
  const verify = fakeVerify;
  const ledger = createLedger({ network, roots: genesisRecords(genesis), verify, trust: genesis });
  const replica = createPlainReplica({ network, member, storeId: 's', verify, ledger });
  return (...entries) => {
    const update = replica.prepare(entries);
    if (update === undefined) throw new Error('nothing of it is new');
    replica.receive(update);
    return update;
  };
}
