/** The operations that report on this node's addresses. */
import type { AddressMethods } from '../../contract/addresses.ts';
import { required } from '../../support/options.ts';
import { runInTurns } from '../../support/turns.ts';
import { showAddress, showBlock } from '../addresses/addressViews.ts';
import { durablePoolViews } from '../addresses/durablePoolViews.ts';
import type { MethodContext } from './guard.ts';

/** The methods for addresses that every member has. */
export type AddressReportMethods = Pick<
  AddressMethods,
  'listAddresses' | 'poolCounts' | 'showAddress' | 'showBlock'
>;

/** Creates the agent's methods that report on addresses. */
export function addressReportMethods({ parts, guard }: MethodContext): AddressReportMethods {
  return {
    listAddresses: () => parts.blocks.allocations.list(),
    poolCounts: async () => [
      ...(await runInTurns(parts.blocks.allocations.poolCounts())),
      ...(await durablePoolViews(parts).counts()),
    ],
    showAddress: guard(showAddress, { address: required.string }),
    showBlock: guard(showBlock, { block: required.string }),
  };
}
