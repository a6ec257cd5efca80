// The invariants of the name log. They use only what a program can observe: answers, tables and change events.
import type { NameChange, NameLog, NameLogOutput } from '@hedgerow/core/internal/nameLog';
import { isLinearizable, type Operation } from './linearizable.ts';
import type { Machine } from './machine.ts';

/** A broken invariant. */
export class Violation extends Error {}

export class Checker {
  /** Whether a majority of the voters may have been destroyed. Only then may a replica report a loss. */
  isLossPossible = false;
  hasReportedLoss = false;
  /** Moved disks may suspend allocation, but lose nothing, so all checks go on. */
  hasMovedDisks = false;
  answered = 0;
  readonly #histories = new Map<string, Set<Operation>>();
  readonly #tables = new Map<number, string>();
  /** What a program that follows each replica's change events believes: names by address. */
  readonly #mirrors = new WeakMap<NameLog, Map<string, string>>();
  readonly #indexes = new WeakMap<NameLog, number>();
  #clock = 0;

  /** Records a call. The result records its answer or `unconfirmed`, or with undefined that the call was never sent. */
  begin(name: string, type: Operation['type']): (address: string | undefined) => void {
    const history = this.#histories.get(name) ?? new Set();
    const operation = { type, start: ++this.#clock };
    this.#histories.set(name, history.add(operation));
    return (address) => {
      history.delete(operation);
      if (address === undefined) return;
      if (address === 'unconfirmed')
        return void history.add({ ...operation, abandoned: ++this.#clock });
      history.add({ ...operation, end: ++this.#clock, address });
      this.answered++;
    };
  }

  /** Checks a replica after each of its steps. */
  observe(machine: Machine, { changes }: NameLogOutput): void {
    const { log, member } = machine;
    const status = machine.status();
    if (log === undefined || status === undefined) return;
    if (status.invalidEntry)
      throw new Violation(`${member} refused an entry: ${status.invalidEntry.detail}`);
    if (status.rivals.length > 0 && !this.isLossPossible)
      throw new Violation(`${member} reports a fork with ${status.rivals}`);
    const isExplainedByMove = this.hasMovedDisks && !this.isLossPossible;
    if (status.isUnverified && !this.hasReportedLoss && !isExplainedByMove)
      this.#restartAfterLoss();
    if (changes.length === 0 && this.#indexes.get(log) === status.index) return;
    this.#indexes.set(log, status.index);
    const bindings = new Map(log.table.list('vpn').map(({ address, name }) => [address, name]));
    const text = textOf(bindings);
    if (new Set(bindings.values()).size < bindings.size)
      throw new Violation(`a name has two addresses on ${member}: ${text}`);
    const agreed = this.#tables.get(status.index) ?? text;
    if (agreed !== text)
      throw new Violation(`entry ${status.index} gave both [${agreed}] and [${text}]`);
    this.#tables.set(status.index, text);
    const mirror = this.#mirrors.get(log);
    if (mirror && textOf(withChanges(mirror, changes)) !== text)
      throw new Violation(`the change events of ${member} do not lead to its table`);
    this.#mirrors.set(log, bindings);
  }

  checkHistories(): void {
    for (const [name, history] of this.#histories)
      if (!isLinearizable([...history]))
        throw new Violation(`the calls for ${name} are not linearizable`);
  }

  /** After a reported loss, each name may have any address or none, and open calls may have taken effect. */
  #restartAfterLoss(): void {
    if (!this.isLossPossible)
      throw new Violation('a loss is reported although a majority survived');
    this.checkHistories();
    this.hasReportedLoss = true;
    this.#tables.clear();
    for (const [name, history] of this.#histories) {
      const open = [...history].filter(({ end }) => end === undefined);
      this.#histories.set(name, new Set([{ type: 'allocate', start: 0 }, ...open]));
    }
  }
}

function withChanges(
  mirror: Map<string, string>,
  changes: readonly NameChange[],
): Map<string, string> {
  for (const { type, address, name } of changes.filter(({ pool }) => pool === 'vpn')) {
    if (type === 'released') mirror.delete(address);
    else if (mirror.has(address))
      throw new Violation(`${address} has two names: ${mirror.get(address)} and ${name}`);
    else mirror.set(address, name);
  }
  return mirror;
}

function textOf(bindings: ReadonlyMap<string, string>): string {
  return Array.from(bindings, ([address, name]) => `${address}=${name}`)
    .sort()
    .join(' ');
}
