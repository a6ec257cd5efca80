/**
 * Imports a cluster of release 0.1.0 (623671a), whose state no later agent can open. The result is a new cluster with
 * the same pools, in which the old members are founders.
 *
 * The import makes no address live twice. A block has live addresses only on the node that uses it, and a node without
 * an agent neither gains nor loses such blocks. Exporting a node disables its old agent permanently, and lists those
 * blocks. The new cluster is founded only from the exports of all members, and its genesis assigns each founder the
 * blocks that it listed.
 */
export { divideSpace, type SpaceDivision } from './divide.ts';
export { type ExportPlan, exportNode } from './exportNode.ts';
export {
  foundClusterFromExports,
  type ImportedNode,
  isAlreadyImported,
  joinAsFounder,
} from './importNode.ts';
export { type NodeExport, readExport } from './nodeExport.ts';
export type { NodeDirectories } from './oldNode.ts';
