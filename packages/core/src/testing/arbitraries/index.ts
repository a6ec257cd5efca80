/**
 * fast-check generators for simulator scripts, faults, addresses, pools and records. Install fast-check yourself: no other module
 * needs it.
 * @module
 */
/*
 * Owns: the fast-check generators of test inputs, and how those inputs shrink.
 * May call: chance, events.
 * Never: run a cluster.
 */
export { address, type PoolOptions, type PrefixOptions, pool, pools, prefix } from './addresses.ts';
export { type History, type HistoryOptions, history } from './history.ts';
export { type ActionOptions, action, faults, type ScriptOptions, script } from './scripts.ts';
