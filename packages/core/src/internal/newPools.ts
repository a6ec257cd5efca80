/** Pools as `init` and `pool add` create them. */
export { parseNewPools } from '../pool/poolSpec.ts';
