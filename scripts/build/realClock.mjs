// The library's bundle uses these in place of the globals. It thus keeps the timers and clocks that it was imported with, and a
// replica goes on working when a program's test installs fake ones. An exception in a scheduled callback becomes a process
// warning, so that it does not end the program. The reducer and the name log catch their own exceptions, and stop.

// biome-ignore lint/suspicious/noShadowRestrictedNames: esbuild replaces each global by the export of the same name.
export const { Date, performance } = globalThis;
export const setTimeout = catchCallbackErrors(globalThis.setTimeout);
export const setInterval = catchCallbackErrors(globalThis.setInterval);
export const setImmediate = catchCallbackErrors(globalThis.setImmediate);
export const queueMicrotask = catchCallbackErrors(globalThis.queueMicrotask);
export const { clearTimeout, clearInterval, clearImmediate } = globalThis;

/** A loop can fail in every round, so a repeated exception is reported once. */
let lastDetail;

function warn(error) {
  const detail = String(error?.stack ?? error);
  if (detail === lastDetail) return;
  lastDetail = detail;
  process.emitWarning(
    'Hedgerow caught an exception in its background work. Unless your logger or listener threw it, please report it.',
    { code: 'HEDGEROW_INTERNAL', detail },
  );
}

function catchCallbackErrors(schedule) {
  return (callback, ...settings) => {
    function run(...args) {
      try {
        const result = callback.apply(this, args);
        if (result instanceof Promise) result.catch(warn);
      } catch (error) {
        warn(error);
      }
    }
    return schedule(run, ...settings);
  };
}
