/** The advice for a full pool. The plugin and the allocator use it too, and do not load the diagnostics catalogue. */

interface FullPoolArgs {
  readonly pool: string;
  readonly hasRanges?: boolean | undefined;
  /** True if the network may use only a part of the pool. */
  readonly isRestricted?: boolean | undefined;
}

/** Names the command that adds addresses. A wider prefix adds nothing to a pool with ranges. */
export function extendPoolAdvice({ pool, hasRanges }: FullPoolArgs): string {
  const command = hasRanges === true ? `set ${pool} range+=FIRST-LAST` : `grow ${pool} CIDR`;
  return `add addresses with \`hedgerow pool ${command}\``;
}

/** How an unknown network gets more addresses. One that names a subnet stays in it when its pool grows. */
export function addAddressesAdvice(args: FullPoolArgs): string {
  const poolAdvice = extendPoolAdvice(args);
  if (args.isRestricted)
    return `widen the network's subnet or range. Only if the pool has no more, first ${poolAdvice}`;
  return args.hasRanges ? poolAdvice : `${poolAdvice}, and widen each network that names a subnet`;
}
