/** What wants to be written waits here. Anybody may queue; the commit room alone takes it up and writes it. */
import { type Intent, sliceOf, type Turn } from '../state/index.ts';

/** Queues an intent; `flush` at the end of the step starts the write. */
export function intend(turn: Turn, intent: Intent): void {
  const { queue } = sliceOf(turn.state, 'writes');
  const at = intent.kind === 'republish' ? queue.findIndex(({ kind }) => kind === intent.kind) : -1;
  const other = queue[at];
  if (intent.kind !== 'republish' || other?.kind !== 'republish') queue.push(intent);
  else queue[at] = { kind: 'republish', ids: [...new Set([...other.ids, ...intent.ids])] };
}

/** Takes intents out of the queue: they go into a write now. */
export function takeOut({ state }: Turn, intents: readonly Intent[]): void {
  const taken = new Set(intents);
  sliceOf(state, 'writes').queue = state.queue.filter((each) => !taken.has(each));
}

/**
 * Puts intents back whose write did not happen. They come first at the next try: what waits now was queued after them.
 */
export function putBack({ state }: Turn, intents: readonly Intent[]): void {
  sliceOf(state, 'writes').queue = [...intents, ...state.queue];
}

/** Nothing that waits is written any more. */
export function dropQueue({ state }: Turn): void {
  sliceOf(state, 'writes').queue = [];
}
