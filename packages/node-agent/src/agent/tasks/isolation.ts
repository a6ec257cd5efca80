/**
 * A node with `forgetAfterMs` stops allocating when it has had no quorum for that long, because the others may have forgotten it. The
 * time of its last quorum is stored, so that neither a restart nor a reboot begins the count again.
 */
import { hasConfirmedQuorum, isIsolated, isKeptAlone } from '@hedgerow/core/internal/recovery';
import type { Parts } from '../runtime/parts.ts';

const note = 'last quorum';

/** Starts to watch if the option is set. Returns the function that stops it. */
export function watchIsolation(parts: Parts): () => void {
  const { shell, state, log, departures } = parts;
  const afterMs = parts.options.forgetAfterMs;
  if (afterMs === undefined) {
    // It would be out of date when the option is set again.
    if (storedAtMs(parts) !== undefined) state.store.putNotes({ [note]: undefined });
    return () => undefined;
  }
  const ageMs = Date.now() - (storedAtMs(parts) ?? Date.now());
  // A clock that is behind the stored time cannot tell how long ago that was.
  let lastMs = performance.now() - (ageMs < 0 ? afterMs : ageMs);
  let writtenMs = storedAtMs(parts) === undefined ? Number.NEGATIVE_INFINITY : lastMs;
  const store = (): void => {
    if (writtenMs === lastMs) return;
    writtenMs = lastMs;
    const wallMs = Math.floor(Date.now() - (performance.now() - lastMs));
    const stored = state.store.putNotes({ [note]: String(wallMs) });
    if (!stored.ok) log.warn({}, `cannot store the time of the ${note}: ${stored.error.message}`);
  };
  const look = (): void => {
    const hasQuorum = hasConfirmedQuorum(shell.state);
    if (hasQuorum) lastMs = performance.now();
    if (!hasQuorum || lastMs - writtenMs >= Math.min(afterMs / 10, 300_000)) store();
    if (performance.now() - lastMs >= afterMs && !isIsolated(shell.state))
      shell.dispatch({ type: 'isolated', afterMs });
  };
  departures.allocationLeftMs = () => {
    if (isKeptAlone(shell.state)) return undefined;
    return hasConfirmedQuorum(shell.state) ? afterMs : lastMs + afterMs - performance.now();
  };
  look();
  const timer = setInterval(look, Math.min(1_000, afterMs / 8)).unref();
  return () => {
    clearInterval(timer);
    store();
  };
}

function storedAtMs({ state }: Parts): number | undefined {
  const stored = state.store.note(note);
  return stored.ok && stored.value !== undefined ? Number(stored.value) || 0 : undefined;
}
