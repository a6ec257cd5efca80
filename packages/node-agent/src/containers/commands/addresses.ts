/** `hedgerow addr`: inspect and release this node's addresses. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { compareAddress, prefixOf } from '@hedgerow/core/address';
import { callAgent } from '../../api/index.ts';
import { printAnswer } from '../../cli/agentCalls.ts';
import type { CommandSpec } from '../../cli/commands/types.ts';
import { alreadyPrintedCode, printResult } from '../../cli/output.ts';
import { table, tableWithHeader } from '../../cli/text/terminal.ts';
import type {
  AddressDetail,
  AddressHolder,
  AddressReport,
  DroppedName,
  GcReport,
  LeakReport,
  ReleaseReport,
} from '../../contract/addresses.ts';
import type {
  AddressPage,
  ClusterAddress,
  ClusterAddressDetail,
} from '../../contract/clusterView.ts';
import type { DurableList } from '../../contract/durable.ts';
import { durableOnlyAddressRow } from '../../contract/sharedRows.ts';
import {
  containerText,
  missingMemberText,
  staleDurableNamesText,
} from '../../member/wording/clusterTexts.ts';
import {
  isMac,
  isUnnamed,
  unnamedContainerHint,
  withDockerNames,
} from '../../runtimes/commands/dockerNames.ts';
import { matchesName, withPrefixLength } from '../../support/addresses.ts';
import { nameOrId, plural, printable, roundedDurationText, shortId } from '../../support/text.ts';

const commandGroup = 'addr';

/** `hedgerow addr ls` */
const addrLs: CommandSpec = {
  group: commandGroup,
  usage: 'ls',
  help: 'list the addresses allocated on this host, or on all hosts',
  setUp: (command) => {
    command
      .option('--all', 'ask all hosts, and name those that do not reply')
      .option(
        '--name <text>',
        'only those whose name, container, network or address contains this',
      );
  },
  async run(context) {
    const { all, name } = context.command.opts<{ all?: boolean; name?: string }>();
    const { run } = context.config;
    if (all) {
      const listed = await listCluster(run, name);
      if (!listed.ok) return listed;
      const { addresses, missing } = listed.value;
      printResult(context, addresses, () => clusterText(printable(listed.value)));
      const mayLackName = addresses.some(isUnnamed) || (name && addresses.length === 0);
      if (mayLackName && !context.config.json) context.io.err(unnamedContainerHint);
      if (missing.length === 0) return ok(undefined);
      // Fail if the list is incomplete, so that a script cannot mistake it for the whole. With `--json`, also name the
      // missing members on stderr.
      if (context.config.json)
        for (const each of printable(missing))
          context.io.err(`warning: ${missingMemberText(each)}`);
      return refuse(alreadyPrintedCode, 'The list is incomplete.');
    }
    const local = await callAgent(run, 'GET /v1/addresses');
    if (!local.ok) return local;
    const namedRows: typeof local.value = await withDockerNames(local.value);
    const durableOnlyNames = await listSharedNames(run);
    if (!durableOnlyNames.ok) return durableOnlyNames;
    if (durableOnlyNames.value.stale) context.io.err(`warning: ${staleDurableNamesText}`);
    const rows = [
      ...namedRows,
      ...durableOnlyNames.value.allocations.map(durableOnlyAddressRow),
    ].filter((row) => matchesName(row, name ?? ''));
    const noMatchText = (): string =>
      'no address on this host matches; add --all to search all hosts';
    return printResult(context, rows, name && rows.length === 0 ? noMatchText : addressesText);
  },
};

/** Lists the durable allocations of all `durable=only` pools. Every node has a copy of them, which may be stale. */
async function listSharedNames(run: string): Promise<Result<DurableList>> {
  const all = await callAgent(run, 'GET /v1/pools');
  if (!all.ok) return all;
  const pools = all.value.filter((pool) => pool.durable).map((pool) => pool.name);
  if (pools.length === 0) return ok({ allocations: [], stale: false });
  return callAgent(run, 'POST /v1/durable/find', { pools, allowStale: true });
}

