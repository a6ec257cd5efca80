/**
 * Owns: virtual time: what happens when, and what a node's clock shows then.
 * May call: no other module.
 * Never: look at a real clock.
 */
export { Clock } from './clock.ts';
export { EventQueue } from './queue.ts';
