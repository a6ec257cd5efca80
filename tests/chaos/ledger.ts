// Which address is on which container, by what the kernel reported. No agent is asked.

/** A network namespace with one address. */
export interface Container {
  readonly id: string;
  /** What a sticky pool knows it by. */
  readonly name: string;
  readonly machine: string;
  readonly pool: string;
  readonly address: string;
}

/** A container counts as live from the end of its ADD to the start of its DEL, so every reported duplicate is real. */
export class Ledger {
  readonly live = new Map<string, Container>();
  /** Successful ADDs, refused ADDs, and addresses that were used again on another machine. */
  readonly counts = { started: 0, refused: 0, moved: 0 };
  readonly #lastMachine = new Map<string, string>();

  /** Throws if the address is live already. */
  add(container: Container): void {
    const { id, address, machine } = container;
    const other = this.live.get(address);
    if (other !== undefined) throw new Error(`${address} is live twice: in ${other.id} and ${id}`);
    this.live.set(address, container);
    this.counts.started += 1;
    if ((this.#lastMachine.get(address) ?? machine) !== machine) this.counts.moved += 1;
    this.#lastMachine.set(address, machine);
  }

  remove({ address }: Container): void {
    this.live.delete(address);
  }

  on(machine: string): readonly Container[] {
    return [...this.live.values()].filter((each) => each.machine === machine);
  }
}
