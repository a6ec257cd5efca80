// Starts CNI plugins and times them. Node takes longer to start a process than some plugins take to run, so bench/cni/caller.ts
// compiles this program with QuickJS. The variable PLAN holds a `Plan` as JSON.

import * as os from 'quickjs:os';
import * as std from 'quickjs:std';
import type { Burst, Call, Plan, Sequence } from './plan.ts';

const sigkill = 9;

globalThis.run = () => {
  const plan: Plan = JSON.parse(std.getenv('PLAN') ?? '{}');
  if (plan.kind === 'burst') runBurst(plan);
  else runSequence(plan);
  std.out.flush();
  std.exit(0);
};

function runSequence(plan: Plan & Sequence): void {
  const endMs = os.now() + plan.limitMs;
  const order = [...plan.programs.keys()];
  for (let container = 0; container < plan.count && os.now() < endMs; container += 1) {
    for (const verb of plan.verbs) {
      for (const program of order) {
        const stdin = os.open(plan.programs[program]?.input ?? '', os.O_RDONLY);
        const { pid, startMs } = start(plan, program, verb, container, stdin);
        const [, status] = os.waitpid(pid, 0);
        report({ program, verb, ms: os.now() - startMs, status }, plan, container);
        if (status !== 0 && plan.stopsAtFailure) return;
      }
    }
    order.reverse();
  }
}

function runBurst(plan: Plan & Burst): void {
  const input = std.loadFile(plan.programs[0]?.input ?? '') ?? '';
  const bytes = Uint8Array.from(input, (character) => character.charCodeAt(0));
  const running = new Map<number, number>();
  const stdinWriters = Array.from({ length: plan.count }, (_, container) => {
    const [stdin, stdinWriter] = os.pipe() ?? [-1, -1];
    os.write(stdinWriter, bytes.buffer, 0, bytes.length);
    running.set(start(plan, 0, plan.verb, container, stdin).pid, container);
    return stdinWriter;
  });
  for (const pid of running.keys()) while (isBusy(pid)) os.sleep(5);
  const timer = os.exec(['/bin/sleep', `${plan.limitMs / 1000}`], { block: false });
  const startMs = os.now();
  for (const stdinWriter of stdinWriters) os.close(stdinWriter);
  const exits = new Map<number, { ms: number; status: number | null }>();
  while (running.size > 0) {
    const [pid, status] = os.waitpid(-1, 0);
    if (pid === timer) break;
    exits.set(running.get(pid) ?? -1, { ms: os.now() - startMs, status });
    running.delete(pid);
  }
  const pidsToKill = running.size === 0 ? [timer] : [...running.keys()];
  for (const pid of pidsToKill) os.kill(pid, sigkill);
  for (const pid of pidsToKill) os.waitpid(pid, 0);
  for (const container of stdinWriters.keys()) {
    const end = exits.get(container) ?? { ms: plan.limitMs, status: null };
    report({ program: 0, verb: plan.verb, ...end }, plan, container);
  }
}

/** True until the process sleeps, which it does when it waits for the end of its input. */
function isBusy(pid: number): boolean {
  const bytes = new Uint8Array(64);
  const file = os.open(`/proc/${pid}/stat`, os.O_RDONLY);
  os.read(file, bytes.buffer, 0, bytes.length);
  os.close(file);
  return /\) [RD] /.test(String.fromCharCode(...bytes));
}

/** Starts a call, and closes `stdin`. */
function start(plan: Plan, program: number, verb: string, container: number, stdin: number) {
  const id = `${plan.prefix}${container}`;
  const env = {
    CNI_COMMAND: verb,
    CNI_CONTAINERID: id,
    CNI_IFNAME: 'eth0',
    CNI_NETNS: plan.netns,
    CNI_PATH: plan.outputs,
    CNI_ARGS: `IgnoreUnknown=1;K8S_POD_NAMESPACE=default;K8S_POD_NAME=${id}`,
  };
  const flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC;
  const stdout = os.open(`${plan.outputs}/${container}`, flags);
  const stderr = os.open('/dev/null', os.O_WRONLY);
  const options = { block: false, usePath: false, env, stdin, stdout, stderr };
  const startMs = os.now();
  const pid = os.exec([plan.programs[program]?.path ?? ''], options);
  for (const file of [stdin, stdout, stderr]) os.close(file);
  return { pid, startMs };
}

function report(call: Omit<Call, 'output'>, plan: Plan, container: number): void {
  const output = std.loadFile(`${plan.outputs}/${container}`) ?? '';
  std.out.puts(`${JSON.stringify({ ...call, output })}\n`);
}
