/**
 * Which conditions cause which, so that `status` can show a cause without its effects. Tailscale's `health` package has the same idea.
 * Alarms are never hidden. The rules have no cycle, so each hidden entry leads to a cause that is shown.
 */
import type { AlarmArguments } from './alarms.ts';
import type { ReportedDiagnostic } from './types.ts';
import type { WaitingArguments } from './waiting.ts';

interface Conditions<Entry> {
  readonly alarms: readonly ReportedDiagnostic[];
  readonly waiting: readonly Entry[];
}

/** The queries by which a rule finds out which other alarms and waiting codes the node reports. */
interface ActiveConditions {
  hasAlarm(code: keyof AlarmArguments): boolean;
  hasWaiting(code: keyof WaitingArguments): boolean;
  /** True if the node reports the waiting code `connection` for each of these members. */
  areUnreachable(members: unknown): boolean;
}

/** The waiting codes that never clear on a node that is no longer a member. */
const codesCausedByRemoval: ReadonlySet<string> = new Set<keyof WaitingArguments>([
  'start',
  'quorum',
  'guardians',
  'connection',
  'space',
  'acknowledgement',
  'names',
]);

function isCausedByOtherCondition(
  { code, cause, args = {} }: ReportedDiagnostic,
  active: ActiveConditions,
): boolean {
  if (
    codesCausedByRemoval.has(code) &&
    (active.hasAlarm('forgotten') || active.hasAlarm('revoked'))
  )
    return true;
  switch (`${code}/${cause}`) {
    case 'storage/retrying':
    case 'space/storage':
      return active.hasAlarm('storage');
    case 'start/no-hello':
    case 'words/no-announcement':
      return active.hasAlarm('clone');
    case 'start/behind':
      return active.hasAlarm('checkpoint');
    case 'start/no-quorum':
    case 'space/no-quorum':
    case 'forget/no-own-quorum':
      return active.hasWaiting('quorum') || active.hasWaiting('guardians');
    case 'quorum/unreachable':
    case 'start/confirmation':
    case 'start/offline':
    case 'start/offline-expired':
    case 'leaving/no-recipient':
      return active.hasWaiting('connection');
    case 'guardians/unreachable':
    case 'space/stranded':
    case 'space/owners-unreachable':
      return active.areUnreachable(args['members']);
    case 'acknowledgement/grant':
    case 'acknowledgement/several':
      return active.areUnreachable([args['member']]);
    case 'space/requesting':
      return args['donors'] === 'unreachable' && active.hasWaiting('connection');
    default:
      return false;
  }
}

/** Splits the waiting entries into those that no other condition explains, and the rest. Unknown codes count as causes. */
export function causesAndEffects<Entry extends ReportedDiagnostic>({
  alarms,
  waiting,
}: Conditions<Entry>): Record<'causes' | 'effects', readonly Entry[]> {
  const alarmCodes = new Set(alarms.map(({ code }) => code));
  const waitingCodes = new Set(waiting.map(({ code }) => code));
  const failedConnections = waiting.filter(({ code }) => code === 'connection');
  const targets = new Set(failedConnections.map(({ args }) => args?.['target']));
  const active: ActiveConditions = {
    hasAlarm: (code) => alarmCodes.has(code),
    hasWaiting: (code) => waitingCodes.has(code),
    areUnreachable: (members) =>
      Array.isArray(members) && members.length > 0 && members.every((each) => targets.has(each)),
  };
  return {
    causes: waiting.filter((each) => !isCausedByOtherCondition(each, active)),
    effects: waiting.filter((each) => isCausedByOtherCondition(each, active)),
  };
}

/**
 * One short sentence for a waiting entry that `status` hides behind its cause. It says if containers get no addresses.
 */
export function hiddenEntrySummary({
  code,
  cause,
  args = {},
  title = code,
}: ReportedDiagnostic & { readonly title?: string }): string {
  if (code === 'space' && 'pool' in args)
    return `This host has ${args['free'] === 0 ? 'no' : 'few'} free addresses of pool ${args['pool']}.`;
  if (code === 'start' && cause === 'offline')
    return 'Containers with fixed addresses may have to wait.';
  if (code === 'start' && cause === 'offline-expired')
    return `This host could start containers alone until ${args['time']}.`;
  if (code === 'start') return 'This host has not finished starting.';
  if (code === 'acknowledgement') return 'Some addresses are on their way to a missing host.';
  if (code === 'guardians')
    return "Only this host's disk records which addresses it owns: do not restore it from a backup.";
  if (code !== 'quorum') return `${title}.`;
  const allocation = args['allocation'];
  if (allocation === 'no-containers') return 'This host cannot leave its cluster.';
  if (allocation === 'continues' || allocation === 'pinned')
    return 'This host cannot get more addresses.';
  if (allocation === 'expires' || allocation === 'offline')
    return 'This host can use its addresses only for a limited time.';
  return 'On this host, containers get no addresses.';
}
