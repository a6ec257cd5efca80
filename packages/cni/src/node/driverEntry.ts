/** Entry of the driver for Podman where it runs on Node. */
import { spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { runDriver } from '../netavark/driver.ts';
import { nodePort } from './port.ts';

process.exitCode = runDriver({
  ...nodePort,
  args: () => process.argv.slice(2),
  exists: existsSync,
  isExecutable(path) {
    const stat = statSync(path, { throwIfNoEntry: false });
    return stat?.isFile() === true && (stat.mode & 0o111) !== 0;
  },
  run([path = '', ...args], variables, input) {
    const env = { ...process.env, ...variables };
    const { status, stdout } = spawnSync(path, args, {
      env,
      input,
      stdio: ['pipe', 'pipe', 'inherit'],
      encoding: 'utf8',
    });
    return { status: status ?? 1, output: stdout ?? '' };
  },
});
