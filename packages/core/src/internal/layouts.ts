/** Run directories that other versions laid out. */
export { hasNewerLayout, layoutIn } from '../claims/enter.ts';
