/**
 * Owns: what a running agent answers: to programs that embed it, to the local API, to operators.
 * May call: admitting, departures, migrations, parts, status.
 * Tells by: what it returns.
 * Never: start or stop a part.
 */
export { agentHandle } from './handle.ts';
export { createOutlet } from './outlet.ts';
