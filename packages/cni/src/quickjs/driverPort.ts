/** Implements `DriverPort`, the Podman driver's interface to the operating system, on QuickJS. */
import * as os from 'quickjs:os';
import * as std from 'quickjs:std';
import type { DriverPort, ProcessResult } from '../netavark/port.ts';
import { quickjsPort, readText } from './port.ts';

export const quickjsDriverPort: DriverPort = {
  ...quickjsPort,
  // Read the arguments from /proc, because those that QuickJS reports date from when the executable was built.
  args: () => readText('/proc/self/cmdline').split('\0').slice(1, -1),
  exists: (path) => os.stat(path)[0] !== null,
  isExecutable(path) {
    const [stat] = os.stat(path);
    return stat !== null && (stat.mode & os.S_IFMT) === os.S_IFREG && (stat.mode & 0o111) !== 0;
  },
  run(argv, variables, input) {
    const [stdinRead, stdinWrite] = pipe();
    const [stdoutRead, stdoutWrite] = pipe();
    const env = { ...std.getenviron(), ...variables };
    const pid = os.exec(argv, {
      block: false,
      usePath: false,
      env,
      stdin: stdinRead,
      stdout: stdoutWrite,
    });
    os.close(stdinRead);
    os.close(stdoutWrite);
    // Ignore SIGPIPE, in case the child exits before it has read its input.
    os.signal(os.SIGPIPE, undefined);
    const writer = std.fdopen(stdinWrite, 'w');
    writer?.puts(input);
    writer?.close();
    os.signal(os.SIGPIPE, null);
    const reader = std.fdopen(stdoutRead, 'r');
    const output = reader?.readAsString() ?? '';
    reader?.close();
    return { status: decodeWaitStatus(os.waitpid(pid, 0)[1]), output };
  },
};

function pipe(): readonly [number, number] {
  const descriptors = os.pipe();
  if (descriptors === null) throw new Error('cannot create a pipe: check the limit on open files');
  return descriptors;
}

/** Decodes a wait(2) status as shells do: the exit status, or 128 plus the signal number. */
function decodeWaitStatus(status: number): ProcessResult['status'] {
  const signal = status & 0x7f;
  return signal === 0 ? (status >> 8) & 0xff : 128 + signal;
}
