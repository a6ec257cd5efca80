/** What is known of addresses, for people. */
import type {
  AddressDetail,
  AddressHolder,
  AddressReport,
  DroppedName,
  GcReport,
  LeakReport,
  ReleaseReport,
} from '../../contract/addresses.ts';
import { shortId, timeText } from '../../support/text.ts';
import { table, titled } from './terminal.ts';

/** Who has an address, for messages: `lab/web-1 (pods/8f1c:eth0)`, or the latter alone. */
export function containerText(
  each: Pick<AddressReport, 'network' | 'container' | 'interface' | 'pod'>,
): string {
  const text = `${each.network}/${each.container}:${each.interface}`;
  return each.pod === undefined ? text : `${each.pod} (${text})`;
}

/** Text of `addr ls`. */
export function addressesText(addresses: readonly AddressReport[]): string {
  if (addresses.length === 0) return 'no addresses are allocated on this node';
  const titles = ['ADDRESS', 'POD', 'CONTAINER', 'INTERFACE', 'NETWORK', 'POOL', 'BLOCK'];
  const rows = addresses.map((row) => [
    row.address,
    row.pod ?? '',
    // Of a container with a name the start of its id is enough to find it.
    row.pod === undefined ? row.container : row.container.slice(0, 12),
    row.interface,
    row.network,
    row.pool,
    row.block,
  ]);
  return titled(titles, rows);
}

/** Text of `addr show`. */
export function addressText(detail: AddressDetail): string {
  const { address, pool, block, blockState } = detail;
  if (pool === undefined) return `${address}\n${table([['pool', 'none: no pool contains it']])}`;
  const absent = detail.owner?.isSelf === true ? 'not open' : 'not on this node';
  const here = { open: 'open here', draining: 'leaving this node', absent };
  const rows: (readonly [string, string])[] = [
    ['pool', pool],
    ['block', `${block}  ${blockState === undefined ? '' : here[blockState]}`],
    ['owner', ownerText(detail)],
    ['held by', holdText(detail)],
    ...(detail.holder === undefined ? [] : holderRows(detail.holder)),
  ];
  return `${address}\n${table(rows)}`;
}

function ownerText({ owner }: AddressDetail): string {
  if (owner === undefined) return 'unknown to this node';
  const { member, name, isSelf, prefix, version, disputed } = owner;
  const who = isSelf ? 'this node' : `${name || '?'} ${shortId(member)}`;
  return `${who}, as part of ${prefix} version ${version}${disputed ? ', DISPUTED' : ''}`;
}

function holdText(detail: AddressDetail): string {
  const { holder, reserved, restLeftMs, keptLeftMs, holdDownLeftMs, owner } = detail;
  if (holder !== undefined) {
    return `${holder.network}/${holder.container}, interface ${holder.interface}`;
  }
  const also = reserved === undefined ? '' : `; also, ${reserved}`;
  if (detail.holdDownExtended)
    return `no container on this node; in an extended hold-down, because containers of its forgotten owner may still run (see hedgerow status)${also}`;
  if (holdDownLeftMs !== undefined) {
    return `no container on this node; in hold-down for another ${timeText(holdDownLeftMs)}, because its previous owner was forgotten${also}`;
  }
  if (reserved !== undefined) return `no container: ${reserved}`;
  if (keptLeftMs !== undefined) {
    return `no container; reserved for its previous holder for another ${timeText(keptLeftMs)}`;
  }
  if (restLeftMs !== undefined) {
    return `no container; released and in cooldown for another ${Math.ceil(restLeftMs / 1000)} s`;
  }
  return owner === undefined || owner.isSelf
    ? 'no container'
    : 'no container on this node; run this command on the owner';
}

function holderRows(holder: AddressHolder): readonly (readonly [string, string])[] {
  return [
    ...(holder.pod === undefined ? [] : [['pod', holder.pod] as const]),
    ['since', holder.since ?? 'unknown: its record is gone'],
    ['namespace', `${holder.netns ?? 'unknown'}  ${holder.netnsState}`],
    ['claim', holder.claim],
  ];
}

/** Text of `addr release`: one line. */
export function releaseText({
  address,
  pool,
  holder,
  foreignMac,
  probeExempt,
}: ReleaseReport): string {
  if (probeExempt)
    return `${address} no longer extends the hold-down of its block; keep it excluded from pool ${pool}`;
  if (foreignMac !== undefined)
    return `released ${address} of pool ${pool}; it is withheld again if ${foreignMac} answers for it`;
  return `released ${address} of pool ${pool}, which ${containerText(holder)} held`;
}

/** Text of `addr drop-name`. */
export function droppedNameText({ address, pool, wasInUse }: DroppedName): string {
  const dropped = `${address} of pool ${pool} no longer follows its name`;
  return wasInUse ? `${dropped}; a container that still runs with it keeps it` : dropped;
}

/** Text of `addr gc`. */
export function gcText({ dryRun, leaks, swept }: GcReport): string {
  const freed = leaks.filter(({ state }) => state === (dryRun ? 'due' : 'freed')).length;
  const words = `${freed} ${freed === 1 ? 'address' : 'addresses'} of containers that are gone`;
  const head = dryRun ? `would release ${words}` : `released ${words}`;
  const rest = dryRun
    ? ''
    : `, and ${swept.entries + swept.leftovers} files left by interrupted plugin calls`;
  return leaks.length === 0 ? head + rest : `${head}${rest}\n${table(leaks.map(row))}`;
}

function row(leak: LeakReport): readonly string[] {
  const { address = '-', state, reason } = leak;
  return [state === 'freed' ? 'released' : state, address, containerText(leak), reason];
}
