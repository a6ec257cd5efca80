/** The recovery plan of a node, for `status` and `doctor`. */
export { holdDownLeftMs, isServing } from '../cluster/blocks/index.ts';
export { remediesOf, removalInMs } from '../cluster/reducer/index.ts';
