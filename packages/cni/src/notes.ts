/** Tells the agent how long an ADD took, where it wants to know: one short write, or one open that fails. */
import { addNoteText, addsPath, type RunPlace } from '@hedgerow/core/claims';
import type { Request } from './verbs/request.ts';

export { maxNotesBytes } from '@hedgerow/core/internal/addNotes';

export function noteAdd(
  { port, beganMs }: Pick<Request, 'port' | 'beganMs'>,
  place: RunPlace,
  isGiven: boolean,
): void {
  port.append(addsPath(place), addNoteText({ isGiven, ms: port.nowMs() - beganMs }));
}
