// Loaded before a program (`node --import`): kills the process at one durable step of its life, as KILL_AT says.
//
// `before 3`: instead of the third COMMIT. `after 3`: as soon as the third COMMIT is durable. `sent 3`: after
// the third COMMIT, once everything that was then written to sockets has left.

import { Socket } from 'node:net';
import { DatabaseSync } from 'node:sqlite';

const [killPhase = 'never', number = '0'] = (process.env['KILL_AT'] ?? '').split(' ');
const killAtCommit = Number(number);
let commits = 0;
let pendingWrites = 0;

function die(): void {
  process.kill(process.pid, 'SIGKILL');
}

const exec = DatabaseSync.prototype.exec;
DatabaseSync.prototype.exec = function (this: DatabaseSync, sql: string): void {
  if (sql !== 'COMMIT') return exec.call(this, sql);
  commits += 1;
  if (killPhase === 'before' && commits === killAtCommit) die();
  exec.call(this, sql);
  if (killPhase === 'after' && commits === killAtCommit) die();
};

if (killPhase === 'sent') {
  const write = Socket.prototype.write as (...args: unknown[]) => boolean;
  Socket.prototype.write = function (this: Socket, ...args: unknown[]): boolean {
    if (commits < killAtCommit) return write.apply(this, args);
    pendingWrites += 1;
    const last = args.at(-1);
    const callback = typeof last === 'function' ? (last as () => void) : undefined;
    const rest = callback === undefined ? args : args.slice(0, -1);
    return write.call(this, ...rest, (...outcome: []) => {
      pendingWrites -= 1;
      if (pendingWrites === 0) setImmediate(() => pendingWrites === 0 && die());
      callback?.(...outcome);
    });
  } as Socket['write'];
}

process.on('exit', () => process.stdout.write(`commits ${commits}\n`));
