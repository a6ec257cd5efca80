/** Imported first by the entry point: on an unsupported Node the import fails with a message that says what to install. */
import { unsupportedNode } from './support/nodeVersion.ts';

const problem = unsupportedNode(process.versions.node);
if (problem !== undefined) throw new Error(`@hedgerow/node-agent ${problem}`);
