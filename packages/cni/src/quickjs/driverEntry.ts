/** The entry point of the Podman driver's executable. It is built like the plugin's executable: see entry.ts. */
import * as std from 'quickjs:std';
import { runDriver } from '../netavark/driver.ts';
import { warmUp } from '../netavark/rehearse.ts';
import { quickjsDriverPort } from './driverPort.ts';

warmUp();
globalThis.rehearsal = warmUp;
globalThis.run = () => std.exit(runDriver(quickjsDriverPort));
