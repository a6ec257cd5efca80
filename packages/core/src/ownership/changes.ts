// Collects the regions that one `add` changed, and reports them as pieces of the resulting view.
import { comparePrefix, formatPrefix } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import type { OwnershipTree, Piece, PieceNode, RecordState } from './partition.ts';
import type { Dispute, Ownership, ViewChange } from './types.ts';

export class ViewChangeCollector {
  private readonly regions: { readonly partition: OwnershipTree; readonly prefix: Prefix }[] = [];
  private readonly disputes: Dispute[] = [];

  addChanged(partition: OwnershipTree, prefixes: readonly Prefix[]): void {
    for (const prefix of prefixes) this.regions.push({ partition, prefix });
  }

  addDisputes(disputes: readonly Dispute[]): void {
    for (const dispute of disputes) this.disputes.push(dispute);
  }

  /** Lists each piece that contains a changed address once, in address order. */
  result(): ViewChange {
    const seen = new Set<PieceNode>();
    const pieces: { readonly pool: string; readonly piece: Piece }[] = [];
    for (const { partition, prefix } of this.regions) {
      for (const piece of partition.piecesWithin(prefix)) {
        if (seen.has(piece.node)) continue;
        seen.add(piece.node);
        pieces.push({ pool: partition.pool, piece });
      }
    }
    // Sort by address only: a record and its successors change only one pool, unless the record adds a pool.
    pieces.sort((a, b) => comparePrefix(a.piece.prefix, b.piece.prefix));
    return {
      changed: pieces.map(({ pool, piece }) => ownershipOf(pool, piece)),
      disputes: this.disputes,
    };
  }
}

/** Converts an owned piece to its public form. */
export function ownershipOf(pool: string, piece: Piece): Ownership {
  const record = piece.node.record as RecordState;
  return {
    pool,
    prefix: formatPrefix(piece.prefix),
    version: record.version,
    owner: record.owner.member,
    record: record.id,
    disputed: piece.node.disputed,
  };
}
