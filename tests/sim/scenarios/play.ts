// Plays a scenario: a text of commands, each block of them followed by `----` and what it is to show.
//
//   cluster nodes=3 pool=10.32.0.0/22 seed=1 tolerate=S1,S3   builds the cluster (tolerate: known limits; spare=: for more pools)
//   run 10s | run 5m                                           lets time pass
//   do EVENT NUMBER...                                         anything that can happen, by name
//   lose FROM TO COUNT                                         loses the next messages of one node to another
//   heal                                                       ends all faults
//   show                                                       what each node has, and its alarms
//   settled                                                    asks every checker about the settled cluster

import { phaseOf, type Waiting, waitingOf } from '@hedgerow/core/internal/cluster';
import {
  allCheckers,
  allFaultEvents,
  Cluster,
  estateText,
  type SimNode,
} from '@hedgerow/core/testing';

/** Lines of the history that a scenario does not show: they would hide what matters. */
const noise =
  / gets (sync|gossip|hello|request|refusal|survey|stock|register|heartbeat|collect)| repeats | owns \[[^\]]*\]$/;

/** The text of a scenario with the output that it has now. */
export function playScenario(text: string): string {
  const player = new Player();
  const result: string[] = [];
  let isOutput = false;
  let pending = false;
  for (const line of text.split('\n')) {
    if (isOutput) {
      if (line !== '') continue;
      isOutput = false;
    }
    if (line === '----') {
      isOutput = true;
      pending = false;
      result.push(line, ...player.output());
      continue;
    }
    result.push(line);
    if (line === '' || line.startsWith('#')) continue;
    player.play(line);
    pending = true;
  }
  if (pending) throw new Error('a scenario ends with ---- and its output');
  return result.join('\n');
}

class Player {
  private cluster: Cluster | undefined;
  private said = 0;
  private readonly shown: string[] = [];
  private readonly losing = new Map<string, number>();

  output(): readonly string[] {
    return this.shown.splice(0);
  }

  play(line: string): void {
    const [verb = '', ...words] = line.split(' ');
    if (verb === 'cluster') this.build(words);
    else this.command(this.cluster as Cluster, verb, words);
    this.tell();
  }

  private command(cluster: Cluster, verb: string, words: readonly string[]): void {
    switch (verb) {
      case 'run':
        cluster.runUntil(cluster.nowMs + milliseconds(words[0] ?? ''));
        return;
      case 'do':
        return this.event(cluster, words);
      case 'lose':
        this.losing.set(`${words[0]} ${words[1]}`, Number(words[2]));
        return;
      case 'heal':
        return cluster.heal();
      case 'settled':
        cluster.settled();
        return void this.shown.push(
          cluster.violation === undefined ? 'all promises kept' : 'broken',
        );
      case 'show':
        return void this.shown.push(...cluster.nodes.flatMap(describe));
      default:
        throw new Error(`no command is named ${verb}`);
    }
  }

  private build(words: readonly string[]): void {
    const options = new Map(words.map((word) => word.split('=') as [string, string]));
    const pool = options.get('pool') ?? '10.32.0.0/22';
    const pools = [{ name: 'default', prefix: pool, blockLength: 26, subnet: 'pool' as const }];
    const tolerated = options.get('tolerate')?.split(',') ?? [];
    const founders = Number(options.get('founders') ?? 1);
    const seed = Number(options.get('seed') ?? 1);
    const prefix = options.get('spare');
    const spare = { name: 'spare', prefix: prefix ?? '', blockLength: 26, subnet: 'pool' as const };
    const baseOptions = { pools, tolerated, founders, checkers: allCheckers, isTraced: true };
    const spareOption = prefix === undefined ? {} : { spare };
    this.cluster = new Cluster(seed, Number(options.get('nodes') ?? 3), {
      ...baseOptions,
      ...spareOption,
    });
    this.cluster.links.fates = { of: (from, to, n) => this.fate(from, to, n) };
  }

  private fate(from: number, to: number, n: number) {
    const key = `${from} ${to}`;
    const left = this.losing.get(key) ?? 0;
    if (left === 0) return undefined;
    this.losing.set(key, left - 1);
    return { from, to, n, kind: 'lose' as const, byMs: 0 };
  }

  private event(cluster: Cluster, [name, ...args]: readonly string[]): void {
    const event = allFaultEvents.find((each) => each.name === name);
    if (event === undefined) throw new Error(`no event is named ${name}`);
    cluster.tried.add(event.name);
    const description = event.play(cluster, args.map(Number));
    cluster.history.say(cluster.nowMs, () => `— ${description ?? `nothing to ${name}`}`);
  }

  private tell(): void {
    const { lines } = (this.cluster as Cluster).history;
    const newLines = lines
      .slice(this.said)
      .filter((line) => !noise.test(line))
      .map(withoutWording);
    this.said = lines.length;
    this.shown.push(...collapseRepeats(newLines));
  }
}

/** Runs of lines that differ only in numbers are told once. */
function collapseRepeats(lines: readonly string[]): readonly string[] {
  const result: string[] = [];
  let last = '';
  let repeats = 0;
  const flush = (): void => {
    if (repeats > 0) result.push(`            … and ${repeats} more like this`);
    repeats = 0;
  };
  for (const line of lines) {
    const shape = line.slice(12).replaceAll(/\d+(\.\d+)*/g, '0');
    if (shape === last) repeats += 1;
    else {
      flush();
      result.push(line);
      last = shape;
    }
  }
  flush();
  return result;
}

function describe(node: SimNode): readonly string[] {
  const { state, containers, disk, replica } = node;
  const phase = state === undefined ? 'down' : phaseOf(state, replica?.members.size ?? 1);
  const live = `${containers.running.length} containers`;
  const lines = [`${node.name} ${phase}, ${live} ${estateText(disk.register.estate)}`];
  for (const alarm of state?.alarms.values() ?? [])
    lines.push(`   alarm ${formatDiagnostic(alarm)}`);
  if (state === undefined || replica === undefined) return lines;
  for (const waiting of waitingOf(state, { replica, nowMs: node.cluster.nowMs }))
    lines.push(`   waits ${formatDiagnostic(waiting)}`);
  return lines;
}

/** A line of the trace that reports an alarm ends after the code. */
function withoutWording(line: string): string {
  return line.replace(/( raises (?:[a-z-]+|a false alarm \([a-z-]+\))): .*/, '$1');
}

/** A diagnostic without its wording. */
function formatDiagnostic({ code, cause, args = {} }: Waiting): string {
  const values = Object.entries(args).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return [`${code}/${cause}`, ...values].join(' ');
}

function milliseconds(text: string): number {
  const [, amount, unit] = /^(\d+)(ms|s|m|h)$/.exec(text) ?? [];
  const unitMs = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }[unit ?? ''];
  if (unitMs === undefined) throw new Error(`no duration: ${text}`);
  return Number(amount) * unitMs;
}
