/** An in-memory disk for tests, from which a restarted node reads what it stored. */
import type { Estate } from '../../estate/index.ts';
import type { AcceptorRecord, Versioned } from '../../register/index.ts';
import type { Effect, Input } from '../contract/index.ts';

/** An effect that writes to the disk. */
export type Write = Extract<Effect, { type: 'persist' | 'persistAcceptor' | 'persistCheckpoint' }>;

/** The register of this node, and those that it keeps for others. */
export class TestDisk {
  register: Versioned;
  readonly #acceptors = new Map<string, AcceptorRecord<Estate>>();

  constructor(register: Versioned) {
    this.register = register;
  }

  /** The stored acceptor records of the registers that this node guards. */
  get acceptors(): readonly AcceptorRecord<Estate>[] {
    return [...this.#acceptors.values()];
  }

  /** Stores the write, and returns the input that reports its success. */
  store(write: Write): Input {
    if (write.type === 'persistCheckpoint') return { type: 'checkpointStored' };
    if (write.type === 'persist') {
      this.register = write.register ?? this.register;
      return { type: 'persisted', write: write.write };
    }
    const { owner, set } = write.record;
    this.#acceptors.set(`${owner} ${set.epoch}`, write.record);
    return { type: 'acceptorPersisted', owner, epoch: set.epoch };
  }

  /** Discards the write, and returns the input that reports its failure. */
  refuse(write: Write): Input {
    if (write.type === 'persistCheckpoint')
      return { type: 'checkpointStored', failure: 'disk full' };
    if (write.type === 'persist') {
      return { type: 'persistFailed', write: write.write, reason: 'disk full' };
    }
    const { owner, set } = write.record;
    return { type: 'acceptorPersistFailed', owner, epoch: set.epoch };
  }
}
