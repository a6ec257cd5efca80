/** Formats a migration as text: what is fenced, why, and what to run next. */
import type { MigratingMember, MigrationReport } from '../../contract/migrations.ts';
import { formatCount, formatList, nameOrId } from '../../support/text.ts';
import { table } from './terminal.ts';

const stageTexts: Readonly<Record<MigratingMember['stage'], string>> = {
  none: 'not imported',
  importing: 'import not finished',
  imported: 'imported',
  returned: 'import undone',
};

/** Text of `hedgerow migration status`, without a final newline. */
export function migrationsText(reports: readonly MigrationReport[]): string {
  return reports.map(migrationText).join('\n\n') || 'No pool has had a migration.';
}

/** Text of one migration, without a final newline. */
export function migrationText(report: MigrationReport): string {
  const { pool, state, range, fencedAddresses, members } = report;
  const count =
    fencedAddresses === 1 ? '1 address is' : `${formatCount(fencedAddresses)} addresses are`;
  const fenced = fencedAddresses === 0 ? 'nothing is' : count;
  const isOpen = state === 'open';
  const rows = members
    .filter(({ held }) => isOpen || held.length > 0)
    .map((each) => memberRow(each, isOpen));
  return [
    `migration of pool ${pool}  ${state}: ${fenced} fenced on this host`,
    ...(isOpen ? [`  The old allocator may still use ${formatList(range)}.`] : []),
    ...(rows.length === 0 ? [] : [table(rows)]),
    ...adviceFor(report).map((line) => `  ${line}`),
  ].join('\n');
}

function memberRow(member: MigratingMember, isOpen: boolean): readonly string[] {
  const { stage, isConfirmed, isGone, own, heldByHost } = member;
  const held = heldByContainers(member);
  const facts = [
    ...(isGone ? ['left or forgotten'] : isOpen ? [stageTexts[stage]] : []),
    ...(isConfirmed || isGone ? [] : ['has not confirmed the fence']),
    ...(own.length === 0 ? [] : [`allocates in ${formatList(own)}`]),
    ...(held.length === 0 ? [] : [`old containers hold ${formatList(held)}`]),
    ...(heldByHost === undefined ? [] : [`its host has ${formatList(heldByHost)}`]),
  ];
  return [nameOrId(member), facts.join('; ')];
}

function heldByContainers({ held, heldByHost }: MigratingMember): readonly string[] {
  return held.filter((address) => !heldByHost?.includes(address));
}

function adviceFor({ pool, state, members }: MigrationReport): readonly string[] {
  const endCommand = `"hedgerow migration end ${pool}" on an operator host`;
  const names = (matches: (member: MigratingMember) => boolean): string =>
    formatList(members.filter(matches).map(nameOrId));
  const unconfirmed = names(({ isConfirmed, isGone }) => !isConfirmed && !isGone);
  const notImported = names(({ stage, isGone }) => stage !== 'imported' && !isGone);
  const resumed = names(({ stage, held }) => stage === 'importing' && held.length > 0);
  const departed = names(({ isGone }) => isGone);
  const isHeld = members.some((each) => heldByContainers(each).length > 0 && !each.isGone);
  const isOnHost = members.some(({ heldByHost, isGone }) => heldByHost !== undefined && !isGone);
  const next =
    notImported === ''
      ? 'When no other machine uses'
      : `Import on ${notImported}. When no machine uses`;
  const lines: readonly (readonly [boolean, string])[] = [
    [
      unconfirmed !== '',
      `No space of this pool goes to ${unconfirmed} without a confirmation. If none arrives, start or upgrade the agent there.`,
    ],
    [
      state === 'open' && resumed !== '',
      `If the import on ${resumed} had finished, the old allocator has allocated there since. Check that the runtime reads the rewritten file, then import again.`,
    ],
    [state === 'open', `${next} the old allocator, run ${endCommand}.`],
    [
      isHeld,
      'Held addresses are released when their containers end, or by "hedgerow migration release ADDRESS" on their host.',
    ],
    [
      state === 'ended' && isOnHost,
      `A host's address, such as the gateway on a bridge, stays fenced while the host has it. If it is permanent, run "hedgerow pool set ${pool} exclude+=ADDRESS", then "hedgerow migration release ADDRESS" on its host.`,
    ],
    [
      state === 'ended' && departed !== '',
      `If the containers of ${departed} have ended, run ${endCommand}.`,
    ],
  ];
  return lines.filter(([applies]) => applies).map(([, line]) => line);
}