/** Fetches all pages of the cluster's addresses, and joins them in address order. */
async function listCluster(run: string, name?: string): Promise<Result<AddressPage>> {
  const pages: AddressPage[] = [];
  do {
    const cursor = pages.at(-1)?.next;
    const page = await callAgent(run, 'GET /v1/cluster/addresses', { name, cursor });
    if (!page.ok) return page;
    pages.push(page.value);
  } while (pages.at(-1)?.next !== undefined);
  const addresses = pages
    .flatMap((page) => page.addresses)
    .map((row) => ({ row, key: prefixOf(withPrefixLength(row.address)) }))
    .sort((a, b) => compareAddress(a.key, b.key))
    .map(({ row }) => row);
  const missing = pages.flatMap((page) => page.missing);
  return ok({ addresses: await withDockerNames(addresses), missing });
}

function clusterText({ addresses, missing }: AddressPage): string {
  return [
    addresses.length === 0 ? 'no addresses found' : addressesText(addresses),
    ...missing.map((each) => `The list is incomplete: ${missingMemberText(each)}.`),
  ].join('\n');
}

/** `hedgerow addr show` */
const addrShow: CommandSpec = {
  group: commandGroup,
  usage: 'show <address>',
  help: 'show an address: its container, its allocation time and the host that owns it',
  async run(context) {
    const [{ run }, address] = [context.config, context.command.args[0] ?? ''];
    const detail = await callAgent(run, 'GET /v1/cluster/address', { address });
    if (detail.ok && detail.value.holder && isUnnamed(detail.value.holder)) {
      const { holder } = detail.value;
      const pod = (await withDockerNames([{ ...holder, address: detail.value.address }]))[0]?.pod;
      if (pod)
        return printResult(context, { ...detail.value, holder: { ...holder, pod } }, addressText);
      context.io.err(unnamedContainerHint);
    }
    return detail.ok ? printResult(context, detail.value, addressText) : detail;
  },
};

/** `hedgerow addr release` */
const addrRelease: CommandSpec = {
  group: commandGroup,
  usage: 'release <address>',
  help: 'release an address whose container is gone',
  setUp: (command) => {
    command.option(
      '--force',
      'release it even if its container may still use it; this can duplicate the address',
    );
  },
  run: (context) => {
    const { force = false } = context.command.opts<{ force?: boolean }>();
    const body = { address: context.command.args[0] ?? '', force };
    return printAnswer(
      context,
      callAgent(context.config.run, 'POST /v1/address/release', body),
      releaseText,
    );
  },
};

/** `hedgerow addr drop-name` */
const addrDropName: CommandSpec = {
  group: commandGroup,
  usage: 'drop-name <address>',
  help: "stop keeping an address for the sticky name that it follows; the name's next container gets another one",
  run: (context) => {
    const body = { address: context.command.args[0] ?? '' };
    return printAnswer(
      context,
      callAgent(context.config.run, 'POST /v1/address/drop-name', body),
      droppedNameText,
    );
  },
};

/** `hedgerow addr gc` */
const addrGc: CommandSpec = {
  group: commandGroup,
  usage: 'gc',
  help: 'find and release the addresses of containers that are gone',
  setUp: (command) => {
    command.option(
      '--dry-run',
      'only show what would be released, and why other addresses would be kept',
    );
  },
  run: (context) => {
    const { dryRun = false } = context.command.opts<{ dryRun?: boolean }>();
    return printAnswer(context, callAgent(context.config.run, 'POST /v1/gc', { dryRun }), gcText);
  },
};

