/** Imported first by the entry point: on an unsupported Node the import fails with a message that says what to install. */
import { nodeVersionProblem } from './support/nodeVersion.ts';

const problem = nodeVersionProblem(process.versions.node);
if (problem !== undefined) throw new Error(`Hedgerow ${problem}`);
