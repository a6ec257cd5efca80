// The library's bundle uses these in place of the globals. It thus keeps the timers and clocks that it was imported with, and a
// replica goes on working when a program's test installs fake ones.

// biome-ignore lint/suspicious/noShadowRestrictedNames: esbuild replaces each global by the export of the same name.
export const { Date, performance, queueMicrotask } = globalThis;
export const { setTimeout, setInterval, setImmediate } = globalThis;
export const { clearTimeout, clearInterval, clearImmediate } = globalThis;
