/** What somebody should look at, with what to do: alarms first, then who is not heard, then what is waited for. */
import type { MemberId } from '@hedgerow/core/crypto';
import { adviceFor, waits } from '@hedgerow/core/internal/diagnostics';
import type { NoticeRow, Snapshot } from '../../src/history/index.ts';
import { clockText, nameOf } from '../words/names.ts';

export function Notices({ snapshot }: { readonly snapshot: Snapshot }) {
  const notices = Object.entries(snapshot.notices);
  const alarms = notices.filter(([, { kind }]) => kind === 'alarm');
  const silent = Object.keys(snapshot.members).filter(
    (member) => snapshot.members[member]?.health === 'silent',
  );
  // Why somebody cannot be reached stands where it is said who is not heard.
  const isReason = ({ code }: NoticeRow): boolean => code === 'connection' && silent.length > 0;
  const reasons = notices.flatMap(([, notice]) => (isReason(notice) ? [notice.message] : []));
  const others = notices.filter(([, notice]) => notice.kind !== 'alarm' && !isReason(notice));
  return (
    <section class="notices" aria-label="Notices">
      {alarms.map(([key, notice]) => (
        <Alarm key={key} {...notice} />
      ))}
      {silent.length > 0 && <Unheard snapshot={snapshot} silent={silent} reasons={reasons} />}
      {others.map(([key, notice]) => (
        <Note key={key} {...notice} />
      ))}
    </section>
  );
}

function Alarm({ code, message }: NoticeRow) {
  const advice = adviceFor('alarm', code);
  return (
    <article class="alarm" aria-live="assertive">
      <h3>
        Alarm {code}: {advice?.title}
      </h3>
      <p>{withCommands(message)}</p>
      <p>{advice?.impact}</p>
      <Steps steps={advice?.steps ?? []} />
      <p class="more">Runbook: {advice?.runbook}</p>
    </article>
  );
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

function Note({ kind, code, message }: NoticeRow) {
  const advice = kind === 'waiting' ? adviceFor(kind, code) : undefined;
  return (
    <article class={kind}>
      <h3>{advice?.title ?? (kind === 'waiting' ? 'Waiting' : 'Warning')}</h3>
      <p>{withCommands(message)}</p>
      {advice !== undefined && <p class="more">Runbook: {advice.runbook}</p>}
    </article>
  );
}

/** Shows what stands in backquotes as a command. */
function withCommands(text: string) {
  return text.split('`').map((part, at) => (at % 2 === 0 ? part : <kbd key={at}>{part}</kbd>));
}

/** So many are named, and so many reasons given. */
const [mostNames, mostReasons] = [6, 2];

interface UnheardProps {
  readonly snapshot: Snapshot;
  readonly silent: readonly MemberId[];
  readonly reasons: readonly string[];
}

/** Who is silent is off, or on the other side of a partition: from here nobody can tell. */
function Unheard({ snapshot, silent, reasons }: UnheardProps) {
  const { members } = snapshot;
  const heard = Object.values(members).filter(({ health }) => health === 'heard').length;
  const names = silent.slice(0, mostNames).map((member) => {
    const since = members[member]?.silentSince;
    const name = nameOf(snapshot, member);
    return since === undefined ? name : `${name} (last contact ${clockText(since)})`;
  });
  if (silent.length > mostNames) names.push(`${silent.length - mostNames} more`);
  const count = `${silent.length} of ${silent.length + heard} peers unreachable`;
  return (
    <article class="unheard">
      <h3>{heard === 0 ? 'All peers are unreachable' : count}</h3>
      <p>
        Unreachable: {names.join(', ')}. {waits.connection.impact}
      </p>
      {reasons.slice(0, mostReasons).map((reason) => (
        <p key={reason} class="more">
          {withCommands(reason)}
        </p>
      ))}
      <Steps steps={waits.connection.steps} />
      <p class="more">Runbook: {waits.connection.runbook}</p>
    </article>
  );
}
