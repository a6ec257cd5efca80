/**
 * Keeps the one nftables table that has the tunnel filter, the pool filter, the rules between pools, the resets for
 * free addresses, the segment clamp and the DNS rules.
 *
 * The table has one of two names, depending on its sections. They are those of 0.8.0, which after a downgrade would
 * neither update nor remove a table of another name.
 */
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import type { KernelAccess } from '../kernel/access.ts';
import { type NftTable, nftArguments, planAtomicTables, planTables } from '../kernel/nftables.ts';
import type { Repair } from '../kernel/repair.ts';
import { type RuleSection, tableFromSections } from '../kernel/sections.ts';
import type { KernelState } from '../state.ts';
import { deviceExists } from '../tunnel/device.ts';

/** The table could not be written with all its sections. */
export class IncompleteFilterError extends Error {
  /** True if the tunnel's port may be open to other machines. */
  readonly lacksTunnelFilter: boolean;
  /** True if the table was written with the rules between pools. */
  readonly hasSeparation: boolean;

  constructor(message: string, lacksTunnelFilter: boolean, hasSeparation = false) {
    super(message);
    this.lacksTunnelFilter = lacksTunnelFilter;
    this.hasSeparation = hasSeparation;
  }
}

/** Returns the table's sections by the name that messages use. Those that the agent does not manage are undefined. */
export function sectionsOf(state: KernelState): Readonly<Record<string, RuleSection | undefined>> {
  return {
    'tunnel filter': state.tunnel?.filter,
    'pool filter': state.poolFilter,
    'rules between pools': state.separation,
    'resets for free addresses': state.resets,
    'segment clamp': state.clamp,
    'DNS rules': state.dns,
  };
}

/** Plans the repair of the table. An agent that manages no section reads nothing, unless it has a tunnel to remove. */
export async function planPacketFilter(
  kernel: KernelAccess,
  state: KernelState,
): Promise<readonly Repair[]> {
  const sections = Object.values(sectionsOf(state)).filter((section) => section !== undefined);
  if (sections.length === 0 && !deviceExists(kernel, tunnelDeviceName(state.network))) return [];
  const repairs = await planAtomicTables(kernel, tablesOf(state, sections));
  const { firewall, betweenPools } = state;
  // If the agent has stopped managing the firewall, the rules between pools reach their own table before they leave this one.
  const movedTables =
    repairs.length > 0 && !firewall && betweenPools?.chains.length ? [betweenPools] : [];
  return [
    ...(await planTables(kernel, movedTables)),
    ...repairs.map(({ changes, apply }) => ({
      changes,
      apply: () => apply().catch((error: Error) => writeSupportedSections(kernel, state, error)),
    })),
  ];
}

/** Returns the table, and an empty one for its other name. */
function tablesOf(
  { network, tunnel }: KernelState,
  sections: readonly RuleSection[],
): readonly NftTable[] {
  const isTunnelOnly = sections.every((each) => each === tunnel?.filter || isEmpty(each));
  const activeSuffix = isTunnelOnly ? '' : '_dns';
  return ['', '_dns'].map((suffix) =>
    tableFromSections(
      `${tunnelDeviceName(network)}${suffix}`,
      suffix === activeSuffix ? sections : [],
    ),
  );
}

function isEmpty(section: RuleSection): boolean {
  return tableFromSections('', [section]).chains.length === 0;
}

/**
 * Writes the table without the sections that nft refuses, so that a missing kernel module costs only the rules that need
 * it. Always rejects with `IncompleteFilterError`.
 */
async function writeSupportedSections(
  kernel: KernelAccess,
  state: KernelState,
  failure: Error,
): Promise<never> {
  const supported: RuleSection[] = [];
  const refused: string[] = [];
  for (const [name, section] of Object.entries(sectionsOf(state))) {
    if (section === undefined || isEmpty(section)) continue;
    if (await isSectionRefused(kernel, section)) refused.push(name);
    else supported.push(section);
  }
  const { tunnel } = state;
  if (refused.length === 0 || supported.length === 0)
    throw new IncompleteFilterError(failure.message, tunnel !== undefined);
  try {
    for (const { apply } of await planAtomicTables(kernel, tablesOf(state, supported)))
      await apply();
  } catch (error) {
    throw new IncompleteFilterError((error as Error).message, tunnel !== undefined);
  }
  throw new IncompleteFilterError(
    `the kernel refuses the ${refused.join(' and the ')}: ${failure.message}`,
    tunnel !== undefined && !supported.includes(tunnel.filter),
    supported.some((section) => section === state.separation),
  );
}

/**
 * False if nft could not run or lacked resources, because a transient fault must not remove rules that are in force.
 */
async function isSectionRefused(kernel: KernelAccess, section: RuleSection): Promise<boolean> {
  const trialArgs = nftArguments(tableFromSections('hedgerow_trial', [section]));
  const { status, stderr } = await kernel.run('nft', ['--check', ...trialArgs]);
  return status !== 0 && /Error: (?!.*(memory|buffer|busy))/.test(stderr);
}
