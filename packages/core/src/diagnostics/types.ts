/** The shape of a catalogue entry, and of a diagnostic that was rendered from one. */

/** `critical`: act now. `warning`: act if it lasts. `info`: normally clears without action. */
type Severity = 'critical' | 'warning' | 'info';

/** What an operator needs to know about a code, whatever its cause. Commands stand in backquotes. */
export interface Advice {
  readonly title: string;
  readonly severity: Severity;
  readonly impact: string;
  readonly steps: readonly string[];
  /** What can go wrong. Required if a message, a remedy or a step names a destructive command. */
  readonly risk?: string;
  /** A page of the documentation, from the top of the repository, with an optional anchor. */
  readonly runbook: string;
}

/**
 * One entry for each code. `Codes` maps each code to its causes, and each cause to the type of its arguments.
 *
 * A message may be read alone, in a log or a kubelet event, so it says what happened, the impact and what to run. It starts in lower
 * case and has no final period where callers embed it in a line. It names an option of the agent as the library does (`adopt`); the
 * command line substitutes its flag.
 */
export type Catalogue<Codes, Text = string> = {
  readonly [Code in keyof Codes]: Advice & {
    /** The causes whose message suggests the destructive command that `risk` warns about. Default: all causes. */
    readonly riskyCauses?: readonly (keyof Codes[Code])[];
    /** A harmless command that shows more. `status` prints it when there are no recovery steps. */
    readonly next?: string;
    readonly messages: {
      readonly [Cause in keyof Codes[Code]]: (args: Codes[Code][Cause]) => Text;
    };
  };
};

/** The text of a cause whose remedy depends on its arguments. */
export interface Wording {
  readonly message: string;
  /** What the operator should do. It is absent if the message quotes an error that already gives the remedy. */
  readonly remedy?: string;
  /** Replaces the severity of the code for this cause. */
  readonly severity?: Severity;
}

/** The arguments of a cause that has none. */
export type NoArguments = Readonly<Record<string, never>>;

/** One occurrence of a code. Programs read `code`, `cause` and `args`; `message` is for people. */
export interface Diagnostic<Code extends string = string> {
  readonly code: Code;
  readonly cause: string;
  readonly args: Readonly<Record<string, unknown>>;
  readonly message: string;
}

/** A warning or a finding, with all that an operator needs to act on it. */
export interface Condition<Code extends string = string> extends Diagnostic<Code> {
  readonly severity: Severity;
  readonly remedy?: string;
  readonly risk?: string;
  readonly runbook: string;
}

/** A diagnostic from an agent of any release. The earliest send neither a cause nor arguments. */
export type ReportedDiagnostic = Pick<Diagnostic, 'code'> & Partial<Diagnostic>;
