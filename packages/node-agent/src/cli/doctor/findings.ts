/** The results of checks. Every fault comes from the diagnostics catalogue, and carries its code. */
import {
  type Condition,
  type FindingArguments,
  finding,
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

/** A fault that `doctor` found itself. */
export function faultFinding<
  Code extends keyof FindingArguments,
  Cause extends keyof FindingArguments[Code] & string,
>(code: Code, cause: Cause, args: FindingArguments[Code][Cause]): Finding {
  const found = finding(code, cause, args);
  return toFinding(found.severity === 'critical' ? 'problem' : 'warning', found);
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
