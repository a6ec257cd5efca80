/** Exports the functions that recognize a run directory with the layout of another Hedgerow version. */
export { hasNewerLayout, layoutIn } from '../claims/allocation/enter.ts';
