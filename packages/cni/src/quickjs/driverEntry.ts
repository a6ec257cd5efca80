/** The entry point of the Podman driver's executable. It is built like the plugin's executable: see entry.ts. */
import * as std from 'quickjs:std';
import { drive } from '../netavark/driver.ts';
import { rehearse } from '../netavark/rehearse.ts';
import { quickjsDriverPort } from './driverPort.ts';

rehearse();
globalThis.rehearsal = rehearse;
globalThis.run = () => std.exit(drive(quickjsDriverPort));
