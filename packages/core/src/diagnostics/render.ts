/** Turns a code, a cause and typed arguments into a diagnostic, and finds the advice for a code. */

import { type Refusal, refuse } from '../result.ts';
import { type AlarmArguments, alarms, alarmsIn } from './alarms.ts';
import { type GrantRefusalArguments, grantRefusals } from './grantRefusals.ts';
import { adviceForPeer } from './peerAdvice.ts';
import { type RefusalArguments, refusals, removalRefusalsIn } from './refusals.ts';
import { type LibraryKind, termsByKind } from './terms.ts';
import type {
  Advice,
  Catalogue,
  Condition,
  Diagnostic,
  ReportedDiagnostic,
  Wording,
} from './types.ts';
import {
  cooldownAdvice,
  type WaitingArguments,
  waitingCatalogue,
  waitingCatalogueIn,
} from './waiting.ts';
import { type WarningArguments, warnings, warningsIn } from './warnings.ts';

/**
 * A function that renders a diagnostic. Its type accepts only a cause of the given code, and that cause's arguments.
 */
type RenderDiagnostic<Codes, ExtraFields = unknown> = <
  Code extends keyof Codes & string,
  Cause extends keyof Codes[Code] & string,
>(
  code: Code,
  cause: Cause,
  args: Codes[Code][Cause],
) => Diagnostic<Code> & ExtraFields;

/**
 * Creates the render function of a catalogue. The arguments named in `topLevelArgs` also become top-level fields of the
 * result.
 */
function createRenderer<Codes, ExtraFields>(
  catalogue: Catalogue<Codes>,
  topLevelArgs: readonly (keyof ExtraFields & string)[] = [],
): RenderDiagnostic<Codes, ExtraFields> {
  return (code, cause, typedArgs) => {
    const args = typedArgs as Diagnostic['args'];
    const message = catalogue[code].messages[cause](typedArgs);
    const fields = topLevelArgs.flatMap((name) => (name in args ? [[name, args[name]]] : []));
    return { code, cause, args, message, ...(Object.fromEntries(fields) as ExtraFields) };
  };
}

/** An entry of any catalogue, without its messages. */
type CatalogueEntry = Advice & {
  readonly riskyCauses?: readonly PropertyKey[];
  readonly next?: string;
};

function findEntry(kind: 'alarm' | 'waiting', code: string): CatalogueEntry | undefined {
  const entries: Readonly<Record<string, CatalogueEntry>> =
    kind === 'alarm' ? alarms : waitingCatalogue;
  return Object.hasOwn(entries, code) ? entries[code] : undefined;
}

function riskForCause({ risk, riskyCauses }: CatalogueEntry, cause = ''): string | undefined {
  return riskyCauses?.includes(cause) === false ? undefined : risk;
}

/** Creates the render function of a catalogue of warnings or findings. */
export function conditionRenderer<Codes>(
  catalogue: Catalogue<Codes, Wording>,
): RenderDiagnostic<Codes, Condition> {
  return (code, cause, typedArgs) => {
    const { severity, runbook, messages } = catalogue[code];
    const args = typedArgs as Diagnostic['args'];
    const risk = riskForCause(catalogue[code], cause);
    return {
      code,
      cause,
      args,
      severity,
      runbook,
      ...messages[cause](typedArgs),
      ...(risk && { risk }),
    };
  };
}

/** Renders a warning or a piece of advice. */
export const warning: RenderDiagnostic<WarningArguments, Condition> = conditionRenderer(warnings);

/** A warning with its remedy, as one string. */
export function warningText({ message, remedy }: Wording): string {
  return remedy === undefined ? message : `${message}. ${remedy}`;
}

/** Renders an alarm. */
export const alarm: RenderDiagnostic<
  AlarmArguments,
  { readonly member?: string; readonly records?: readonly string[] }
> = createRenderer(alarms, ['member', 'records']);

/** Renders the diagnostic of a waiting code. */
export const waiting: RenderDiagnostic<
  WaitingArguments,
  { readonly member?: string; readonly pool?: string }
> = createRenderer(waitingCatalogue, ['member', 'pool']);

/** A donor's answer to a request that it does not serve. */
export const grantRefusal: RenderDiagnostic<GrantRefusalArguments> = createRenderer(grantRefusals);

