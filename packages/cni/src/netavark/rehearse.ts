/**
 * Warms up the driver at build time, so that what QuickJS creates on first use is part of the executable's snapshot.
 */
import { runDriver } from './driver.ts';
import type { DriverPort } from './port.ts';

const network = { name: 'n', driver: 'hedgerow', options: {}, internal: false };
const networkOptions = { interface_name: 'eth0', static_ips: ['192.0.2.2'] };
const sampleInput = {
  container_id: 'c',
  container_name: 'c',
  network,
  network_options: networkOptions,
};
const sampleResult = {
  interfaces: [{ name: 'eth0', mac: '02:00:00:00:00:01', sandbox: '/n' }],
  ips: [{ address: '192.0.2.2/24', gateway: '192.0.2.1' }],
};

/** Runs `setup` and `teardown` on a fake port. Throws if one fails, because that would warm up the wrong code. */
export function warmUp(): void {
  for (const verb of ['setup', 'teardown']) {
    const port: DriverPort = {
      env: () => undefined,
      readInput: () => JSON.stringify(sampleInput),
      answer: () => true,
      log: () => undefined,
      uid: () => 0,
      args: () => [verb, '/n'],
      exists: () => false,
      readText: () => '',
      isExecutable: () => true,
      run: () => ({ status: 0, output: JSON.stringify(verb === 'setup' ? sampleResult : {}) }),
    };
    if (runDriver(port) !== 0) throw new Error(`the rehearsal of ${verb} failed`);
  }
}
