/** The logger interface that the agent uses. pino and most other loggers implement it. */
export interface Log {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}

const noop = (): void => {};

/** A logger that discards everything. */
export const silentLog: Log = { debug: noop, info: noop, warn: noop, error: noop };
