/** Whether some container of this machine has an address, wherever its namespace is kept. */
import type { addressesHere } from './addressesHere.ts';

/** Why the container of an address may live, or undefined. An ADD that never got to its end has no address. */
export type Living = (address: string | undefined) => Promise<string | undefined>;

/** Looks at the machine when it is first asked, and not again. */
export function createLiving(look: typeof addressesHere): Living {
  let found: ReturnType<typeof addressesHere> | undefined;
  return async (address) => {
    if (address === undefined) return undefined;
    found ??= look();
    const here = await found;
    if (!here.ok) return here.error.message;
    return here.value.has(address) ? 'a container has its address' : undefined;
  };
}
