/**
 * The executable behind `hedgerow docker`: the driver alone, bundled beside the one that has everything. It hands over to that
 * one when it was told more than it understands.
 */
import { defaultRunDir } from '@hedgerow/core/claims';
import { defaultEngine, defaultLookMs, runDriver } from '../integrations/docker/index.ts';
import { defaultStateDir } from './config/places.ts';
import { processIo, sayOn } from './io.ts';
import { isPlainStart } from './plainStart.ts';

const stderr = 2;

/** A line as the agent logs it: JSON, with the numbers that pino has for levels. */
function lineOf(level: number): (fields: object, msg: string) => void {
  return (fields, msg) => {
    sayOn(stderr, JSON.stringify({ level, time: Date.now(), ...fields, msg }));
  };
}

const log = { debug: () => undefined, info: lineOf(30), warn: lineOf(40), error: lineOf(50) };

if (isPlainStart(process.argv.slice(2), process.env)) {
  const places = { runDir: defaultRunDir, stateDir: defaultStateDir, engine: defaultEngine };
  const ended = await runDriver(
    { ...places, lookMs: defaultLookMs, log },
    processIo().untilStopped,
  );
  if (!ended.ok) {
    sayOn(stderr, `hedgerow: ${ended.error.message}`);
    process.exitCode = 1;
  }
} else {
  // Not a name that the bundler could follow: it would take all of that in.
  await import(new URL('hedgerow.mjs', import.meta.url).href);
}
