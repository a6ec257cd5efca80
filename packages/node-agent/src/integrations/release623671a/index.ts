/**
 * The import of a cluster of release 0.1.0 (623671a), whose state no later agent opens. It becomes a new cluster with the same pools,
 * in which the old members are founders.
 *
 * Why no address is live twice: a block has live addresses only on the node that has it in use, and a node without an agent
 * neither gains nor loses such blocks. The export of a node ends its old agent permanently and names those blocks. The new cluster is
 * founded only from the exports of all members, and each founder owns its blocks from the genesis on.
 */
export { type Division, divide } from './divide.ts';
export { type ExportPlan, exportNode } from './exportNode.ts';
export { foundFromExports, type Imported, importedHere, joinAsFounder } from './importNode.ts';
export { type NodeExport, readExport } from './nodeExport.ts';
export type { Places } from './oldNode.ts';
