/** `hedgerow docker`: addresses for Docker's containers, in the foreground, until SIGTERM or SIGINT. */
import { refuse } from '@hedgerow/core';
import { durationText, parseDuration } from '@hedgerow/core/internal/pool';
import type { CommandSpec } from '../../cli/commands/types.ts';
import { defaultCheckIntervalMs, defaultEngineSocket, defaultSocket } from '../docker/defaults.ts';

interface Flags {
  readonly socket?: string;
  readonly engine: string;
  readonly lookEvery: string;
}

/** `hedgerow docker` runs the IPAM driver for Docker. It logs to stderr, one JSON object per line. */
export const docker: CommandSpec = {
  usage: 'docker',
  help: 'run the Docker IPAM driver in the foreground; it keeps working while the agent is down',
  setUp: (command) => {
    command
      .option(
        '--socket <path>',
        `socket on which the driver listens (default: the socket that systemd passes, or ${defaultSocket})`,
      )
      .option('--engine <path>', 'socket of the Docker API', defaultEngineSocket)
      .option(
        '--look-every <time>',
        'interval between checks for allocations that Docker no longer uses',
        durationText(defaultCheckIntervalMs),
      );
  },
  async run({ config, command, io }) {
    const { socket, engine, lookEvery } = command.opts<Flags>();
    const checkIntervalMs = parseDuration(lookEvery);
    if (checkIntervalMs === undefined || checkIntervalMs < 1000) {
      const expectedFormat = 'a duration of at least 1s, such as 90s or 1h30m';
      return refuse(
        'usage',
        `--look-every must be ${expectedFormat}, not ${JSON.stringify(lookEvery)}.`,
      );
    }
    const { createLog } = await import('../../cli/createLog.ts');
    const { runDriver } = await import('./runDocker.ts');
    const paths = { runDir: config.run, stateDir: config.state, socket, engine };
    return runDriver(
      { ...paths, checkIntervalMs, log: createLog(config.logLevel) },
      io.untilStopped,
    );
  },
};
