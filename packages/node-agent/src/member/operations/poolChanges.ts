/** The operations that make a change of a pool's properties hold. An authority signs and publishes it between the two. */
import type { PoolMethods } from '../../contract/pools.ts';
import { checkStrictOptions, optional, required } from '../../support/options.ts';
import type { MethodContext } from './guard.ts';
import { PoolChanges } from './ownRestrictions.ts';

/** Creates the agent's methods that prepare and confirm a change of a pool. */
export function poolChangeMethods({
  guard,
  stopSignal,
}: MethodContext): Pick<PoolMethods, 'preparePool' | 'confirmPool'> {
  const poolChanges = new PoolChanges();
  const withStop = (signal = stopSignal): AbortSignal => AbortSignal.any([stopSignal, signal]);
  const prepare: PoolMethods['preparePool'] = guard(
    async (parts, name, changes, writer, options = {}) => {
      const checked = checkStrictOptions(options, {
        isRetry: optional.boolean,
        signal: optional.signal,
      });
      if (!checked.ok) return checked;
      const { isRetry = false, signal } = options;
      return poolChanges.prepare(parts, {
        name,
        changes,
        writer,
        isRetry,
        signal: withStop(signal),
      });
    },
    {
      name: required.string,
      changes: required.strings,
      writer: required.string,
      options: optional.object,
    },
  );
  const confirm: PoolMethods['confirmPool'] = guard(
    (parts, attempt, signal) => poolChanges.confirm(parts, attempt, withStop(signal)),
    { attempt: required.object, signal: optional.signal },
  );
  return {
    preparePool: async (...args) => prepare(...args),
    confirmPool: async (...args) => confirm(...args),
  };
}
