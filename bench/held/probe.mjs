// Loaded into an agent with --import. It measures in CPU time, so other programs on the machine do not lengthen a turn.
// SIGUSR2 appends a reading to the file HELD_PROBE and starts the next one. SIGWINCH advances the monotonic clock by a minute.

// An import would load all of Node's streams in the first turn.
const { appendFileSync } = process.getBuiltinModule('node:fs');

const ms = ({ user, system }) => (user + system) / 1000;
const threadMs = () => ms(process.threadCpuUsage?.() ?? process.cpuUsage());

let [turnBeganMs, longestMs, readAtMs] = [0, 0, 0];
let isAsked = false;

/** An unreferenced immediate runs once per turn of the event loop, and never wakes it. */
function afterTurn() {
  const nowMs = threadMs();
  longestMs = Math.max(longestMs, nowMs - turnBeganMs);
  turnBeganMs = nowMs;
  if (isAsked) {
    const usedMs = ms(process.cpuUsage());
    const reading = { cpuMs: usedMs - readAtMs, turnMs: longestMs };
    appendFileSync(process.env.HELD_PROBE, `${JSON.stringify(reading)}\n`);
    [isAsked, longestMs, readAtMs] = [false, 0, usedMs];
  }
  setImmediate(afterTurn).unref();
}

setImmediate(afterTurn).unref();
process.on('SIGUSR2', () => {
  isAsked = true;
});
process.on('SIGWINCH', () => {
  const now = performance.now.bind(performance);
  performance.now = () => now() + 60_000;
});
