import type { CniResult } from '../contract/errors.ts';
import type { JsonObject } from '../contract/fields.ts';
import type { CniVersion } from '../contract/versions.ts';
import type { Port } from '../port.ts';

/** One call of the plugin, whose CNI version has been validated. */
export interface Request {
  readonly port: Port;
  readonly version: CniVersion;
  readonly config: JsonObject;
  /** When the call began, by `port.nowMs`. */
  readonly startedAtMs: number;
  /** Registers a function to run if the result cannot be written to standard output. */
  onUndelivered(undo: () => void): void;
}

/** Handles one CNI command. Returns the JSON to print, undefined to print nothing, or an error. */
export type Verb = (request: Request) => CniResult<JsonObject | undefined>;
