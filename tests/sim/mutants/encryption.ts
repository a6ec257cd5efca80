// Mutants of the announcement of tunnel keys, which needs feature level 6.
import { type Mutant, mutant, type UnitTest } from './types.ts';

const offerFile = '../../node-agent/src/network/agent/announcing.ts';
const test: UnitTest = [
  '../../node-agent/src/network/agent/announcing.test.ts',
  'announces its tunnel key only once all members can read it',
];

export const encryption: readonly Mutant[] = [
  mutant(
    'tunnelKeyEarly',
    'a node announces its tunnel key while a member cannot read it',
    offerFile,
    'tunnel.key && allSupport(encryptionLevel)',
    'tunnel.key',
  ),
  mutant(
    'tunnelLevelUnused',
    'a node gives up its way back to 0.4.0 although no member encrypts',
    offerFile,
    'tunnel.key === undefined',
    'false',
  ),
  mutant(
    'tunnelKeyNeedsNoLevel',
    'an older agent may join a cluster that has tunnel keys',
    'membership/levels.ts',
    'entry.body.tunnelKey !== undefined',
    'false',
  ),
].map((each) => ({ ...each, test }));
