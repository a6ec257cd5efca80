// Loaded into an agent. Appends a line to $STALL_FILE for each stall of the event loop: the main thread's CPU time
// between two runs of a timer, in milliseconds. Other load on the machine does not count, nor does waiting for the disk.
import { appendFileSync } from 'node:fs';

const everyMs = 25;
let lastMs = 0;
setInterval(() => {
  const { user, system } = process.threadCpuUsage();
  const nowMs = (user + system) / 1000;
  if (nowMs - lastMs > everyMs) appendFileSync(process.env.STALL_FILE, `${nowMs - lastMs}\n`);
  lastMs = nowMs;
}, everyMs).unref();