/** The failed result of an operator's command. */
export function refusal<
  Code extends keyof RefusalArguments,
  Cause extends keyof RefusalArguments[Code],
>(
  code: Code,
  cause: Cause,
  args: RefusalArguments[Code][Cause],
): { readonly ok: false; readonly error: Refusal<Code> } {
  return refuse(code, refusals[code].messages[cause](args));
}

/**
 * Explains why a member is not forgotten. Nodes send this text to each other, and the operator sees it in the refusal
 * `refused`.
 */
export function forgetRefusalText<Cause extends keyof RefusalArguments['refused']>(
  cause: Cause,
  args: RefusalArguments['refused'][Cause],
): string {
  return refusal('refused', cause, args).error.message;
}

/** The advice for an alarm or a waiting code; undefined for a code that this version does not know. */
export function adviceFor(
  kind: 'alarm' | 'waiting',
  code: string,
  cause?: string,
): Advice | undefined {
  if (code === 'run-directory' && cause === 'cooldown') return cooldownAdvice;
  const entry = findEntry(kind, code);
  if (entry === undefined) return undefined;
  const { title, severity, impact, steps, risk, runbook } = entry;
  return { title, severity, impact, steps, runbook, ...(risk && { risk }) };
}

/** Any catalogue. A diagnostic has the arguments of its cause, although its type does not say so. */
type AnyCatalogue<Text> = Catalogue<Record<string, Record<string, never>>, Text>;

/** The message and the advice of an alarm or a waiting entry, as a library member reads them. */
export function libraryWording(
  kind: LibraryKind,
  type: 'alarm' | 'waiting',
  { code, cause = '', args, message }: ReportedDiagnostic & Pick<Diagnostic, 'message'>,
): Partial<Advice> & Pick<Diagnostic, 'message'> {
  const catalogueIn = type === 'alarm' ? alarmsIn : waitingCatalogueIn;
  const entry = (catalogueIn(termsByKind[kind]) as AnyCatalogue<string>)[code];
  return {
    message: entry?.messages[cause]?.(args as never) ?? message,
    ...(entry && { steps: entry.steps }),
    ...(kind === 'peer' && adviceForPeer(code)),
  };
}

/** A warning, as a library member reads it. */
export function libraryWarning(kind: LibraryKind, condition: Condition): Condition {
  const entry = (warningsIn(termsByKind[kind]) as AnyCatalogue<Wording>)[condition.code];
  return { ...condition, ...entry?.messages[condition.cause]?.(condition.args as never) };
}

/** Why a library member could not remove `member`, if the cause of `refused` has its own text. */
export function libraryRemovalRefusal(
  kind: LibraryKind,
  cause: string,
  member: string,
): string | undefined {
  // The cause may come from another member.
  return new Map(Object.entries(removalRefusalsIn(termsByKind[kind], member))).get(cause);
}

/** The risk to print beside an alarm, or beside the message of a waiting entry. Undefined if there is none. */
export function riskOf(
  kind: 'alarm' | 'waiting',
  { code, cause, args }: ReportedDiagnostic,
): string | undefined {
  // There is no risk to print, because no message suggests forgetting a connected member.
  if (args?.['isConnected'] === true) return undefined;
  const entry = findEntry(kind, code);
  return entry && riskForCause(entry, cause);
}

/** A harmless command that shows more about a waiting entry. Undefined if its message says all. */
export function nextCommand({ code, cause }: ReportedDiagnostic): string | undefined {
  if (code === 'quorum' && cause === 'unconfirmed') return undefined;
  return findEntry('waiting', code)?.next;
}

/** Arguments that say what a diagnostic is about. The others are measurements, which change while it lasts. */
const identifyingArgs = [
  'member',
  'pool',
  'prefix',
  'address',
  'records',
  'target',
  'fault',
  'path',
  'setting',
  'network',
  'pod',
];

/**
 * A key that stays the same for as long as one condition lasts. A diagnostic without a cause, as agents of earlier releases report
 * them, has nothing but its message to tell it from others.
 */
export function diagnosticKey(
  diagnostic: Pick<Diagnostic, 'code' | 'message'> & Partial<Diagnostic>,
): string {
  const { code, message, cause = message, args = {} } = diagnostic;
  return JSON.stringify([code, cause, ...identifyingArgs.map((name) => args[name])]);
}
