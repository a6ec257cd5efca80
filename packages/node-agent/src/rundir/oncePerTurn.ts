/** Coalesces calls within one turn of the event loop. */

/** Does it soon, and once, however often it is asked for until then. */
export function oncePerTurn(action: () => void): () => void {
  let isDue = false;
  return () => {
    if (isDue) return;
    isDue = true;
    setImmediate(() => {
      isDue = false;
      action();
    });
  };
}
