/** The types and methods for exporting and importing durable allocations. */
import type { Refusal, Result } from '@hedgerow/core';

/** The argument of `Agent.exportDurable`. */
export interface DurableExportOptions {
  /** The format of the file. Default: `json`. */
  readonly format?: 'json' | 'csv' | undefined;
  /** The pools to export. Default: all pools. */
  readonly pools?: readonly string[] | undefined;
  /** Without a quorum, exports this node's copy of the `durable=only` pools, which may lack recent changes. */
  readonly allowStale?: boolean | undefined;
  /** Exports the names that this node discarded when its history lost a fork, instead of the current ones. It needs no quorum. */
  readonly discarded?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The options of `Agent.importDurable`. */
export interface DurableImportOptions {
  /** The pools that the file may use; any other address is a conflict. Default: all pools. */
  readonly pools?: readonly string[] | undefined;
  /**
   * Confirms that the named devices are the ones that already use these addresses. See `DurableRequest.adopt`. In a
   * `durable=only` pool, an import also adopts an excluded address or the gateway, and works while the pool is disabled.
   */
  readonly adopt?: boolean | undefined;
  /** Checks the file and changes nothing. */
  readonly dryRun?: boolean | undefined;
  /**
   * Confirms that no other name is missing, and ends the state `unverified`. That state follows a lost majority, a restore of
   * the replicas' files, and the import of another cluster's export. Default: false.
   */
  readonly complete?: boolean | undefined;
  /** The CSV columns or JSON fields to read, as in `{ name: 'DNS name' }`. An empty title ignores `pool`, `value` or `poolDefinitions`. */
  readonly columns?:
    | {
        readonly name?: string | undefined;
        readonly address?: string | undefined;
        readonly pool?: string | undefined;
        readonly value?: string | undefined;
        readonly poolDefinitions?: string | undefined;
      }
    | undefined;
  /** The encoding of bytes that are not UTF-8 and have no byte order mark, such as `windows-1252`. */
  readonly encoding?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The result of an import. */
export interface DurableImportReport {
  /** How many addresses were allocated or, with `dryRun`, would be. */
  readonly added: number;
  /** How many addresses of the file were already allocated to the same names. */
  readonly unchanged: number;
  /** True if automatic allocation is suspended until an import with `complete`. */
  readonly unverified?: boolean;
}

/** A row of a file that cannot be imported. */
export interface DurableConflict {
  /** The row as a spreadsheet numbers it, or the position in the JSON list. The first is 1. */
  readonly row: number;
  readonly name: string;
  readonly address: string;
  readonly message: string;
}

/** Why an import failed. */
export interface DurableImportRefusal extends Refusal {
  /** With the code `conflict`, every row that cannot be imported. */
  readonly conflicts?: readonly DurableConflict[];
  /** With the code `bad-pool`, what to pass to `Ipam.setPool`, in this order, so that the pools match the backup. */
  readonly pools?: readonly string[];
}

/** The agent's methods for files of durable allocations. */
export interface DurableFileMethods {
  /**
   * Returns the text of a file with the allocations that `listDurable` reports, sorted by address. It exports a stale list
   * only with `allowStale`. Codes: those of `listDurable`, `limit` and `unknown-pool`.
   */
  exportDurable(options?: DurableExportOptions): Promise<Result<string>>;
  /**
   * Allocates each address of a JSON or CSV file to its name, and releases nothing. `data` is the file's content.
   *
   * Codes: `bad-file`, `bad-pool`, `limit` and `conflict`, after which nothing was changed, and those of `allocateDurable`, after which some rows may have
   * been imported. The call is safe to repeat.
   */
  importDurable(
    data: string | Uint8Array,
    options?: DurableImportOptions,
  ): Promise<Result<DurableImportReport, DurableImportRefusal>>;
}
