// Boots a host with a wrong clock or a full disk.

import type { BootFaults } from './schedule.ts';
import { logEvent, type Server, type Site } from './site.ts';

const clockFile = '/run/clock-offset';
const fillerFile = '/var/lib/filler';

/**
 * All hosts share the kernel's clock, so libfaketime moves that of the agent. It reads the offset again every second.
 * Both files are in /run, and last for one boot.
 */
function moveClock(offset: string): string {
  return `echo ${offset} >${clockFile}
    mkdir -p /run/systemd/system/hedgerow.service.d
    printf '%s\\n' >/run/systemd/system/hedgerow.service.d/clock.conf [Service] \\
      "Environment=LD_PRELOAD=$(ls /usr/lib/*/faketime/libfaketimeMT.so.1)" \\
      'Environment=FAKETIME_TIMESTAMP_FILE=${clockFile} FAKETIME_CACHE_DURATION=1' \\
      'Environment=FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_DISABLE_SHM=1 NO_FAKE_STAT=1'`;
}

/** `fallocate` takes most of the space without writing it, and `cat` the rest. Both end with an error. */
const fillDisk = `fallocate --length 2G ${fillerFile} 2>/dev/null || :
  cat /dev/zero >>${fillerFile} 2>/dev/null || :`;

/** Turns a host on. The hardships last until `clearBootFaults`. */
export async function bootWithFaults(
  site: Site,
  server: Server,
  { clockOffset, isDiskFull }: BootFaults,
): Promise<void> {
  const clock = clockOffset ? `, with its clock at ${clockOffset}` : '';
  logEvent(site, `${server.name} boots${clock}${isDiskFull ? ', with a full disk' : ''}`);
  await server.powerOn(
    `${clockOffset ? moveClock(clockOffset) : ''}\n${isDiskFull ? fillDisk : ''}`,
  );
}

/** Steps the clock to the true time, as NTP would, and makes room on the disk. */
export async function clearBootFaults(server: Server): Promise<void> {
  await server.sh(
    `echo +0 >${clockFile}.new; mv ${clockFile}.new ${clockFile}; rm -f ${fillerFile}`,
  );
}
