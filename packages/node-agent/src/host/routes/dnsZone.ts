/**
 * Moves DNS queries to a new conntrack zone after a repair of their rules. A query that passed while the redirect was
 * missing leaves an entry without it, and a client that keeps its socket, as nginx does, would use that entry forever.
 * A new zone makes the kernel decide again, and needs no `conntrack` program.
 */
import { randomInt } from 'node:crypto';
import { type KernelAccess, outputOf } from './access.ts';

/** The rules are first written with this zone. */
export const firstDnsZone = 4710;
const zoneCount = 1000;
const zoneOption = /(?<=--zone-orig )\d+/;

/**
 * Returns the changes to the raw table that give a new zone to the rules whose comment contains `mark`. The comments
 * stay, so the rules still count as in place.
 */
export async function dnsZoneChanges(
  kernel: KernelAccess,
  program: string,
  mark: string,
): Promise<readonly string[]> {
  const listing = outputOf(`${program}-save`, await kernel.run(`${program}-save`, []));
  const lines = /^\*raw$(?:\n[^*].*)*/m.exec(listing)?.[0].split('\n') ?? [];
  const used = lines.map((line) => Number(zoneOption.exec(line)?.[0]));
  let zone = firstDnsZone;
  while (zone === firstDnsZone || used.includes(zone)) zone = firstDnsZone + randomInt(zoneCount);
  return ['OUTPUT', 'PREROUTING'].flatMap((chain) =>
    lines
      .filter((line) => line.startsWith(`-A ${chain} `))
      .map((line) => line.slice(`-A ${chain} `.length))
      .flatMap((text, at) =>
        text.includes(mark) && zoneOption.test(text)
          ? [
              `-D ${chain} ${text}`,
              `-I ${chain} ${at + 1} ${text.replace(zoneOption, String(zone))}`,
            ]
          : [],
      ),
  );
}
