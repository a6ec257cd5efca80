/** Reads the ids of this machine. A change in them reveals that a state directory or a whole VM was copied. */

import { join } from 'node:path';
import type { MachineIds } from '../../contract/agent.ts';
import { listDirectory, textOrEmpty } from '../../support/files.ts';

const machineIdFiles = ['etc/machine-id', 'sys/class/dmi/id/product_uuid'];

/** The directories in which Linux lists the ACPI device VMGENCTR, which provides the VM generation id. */
const acpiDeviceFolders = ['sys/bus/acpi/devices', 'sys/bus/platform/devices'];
/** The files in which some kernels expose the VM generation id. Mainline Linux 6.18 has the driver, but no file. */
const vmGenerationIdFiles = ['vm_gen_counter/generation_id', 'generation_id'];

/** Reads the ids that identify this machine from the file system at `root`. */
export function readMachineIds(root = '/'): MachineIds {
  const machine = firstValidId(machineIdFiles.map((path) => join(root, path)));
  const generation = firstValidId(vmGenerationIdPaths(root));
  return {
    ...(machine === undefined ? {} : { machine }),
    ...(generation === undefined ? {} : { generation }),
  };
}

function vmGenerationIdPaths(root: string): readonly string[] {
  return acpiDeviceFolders.flatMap((folder) => {
    const devices = listDirectory(join(root, folder)).filter((name) => name.startsWith('VMGENCTR'));
    return devices.flatMap((name) =>
      vmGenerationIdFiles.map((file) => join(root, folder, name, file)),
    );
  });
}

/**
 * Returns the first valid machine id in these files. A valid id has only dashes and hex digits, and its digits are not
 * all the same.
 */
function firstValidId(paths: readonly string[]): string | undefined {
  for (const path of paths) {
    const text = textOrEmpty(path).trim().toLowerCase();
    // Skip placeholders: an image that has not booted says "uninitialized", and broken firmware 0000... or ffff...
    if (/^[0-9a-f-]{32,64}$/.test(text) && new Set(text.replaceAll('-', '')).size > 1) return text;
  }
  return undefined;
}
