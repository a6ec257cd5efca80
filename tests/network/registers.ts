// Reads what agents report of their own registers, for tests of guardians.
import type { AgentStatus } from '../support/agentProcess.ts';
import { type HostNode, overlappingPieces, type Piece } from '../support/hostCluster.ts';

/** Prefixes of one use that a node has by its own register, sorted. */
export async function ownedPrefixes({ agent }: HostNode, use: string): Promise<readonly string[]> {
  return prefixesWithUse(await agent.status(), use);
}

/** The same out of a status. */
export function prefixesWithUse({ pools }: AgentStatus, use: string): readonly string[] {
  const holdings = pools.flatMap((pool) => pool.holdings);
  return holdings
    .filter((each) => each.use === use)
    .map(({ prefix }) => prefix)
    .sort();
}

/** How often the guardians of a node have changed. */
export async function epochOf({ agent }: HostNode): Promise<number> {
  return (await agent.status()).guardians.epoch;
}

/**
 * What a node has although others had taken it over. It asks for space as soon as it is ready, and the heir may give it
 * the very prefix that it had: what was given again has a later version than the heir's.
 */
export function staleHoldings(
  { pools }: AgentStatus,
  reclaimed: readonly Piece[],
): readonly string[] {
  const holdings = pools.flatMap((pool) => pool.holdings);
  const isStale = ({ prefix, version }: (typeof holdings)[number]): boolean =>
    reclaimed.some(
      (piece) =>
        overlappingPieces({ pools: [{ pieces: [piece] }] }, prefix).length > 0 &&
        version <= piece.version,
    );
  return holdings.filter(isStale).map(({ prefix, version }) => `${prefix} @${version}`);
}

/** A map of these prefixes alone: does an address lie in one of them? */
export function mapFromPrefixes(prefixes: readonly string[]): {
  readonly pools: [{ pieces: Piece[] }];
} {
  const pieces = prefixes.map((prefix) => ({ prefix, version: 1, owner: 'rest', disputed: false }));
  return { pools: [{ pieces }] };
}
