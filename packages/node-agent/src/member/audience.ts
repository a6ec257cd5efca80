/** Who reads a member's messages. The entry point chooses the audience, and the member asks it for every wording that differs. */
import type { Alarm } from '@hedgerow/core/internal/cluster';
import {
  type Advice,
  adviceForUp,
  type Condition,
  type Diagnostic,
  type MemberKind,
  type ReportedDiagnostic,
  refusal,
  type Terms,
  termsByKind,
} from '@hedgerow/core/internal/diagnostics';
import { type AdviceTexts, commandAdvice } from './wording/advice.ts';

/** An alarm or a waiting entry, in the words of the catalogue. */
type Entry = ReportedDiagnostic & Pick<Diagnostic, 'message'>;

/** The wording for one kind of reader. */
export interface Audience {
  readonly terms: Terms;
  readonly advice: AdviceTexts;
  /** True if a waiting entry may name a bridge, or the command that removes a host. */
  readonly readsHostFacts: boolean;
  /** The message of an entry, and the fields that replace its advice in the catalogue. */
  explain(type: 'alarm' | 'waiting', entry: Entry): Partial<Advice> & Pick<Entry, 'message'>;
  warning(condition: Condition): Condition;
  /** Chooses the wording of the recovery steps. */
  recoveryStyle(): { readonly kind?: MemberKind; readonly hasUp?: boolean };
  /** Why `member` was not forgotten, if this reader has its own text for that cause. */
  forgetRefusal(cause: string, member: string): string | undefined;
  /** Why a quarantined member cannot leave. `detail` has the messages of its alarms. */
  leaveRefusal(quarantine: { readonly detail: string; readonly isForgotten: boolean }): string;
}

/**
 * An operator, who runs commands. If `isSetUpByUp`, the advice uses `hedgerow up` and `hedgerow down`. It is a function,
 * because `up` finishes after the agent has started.
 */
export function operatorAudience(isSetUpByUp: () => boolean = () => false): Audience {
  return {
    terms: termsByKind.host,
    advice: commandAdvice,
    readsHostFacts: true,
    explain: (_, entry) => ({ message: entry.message, ...(isSetUpByUp() && adviceForUp(entry)) }),
    warning: (condition) => condition,
    recoveryStyle: () => ({ hasUp: isSetUpByUp() }),
    forgetRefusal: () => undefined,
    leaveRefusal: (quarantine) => refusal('quarantined', 'leave', quarantine).error.message,
  };
}

/** The alarm with the message that this member's audience reads. */
export function alarmFor({ audience }: { readonly audience: Audience }, alarm: Alarm): Alarm {
  return { ...alarm, message: audience.explain('alarm', alarm).message };
}
