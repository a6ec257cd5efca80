/** The notices panel. In order: alarms, unreachable hosts, other conditions, their effects, and the recovery steps. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { adviceFor, waitingCatalogue } from '@hedgerow/core/internal/diagnostics';
import type { NoticeRow, Snapshot } from '../../src/map/snapshot.ts';
import { furtherStepsHint, safeStepsIfCutOff } from '../../src/member/wording/outageSteps.ts';
import { plural } from '../../src/support/text.ts';
import { clockText, nameOf } from '../text/names.ts';

type Notice = Exclude<NoticeRow, { readonly kind: 'recovery' }> & { readonly risk?: string };
type Plan = Extract<NoticeRow, { readonly kind: 'recovery' }>;

export function Notices({ snapshot }: { readonly snapshot: Snapshot }) {
  const rows = Object.entries(snapshot.notices);
  const notices = rows.filter((row): row is [string, Notice] => row[1].kind !== 'recovery');
  const plan = Object.values(snapshot.notices).find((row) => row.kind === 'recovery');
  const alarms = notices.filter(([, { kind }]) => kind === 'alarm');
  const unreachable = Object.keys(snapshot.members).filter(
    (member) => snapshot.members[member]?.health === 'silent',
  );
  // Connection errors appear inside the notice about unreachable members.
  const isConnectionError = ({ code }: Notice): boolean =>
    code === 'connection' && unreachable.length > 0;
  const reasons = notices.flatMap(([, notice]) =>
    isConnectionError(notice) ? [notice.message] : [],
  );
  const others = notices.filter(
    ([, notice]) => notice.kind !== 'alarm' && !isConnectionError(notice),
  );
  return (
    <section class="notices" aria-label="Notices">
      {alarms.map(([key, notice]) => (
        <Alarm key={key} {...notice} />
      ))}
      {unreachable.length > 0 && (
        <UnreachableNotice snapshot={snapshot} unreachable={unreachable} reasons={reasons} />
      )}
      {others.map(([key, notice]) => (
        <Note key={key} {...notice} />
      ))}
      {plan !== undefined && <Recovery {...plan} />}
    </section>
  );
}

/** The steps of `hedgerow status`. A command never appears without its condition and its risk. */
function Recovery({ steps }: Plan) {
  const harmless = safeStepsIfCutOff(steps);
  return (
    <article class="recovery">
      <h3>Recovery steps</h3>
      <ol>
        {(harmless ?? steps).map(({ action, summary, risk, commands }) => (
          <li key={action}>
            <p class="line">{withCommands(summary)}</p>
            <Risk risk={risk} />
            {commands.map((command) => (
              <p key={command} class="line">
                <kbd>{command}</kbd>
              </p>
            ))}
          </li>
        ))}
      </ol>
      {harmless !== undefined && <p>{furtherStepsHint}</p>}
    </article>
  );
}

function Alarm({ code, message }: Notice) {
  const advice = adviceFor('alarm', code);
  return (
    <article class="alarm" aria-live="assertive">
      <h3>
        Alarm {code}: {advice?.title}
      </h3>
      <p>{withCommands(message)}</p>
      <p>{advice?.impact}</p>
      <Steps steps={advice?.steps ?? []} />
      <Risk risk={advice?.risk} />
      <p class="more">Runbook: {advice?.runbook}</p>
    </article>
  );
}

function Risk({ risk }: { readonly risk: string | undefined }) {
  return risk === undefined ? null : <p class="line risk">Risk: {withCommands(risk)}</p>;
}

function Steps({ steps }: { readonly steps: readonly string[] }) {
  return (
    <ol>
      {steps.map((step) => (
        <li key={step}>{withCommands(step)}</li>
      ))}
    </ol>
  );
}

const titles = { alarm: 'Alarm', waiting: 'Waiting', effect: 'Effect', warning: 'Warning' };

function Note({ kind, code, message, risk }: Notice) {
  const advice = kind === 'waiting' ? adviceFor(kind, code) : undefined;
  return (
    <article class={code === 'quorum' ? 'quorum' : kind}>
      <h3>{advice?.title ?? titles[kind]}</h3>
      <p>{withCommands(message)}</p>
      <Risk risk={risk} />
      {advice !== undefined && <p class="more">Runbook: {advice.runbook}</p>}
    </article>
  );
}

/** Shows what stands in backquotes as a command. */
function withCommands(text: string) {
  return text.split('`').map((part, at) => (at % 2 === 0 ? part : <kbd key={at}>{part}</kbd>));
}

/** The most member names and connection errors that the notice shows. */
const [maxNames, maxReasons] = [6, 2];

interface UnreachableProps {
  readonly snapshot: Snapshot;
  readonly unreachable: readonly MemberId[];
  readonly reasons: readonly string[];
}

/** The notice about unreachable members. This node cannot tell whether they are off or partitioned from it. */
function UnreachableNotice({ snapshot, unreachable, reasons }: UnreachableProps) {
  const { members } = snapshot;
  const reachableCount = Object.values(members).filter(({ health }) => health === 'heard').length;
  const names = unreachable.slice(0, maxNames).map((member) => {
    const since = members[member]?.silentSince;
    const name = nameOf(snapshot, member);
    return since === undefined ? name : `${name} (last contact ${clockText(since)})`;
  });
  if (unreachable.length > maxNames) names.push(`${unreachable.length - maxNames} more`);
  const count = `${plural(unreachable.length, 'host')} unreachable`;
  return (
    <article class="unheard">
      <h3>{reachableCount === 0 ? 'All other hosts are unreachable' : count}</h3>
      <p>Unreachable: {names.join(', ')}. Running containers keep their addresses.</p>
      {reasons.slice(0, maxReasons).map((reason) => (
        <p key={reason} class="more">
          {withCommands(reason)}
        </p>
      ))}
      <p class="more">Runbook: {waitingCatalogue.connection.runbook}</p>
    </article>
  );
}
