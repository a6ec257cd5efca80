/**
 * By which Stops registers went from guardians to guardians: those of the last epochs of each owner. They prove to guardians that were missed
 * what they are to begin with; of epochs long before the latest nobody asks.
 */

import type { MemberId, NetworkId } from '../crypto/types.ts';
import type { SignedEntry } from '../entries/types.ts';
import { sharedText } from '../sharedText.ts';
import { appended } from '../shortLists.ts';
import { type Certificate, decodeCertificate, digestShown } from './certificate.ts';
import type { StopProof } from './types.ts';

/** A certificate, and where it can be read again. */
export interface Told {
  readonly certificate: Certificate;
  readonly place: Readonly<{ entry: SignedEntry }>;
}

/** A Stop, and where it can be read again. */
interface KnownStop {
  readonly epoch: number;
  /** How the digest begins of what it shows. */
  readonly mark: string;
  readonly place: Told['place'];
}

/** Epochs before the latest whose Stops are kept. */
const keptStops = 2;

/** Hex digits that tell the Stops of one epoch apart. A longer piece of a text would keep the whole text in memory. */
const markLength = 12;

/** See the module. `latest` is the latest epoch of the owner that is known. */
export class KnownStops {
  private readonly network: NetworkId;
  private readonly stops = new Map<MemberId, readonly KnownStop[]>();

  constructor(network: NetworkId) {
    this.network = network;
  }

  add({ certificate, place }: Told, latest: number): void {
    const { owner, epoch } = certificate;
    if (isOld(epoch, latest)) return;
    const known = this.stops.get(owner) ?? [];
    const mark = digestShown(this.network, certificate).slice(0, markLength);
    if (known.some((each) => each.epoch === epoch && each.mark === mark)) return;
    // A member that lives long changes its guardians often, and each Stop has the votes of several.
    const others = known.filter((each) => !isOld(each.epoch, latest));
    this.stops.set(sharedText(owner), appended(others, { epoch, mark, place }));
  }

  of(owner: MemberId, epoch: number, latest: number): readonly StopProof[] {
    if (isOld(epoch, latest)) return [];
    const known = (this.stops.get(owner) ?? []).filter((each) => each.epoch === epoch);
    return known.flatMap(({ place: { entry } }) => {
      const read =
        entry.type === 'register' ? decodeCertificate(entry.body.certificate) : undefined;
      if (!read?.ok) return [];
      const { ballot, votes, head } = read.value;
      const digest = digestShown(this.network, read.value);
      return head.next === undefined ? [] : [{ ballot, digest, votes, next: head.next }];
    });
  }
}

function isOld(epoch: number, latest: number): boolean {
  return latest > epoch + keptStops;
}
