/**
 * The entry point of the executable. Everything except `run` executes at build time and is kept in a snapshot, so no
 * module may depend on the machine while it loads.
 */
import * as std from 'quickjs:std';
import { main } from '../main.ts';
import { quickjsPort } from './port.ts';
import { warmUp } from './rehearse.ts';

declare global {
  var run: () => void;
  /** The build calls this once more, to learn which pages of the snapshot a call writes to. */
  var rehearsal: () => void;
}

warmUp();
globalThis.rehearsal = warmUp;
globalThis.run = () => std.exit(main(quickjsPort));