/** Text of `addr ls`. */
export function addressesText(
  addresses: readonly (AddressReport & Partial<ClusterAddress>)[],
): string {
  if (addresses.length === 0) return 'no addresses are allocated on this host';
  const titles = ['ADDRESS', 'HOST', 'NAME', 'CONTAINER', 'INTERFACE', 'NETWORK', 'POOL', 'BLOCK'];
  const rows = addresses.map((row) => [
    row.address,
    nodeText(row),
    row.pod ?? '',
    isPeerAllocation(row) ? '' : idText(row),
    row.interface,
    isPeerAllocation(row) ? '' : row.network,
    row.pool,
    isDurableOnlyRow(row) ? '' : row.block,
  ]);
  return tableWithHeader(titles, rows);
}

/** The id of a row's container. Beside a name, an id is shortened, and the MAC address that stands for Docker's id is left out. */
function idText({ durable, pod, container }: AddressReport): string {
  if (durable) return '(durable)';
  if (!pod) return container;
  return isMac(container) ? '' : container.slice(0, 12);
}

/** True for a name of a `durable=only` pool, which has no node and no block. Every other durable name has an attachment. */
function isDurableOnlyRow({ durable, container }: AddressReport): boolean {
  return durable === true && container === '';
}

function nodeText(row: AddressReport & Partial<ClusterAddress>): string {
  if (row.node === undefined) return '';
  if (isDurableOnlyRow(row)) return '(all)';
  return `${nameOrId(row.node)}${row.unowned ? ' (not the owner)' : ''}`;
}

/** Text of `addr show`. */
export function addressText(detail: ClusterAddressDetail): string {
  const { address, pool, block, blockState } = detail;
  if (pool === undefined) return `${address}\n${table([['pool', 'none: no pool contains it']])}`;
  if (detail.durableOnly) return `${address}\n${table(durableOnlyRows(detail))}`;
  const absentText = detail.owner?.isSelf === true ? 'not open' : 'not on this host';
  const stateTexts = { open: 'open here', draining: 'leaving this host', absent: absentText };
  const rows: (readonly [string, string])[] = [
    ['pool', pool],
    ['block', `${block}  ${blockState === undefined ? '' : stateTexts[blockState]}`],
    ['owner', ownerText(detail)],
    ['allocated to', allocationText(detail)],
    ...obstacleRows(detail),
    ...(detail.holder === undefined ? [] : holderRows(detail.holder)),
  ];
  return `${address}\n${table(rows)}`;
}

function durableOnlyRows(detail: ClusterAddressDetail): readonly (readonly [string, string])[] {
  const { pool, holder, missing } = detail;
  return [
    ['pool', `${pool}  durable=only`],
    holder === undefined ? ['allocated to', 'no name'] : ['durable name', holder.pod ?? ''],
    ...obstacleRows(detail),
    ...(missing === undefined ? [] : [['warning', missingMemberText(missing)] as const]),
  ];
}

function ownerText({ owner }: AddressDetail): string {
  if (owner === undefined) return 'unknown to this host';
  const { member, name, isSelf, prefix, version, disputed } = owner;
  const who = isSelf ? 'this host' : `${name || '?'} ${shortId(member)}`;
  return `${who}, as part of ${prefix} version ${version}${disputed ? ', DISPUTED' : ''}`;
}

function allocationText({
  holder,
  missing,
  owner,
  reportedBy,
  holdDownLeftMs,
  holdDownExtended,
}: ClusterAddressDetail): string {
  if (holder && isPeerAllocation(holder)) return `${holder.pod}, by the program of a peer`;
  if (holder !== undefined)
    return `${holder.network}/${holder.container}, interface ${holder.interface}`;
  if (missing) return `unknown: ${missingMemberText(missing)}`;
  // During a hold-down, do not call the address unused: a container of the forgotten member may still have it.
  if (holdDownLeftMs !== undefined || holdDownExtended) return 'no container of its present owner';
  return owner === undefined || owner.isSelf || reportedBy !== undefined
    ? 'no container'
    : 'no container on this host; run this command on the owner';
}

