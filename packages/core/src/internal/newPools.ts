/** Pools as `init`, `pool add` and `openRanges` create them. */
export { parseNewPools, parseRangePool } from '../pool/poolSpec.ts';
