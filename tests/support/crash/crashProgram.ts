// The process that is killed: one node of the scenario, described by its argument. A donor runs until its standard
// input ends, and a requester until it has done its part.

import './killSwitch.ts';
import { once } from 'node:events';
import { allocateAndRelease, type CrashNode, startNode } from './scenario.ts';

const node: CrashNode = JSON.parse(process.argv[2] ?? '');
const agent = await startNode(node);
if (node.role === 'asker') await allocateAndRelease(agent);
else await once(process.stdin.resume(), 'end');
await agent.stop();
process.exit(0);
