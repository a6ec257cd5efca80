// Fixed bugs in addresses that follow names.
import { mutantNamed, type Regression } from './regression.ts';

export const names: readonly Regression[] = [
  mutantNamed('vmPeersNotAsked'),
  mutantNamed('unclaimedStillAwaited'),
  mutantNamed('awaitedOffered'),
  {
    name: 'secondAddressForGuest',
    says: "a VM's second pod gets a new address from a list of names that is out of date",
    patches: [
      {
        file: 'claims/allocation/vmAddresses.ts',
        search: 'if (guest === undefined) return ok([]);',
        replace: 'return ok([]);',
      },
    ],
    test: [
      'claims/allocation/vmAddresses.test.ts',
      'cannot rule out that the VM runs on another host',
    ],
  },
];
