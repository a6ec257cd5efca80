/** Sets up a whole host, and takes it down again, by calling the other commands. Every step can be repeated. */

export { bringUp } from './bringUp.ts';
export { takeDown } from './takeDown.ts';
