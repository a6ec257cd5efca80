// Validates registers that were read from the database, field by field.
import type * as z from 'zod';
import type { Estate } from '../estate/types.ts';
import type { AcceptorRecord } from '../register/acceptorAnswers.ts';
import type { Versioned } from '../register/types.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { acceptorRecord, versionedEstate } from './registerShapes.ts';

type StoredValueResult<T> = Result<T, Refusal<'register-malformed'>>;

/** Validates a register that its owner keeps alone. The refusal `register-malformed` names the bad field. */
export function checkVersioned(plain: unknown): StoredValueResult<Versioned> {
  return parseStoredValue(versionedEstate, plain);
}

/** Validates a guardian's state for one register and epoch. The refusal `register-malformed` names the bad field. */
export function checkAcceptorRecord(plain: unknown): StoredValueResult<AcceptorRecord<Estate>> {
  return parseStoredValue(acceptorRecord, plain);
}

function parseStoredValue<T>(shape: z.ZodType<T>, plain: unknown): StoredValueResult<T> {
  const parsed = shape.safeParse(plain);
  if (parsed.success) return ok(parsed.data);
  const issue = parsed.error.issues[0];
  return refuse('register-malformed', `${issue?.path.join('.')}: ${issue?.message}`);
}
