// The time limit and the progress lines of shrinking. They are here because core has no clock.

const progressEveryMs = 5_000;

/** Starts the time, and returns a `shouldContinue` for `shrink`. A run that has begun is not interrupted. */
export function shrinkTimer(
  limitMs: number,
  print: (line: string) => void,
  nowMs: () => number = Date.now,
): (runs: number, events: number) => boolean {
  const startedMs = nowMs();
  let printedMs = 0;
  print(`shrinking for up to ${limitMs / 1_000} s; --shrink sets the limit`);
  return (runs, events) => {
    const tookMs = nowMs() - startedMs;
    if (tookMs >= limitMs) {
      print('shrinking reached its time limit, so the result may not be minimal');
      return false;
    }
    if (tookMs - printedMs >= progressEveryMs) {
      printedMs = tookMs;
      print(
        `shrinking: ${events} events left after ${runs} runs and ${Math.round(tookMs / 1_000)} s`,
      );
    }
    return true;
  };
}
