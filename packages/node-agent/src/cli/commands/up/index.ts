/**
 * Sets up a whole host, and takes it down again, in three stages:
 *
 * 1. `facts.ts` inspects the host, and changes nothing.
 * 2. `upPlan.ts` and `downPlan.ts` are pure functions from the request and the facts to steps, or to a refusal.
 * 3. `runner.ts` prints the steps and runs them.
 *
 * Facts and steps reach the machine only through `Host`. There is no log of progress: a repeated run plans from new facts, and
 * so completes a killed one.
 */

export { bringUp, takeDown } from './commands.ts';
