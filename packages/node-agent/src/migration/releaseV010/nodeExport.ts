/**
 * The export file, in which a node of release 0.1.0 (623671a) tells the new cluster what it owns. It holds no secret.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Prefix, parseCidr, prefixOf } from '@hedgerow/core/address';
import * as z from 'zod';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { readInputText } from '../../support/inputFile.ts';

/** Identifies the format of an export file, as the value of its first field. */
export const exportFormat = 'hedgerow/623671a-export/1';

/** A prefix of a pool. */
export interface PoolPrefix {
  readonly pool: string;
  readonly prefix: string;
}

/** A pool of release 0.1.0, which had only these properties. */
export interface OldPool {
  readonly name: string;
  readonly prefix: string;
  readonly blockLength: number;
  readonly subnet: 'pool' | 'block';
}

/** What a node owned and knew when its agent stopped. */
export interface NodeExport {
  readonly format: typeof exportFormat;
  readonly cluster: string;
  readonly network: string;
  readonly pools: readonly OldPool[];
  readonly member: string;
  readonly name: string;
  /** The blocks in which the node has live addresses, or may allocate without an agent. */
  readonly blocks: readonly PoolPrefix[];
  /** Space of forgotten members that is in hold-down here. */
  readonly holdDown: readonly PoolPrefix[];
  /**
   * The node's reserve, including space that it granted without getting an acknowledgement. Other members may have
   * reclaimed or accepted some of it.
   */
  readonly reserve: readonly PoolPrefix[];
  /** Every member that the node knows of. */
  readonly members: readonly {
    readonly member: string;
    readonly name: string;
    readonly isGone: boolean;
  }[];
}

const cidrShape = z.string().refine((text) => parseCidr(text).ok, 'is not a prefix');

/** The shape of a `PoolPrefix`. */
export const partShape: z.ZodType<PoolPrefix> = z.object({ pool: z.string(), prefix: cidrShape });

/** The shape of an `OldPool`. */
export const poolShape: z.ZodType<OldPool> = z.strictObject({
  name: z.string(),
  prefix: cidrShape,
  blockLength: z.int(),
  subnet: z.enum(['pool', 'block']),
});

const exportShape: z.ZodType<NodeExport> = z.strictObject({
  format: z.literal(exportFormat),
  cluster: z.string(),
  network: z.string(),
  pools: z.array(poolShape),
  member: z.string(),
  name: z.string(),
  blocks: z.array(partShape),
  holdDown: z.array(partShape),
  reserve: z.array(partShape),
  members: z.array(z.strictObject({ member: z.string(), name: z.string(), isGone: z.boolean() })),
});

/** Reads and checks the export file of a 0.1.0 node. Code: `input`. */
export function readExport(path: string): Result<NodeExport> {
  let why: string;
  try {
    const parsed = exportShape.safeParse(JSON.parse(readInputText(path, 'founders file')));
    if (parsed.success) return ok(parsed.data);
    const [issue] = parsed.error.issues;
    why = `${issue?.path.join('.') || 'its content'}: ${issue?.message}`;
  } catch (error) {
    why = error instanceof SyntaxError ? 'it is not JSON' : fileErrorText(error);
  }
  return refuse(
    'input',
    `Cannot read the export ${path}: ${why}. Write it again on its host with "hedgerow import 623671a --export FILE --yes". Nothing was changed.`,
  );
}

/** The prefixes of these parts that lie in one pool. */
export function prefixesIn(pool: string, parts: readonly PoolPrefix[]): Prefix[] {
  return parts.filter((part) => part.pool === pool).map(({ prefix }) => prefixOf(prefix));
}
