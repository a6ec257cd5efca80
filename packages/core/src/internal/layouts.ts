/** Run directories that other versions laid out. */
export { hasNewerLayout, layoutIn } from '../claims/allocation/enter.ts';
