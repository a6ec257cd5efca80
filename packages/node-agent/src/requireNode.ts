/** Imported first by the entry point: on an unsupported Node the import fails with a message that says what to install. */
import { unsupportedNode } from './config/nodeVersion.ts';

const problem = unsupportedNode(process.versions.node);
if (problem !== undefined) throw new Error(`@hedgerow/node-agent ${problem}`);
