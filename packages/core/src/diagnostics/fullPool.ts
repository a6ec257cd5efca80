/**
 * The pool that a message reports as full. This module imports nothing, so that the allocator and the Docker driver can
 * use it without loading the diagnostics catalogue.
 */

interface FullPoolArgs {
  readonly pool: string;
  readonly hasRanges?: boolean | undefined;
}

/** Names the command that adds addresses. A wider prefix adds nothing to a pool with ranges. */
export function addAddressesAdvice({ pool, hasRanges }: FullPoolArgs): string {
  const command = hasRanges === true ? `set ${pool} range+=FIRST-LAST` : `grow ${pool} CIDR`;
  return `add addresses with \`hedgerow pool ${command}\``;
}
