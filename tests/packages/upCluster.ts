// A cluster of booted systemd hosts, set up as in the quick start.

import type { BareHost } from './bareHost.ts';

/**
 * Runs `hedgerow up` on the first host, and the line that it prints on the second. Both must have the package installed.
 * `optionsOf` returns further options for host 1 or 2.
 */
export async function upCluster(
  first: BareHost,
  second: BareHost,
  optionsOf: (host: 1 | 2) => string = () => '',
): Promise<void> {
  const printed = await first.sh(`hedgerow up ${optionsOf(1)}`);
  const line = /^ {2}hedgerow up \S{40,}/m.exec(printed)?.[0];
  if (line === undefined) throw new Error(`up printed no line for the next host:\n${printed}`);
  await second.sh(`${line} ${optionsOf(2)}`);
}
