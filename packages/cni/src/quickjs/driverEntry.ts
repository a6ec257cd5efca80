/** Entry of the driver for Podman, an executable like the plugin's: see entry.ts. */
import * as std from 'quickjs:std';
import { drive } from '../netavark/driver.ts';
import { rehearse } from '../netavark/rehearse.ts';
import { quickjsDriverPort } from './driverPort.ts';

rehearse();
globalThis.rehearsal = rehearse;
globalThis.run = () => std.exit(drive(quickjsDriverPort));
