/** Formats a migration as text: what is fenced, why, and what to run next. */

import { table } from '../../cli/text/terminal.ts';
import type { MigratingMember, MigrationReport } from '../../contract/migrations.ts';
import { formatCount, formatList, nameOrId } from '../../support/text.ts';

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
  const countText =
    fencedAddresses === 1 ? '1 address' : `${formatCount(fencedAddresses)} addresses`;
  const fencedText =
    fencedAddresses === 0
      ? 'this host holds back no address'
      : `this host holds back ${countText} that old containers may use`;
  const isOpen = state === 'open';
  const rows = members
    .filter(({ held }) => isOpen || held.length > 0)
    .map((each) => memberRow(each, isOpen));
  return [
    `migration of pool ${pool}  ${state}: ${fencedText}`,
    ...(isOpen ? [`  The old allocator may still use ${formatList(range)}.`] : []),
    ...(rows.length === 0 ? [] : [table(rows)]),
    ...adviceFor(report).map((line) => `  ${line}`),
  ].join('\n');
}

function memberRow(member: MigratingMember, isOpen: boolean): readonly string[] {
  const { stage, isConfirmed, isGone, own, heldByHost } = member;
  const held = heldByContainers(member);
  const detailTexts = [
    ...(isGone ? ['left or forgotten'] : isOpen ? [stageTexts[stage]] : []),
    ...(isConfirmed || isGone ? [] : ['has not confirmed the fence']),
    ...(own.length === 0 ? [] : [`allocates in ${formatList(own)}`]),
    ...(held.length === 0 ? [] : [`old containers hold ${formatList(held)}`]),
    ...(heldByHost === undefined ? [] : [`its host has ${formatList(heldByHost)}`]),
  ];
  return [nameOrId(member), detailTexts.join('; ')];
}

function heldByContainers({ held, heldByHost }: MigratingMember): readonly string[] {
  return held.filter((address) => !heldByHost?.includes(address));
}

function adviceFor({ pool, state, members }: MigrationReport): readonly string[] {
  const endCommand = `"hedgerow migration end ${pool}" on an operator host`;
  const formatNamesWhere = (matches: (member: MigratingMember) => boolean): string =>
    formatList(members.filter(matches).map(nameOrId));
  const unconfirmedNames = formatNamesWhere(({ isConfirmed, isGone }) => !isConfirmed && !isGone);
  const notImportedNames = formatNamesWhere(({ stage, isGone }) => stage !== 'imported' && !isGone);
  const reimportingNames = formatNamesWhere(
    ({ stage, held }) => stage === 'importing' && held.length > 0,
  );
  const departedNames = formatNamesWhere(({ isGone }) => isGone);
  const containersHoldAddresses = members.some(
    (each) => heldByContainers(each).length > 0 && !each.isGone,
  );
  const hostsHoldAddresses = members.some(
    ({ heldByHost, isGone }) => heldByHost !== undefined && !isGone,
  );
  const nextStepText =
    notImportedNames === ''
      ? 'When no other machine uses'
      : `Import on ${notImportedNames}. When no machine uses`;
  const lines: readonly (readonly [boolean, string])[] = [
    [
      unconfirmedNames !== '',
      `No space of this pool goes to ${unconfirmedNames} without a confirmation. If none arrives, start or upgrade the agent there.`,
    ],
    [
      state === 'open' && reimportingNames !== '',
      `If the import on ${reimportingNames} had finished, the old allocator has allocated there since. Check that the runtime reads the rewritten file, then import again.`,
    ],
    [state === 'open', `${nextStepText} the old allocator, run ${endCommand}.`],
    [
      containersHoldAddresses,
      'Held addresses are released when their containers end, or by "hedgerow migration release ADDRESS" on their host.',
    ],
    [
      state === 'ended' && hostsHoldAddresses,
      `A host's address, such as the gateway on a bridge, stays fenced while the host has it. If it is permanent, run "hedgerow pool set ${pool} exclude+=ADDRESS", then "hedgerow migration release ADDRESS" on its host.`,
    ],
    [
      state === 'ended' && departedNames !== '',
      `If the containers of ${departedNames} have ended, run ${endCommand}.`,
    ],
  ];
  return lines.filter(([applies]) => applies).map(([, line]) => line);
}
