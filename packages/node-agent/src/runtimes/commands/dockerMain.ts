/**
 * The executable behind `hedgerow docker`, a small bundle with only the driver. It cannot parse options, so it loads
 * the full `hedgerow` program if the user may have set any.
 */
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import { defaultStateDir } from '../../cli/config/paths.ts';
import { processIo, writeLine } from '../../cli/io.ts';
import { defaultCheckIntervalMs, defaultEngineSocket } from '../docker/defaults.ts';
import { usesOnlyDriverDefaults } from './defaultStart.ts';
import { runDriver } from './runDocker.ts';

const stderrDescriptor = 2;

/** Returns a log method that writes JSON lines like the agent's. `level` is pino's number for the level. */
function createLogMethod(level: number): (fields: object, msg: string) => void {
  return (fields, msg) => {
    writeLine(stderrDescriptor, JSON.stringify({ level, time: Date.now(), ...fields, msg }));
  };
}

const log = {
  debug: () => undefined,
  info: createLogMethod(30),
  warn: createLogMethod(40),
  error: createLogMethod(50),
};

if (usesOnlyDriverDefaults(process.argv.slice(2), process.env)) {
  const paths = { runDir: defaultRunDir, stateDir: defaultStateDir, engine: defaultEngineSocket };
  const result = await runDriver(
    { ...paths, checkIntervalMs: defaultCheckIntervalMs, log },
    processIo().untilStopped,
  );
  if (!result.ok) {
    writeLine(stderrDescriptor, `hedgerow: ${result.error.message}`);
    process.exitCode = 1;
  }
} else {
  // The path is computed, so that the bundler does not include the full program in this bundle.
  await import(new URL('hedgerow.mjs', import.meta.url).href);
}
