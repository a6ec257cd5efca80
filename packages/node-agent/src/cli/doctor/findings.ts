/** The results of checks. Every fault comes from a catalogue, and carries its code. */
import {
  type Catalogue,
  type Condition,
  conditionRenderer,
  type Wording,
} from '@hedgerow/core/internal/diagnostics';

/** One result of a check. Faults and advice have a code. Advice has the level `ok`. */
export interface Finding extends Partial<Omit<Condition, 'remedy'>> {
  /** `problem`: something does not work. `warning`: it may not work as intended. `skipped`: the check could not run. */
  readonly level: 'problem' | 'warning' | 'ok' | 'skipped';
  readonly message: string;
  /** The remedy, unless the message includes it. */
  readonly todo?: string;
}

/** A finding with the name of its check. */
export interface FindingWithCheckName extends Finding {
  readonly check: string;
}

/** The steps of a finding whose remedy says all. */
export const applyRemedySteps: readonly string[] = [
  'Apply the remedy that `hedgerow doctor` prints, and run it again.',
];

/** Renders a fault that `doctor` found itself. */
export type FaultRenderer<Codes> = <
  Code extends keyof Codes & string,
  Cause extends keyof Codes[Code] & string,
>(
  code: Code,
  cause: Cause,
  args: Codes[Code][Cause],
) => Finding;

/** Creates the renderer of a catalogue. A critical fault is a problem, and so makes `doctor` fail. */
export function faultRenderer<Codes>(catalogue: Catalogue<Codes, Wording>): FaultRenderer<Codes> {
  const render = conditionRenderer(catalogue);
  return (code, cause, args) => {
    const found = render(code, cause, args);
    return toFinding(found.severity === 'critical' ? 'problem' : 'warning', found);
  };
}

/** An alarm, a waiting entry or a warning as a finding. */
export function toFinding(
  level: Finding['level'],
  condition: Partial<Condition> & Pick<Condition, 'message'>,
): Finding {
  const { code, cause, args, severity, message, remedy, risk, runbook } = condition;
  return {
    level,
    message,
    ...(remedy && { todo: remedy }),
    ...(risk && { risk }),
    ...(code && { code }),
    ...(cause && args && { cause, args }),
    ...(severity && { severity }),
    ...(runbook && { runbook }),
  };
}

export const okFinding = (message: string): Finding => ({ level: 'ok', message });

export const skippedFinding = (message: string): Finding => ({ level: 'skipped', message });