/** Returns table rows with the reasons why a free address cannot be allocated. */
function obstacleRows(detail: AddressDetail): readonly (readonly [string, string])[] {
  if (detail.holder !== undefined) return [];
  return [detail.reserved, reuseDelayText(detail)].flatMap((text) =>
    text === undefined ? [] : [['unavailable', text] as const],
  );
}

function reuseDelayText({
  holdDownPinned,
  holdDownExtended,
  holdDownLeftMs,
  keptLeftMs,
  restLeftMs,
}: AddressDetail): string | undefined {
  if (holdDownPinned)
    return 'it stays unused in case its forgotten owner boots again; `hedgerow status` says how to free it';
  if (holdDownExtended)
    return 'it is in an extended hold-down, because containers of its forgotten owner may still run; see `hedgerow status`';
  if (holdDownLeftMs === 0)
    return 'it is in hold-down until its owner has probed it, because its previous owner was forgotten; see `hedgerow status`';
  if (holdDownLeftMs !== undefined)
    return `it is in hold-down for another ${roundedDurationText(holdDownLeftMs)}, because its previous owner was forgotten`;
  if (keptLeftMs !== undefined)
    return `it is kept for its sticky name for another ${roundedDurationText(keptLeftMs)}`;
  if (restLeftMs !== undefined)
    return `it is in cooldown for another ${Math.ceil(restLeftMs / 1000)} s`;
  return undefined;
}

/** A peer of `openRanges` records only the name. */
function isPeerAllocation(holder: Pick<AddressReport, 'network' | 'interface'>): boolean {
  return holder.network === 'ranges' && holder.interface === '';
}

function holderRows(holder: AddressHolder): readonly (readonly [string, string])[] {
  if (isPeerAllocation(holder)) return [];
  const title = holder.durable ? 'durable name' : 'pod';
  return [
    ...(holder.pod === undefined ? [] : [[title, holder.pod] as const]),
    ['since', holder.since ?? 'unknown: its record is gone'],
    ['namespace', holder.netns ? `${holder.netns}  ${holder.netnsState}` : 'not recorded'],
    ['claim', holder.claim],
  ];
}

/** Text of `addr release`: one line. */
function releaseText({ address, pool, holder, foreignMac, probeExempt }: ReleaseReport): string {
  if (probeExempt)
    return `${address} no longer extends the hold-down of its block; keep it excluded from pool ${pool}`;
  if (foreignMac !== undefined)
    return `released ${address} of pool ${pool}; it is withheld again if ${foreignMac} answers for it`;
  return `released ${address} of pool ${pool}, which was allocated to ${containerText(holder)}`;
}

/** Text of `addr drop-name`. */
function droppedNameText({ address, pool, wasInUse }: DroppedName): string {
  const dropped = `${address} of pool ${pool} no longer follows its name`;
  return wasInUse ? `${dropped}; a container that still runs with it keeps it` : dropped;
}

/** Text of `addr gc`. */
function gcText({ dryRun, leaks, swept }: GcReport): string {
  const freedCount = leaks.filter(({ state }) => state === (dryRun ? 'due' : 'freed')).length;
  const countText = `${plural(freedCount, 'address')} of containers that are gone`;
  const head = dryRun ? `would release ${countText}` : `released ${countText}`;
  const sweptText = dryRun
    ? ''
    : `, and ${swept.entries + swept.leftovers} files left by interrupted plugin calls`;
  return leaks.length === 0
    ? head + sweptText
    : `${head}${sweptText}\n${table(leaks.map(leakRow))}`;
}

function leakRow(leak: LeakReport): readonly string[] {
  const { address = '-', state, reason } = leak;
  return [state === 'freed' ? 'released' : state, address, containerText(leak), reason];
}

/** The commands of this file, in the order of the help. */
export const addressCommands: readonly CommandSpec[] = [
  addrLs,
  addrShow,
  addrRelease,
  addrDropName,
  addrGc,
];
