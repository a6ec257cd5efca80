/** Exports the functions that recognize a run directory with the layout of another Hedgerow version. */
export { hasNewerLayout, readLayoutVersion } from '../claims/allocation/openRunDir.ts';
