/** The recovery plan of a node, for `status` and `doctor`. */
export { isServing } from '../cluster/blocks/index.ts';
export { remediesOf } from '../cluster/reducer/index.ts';
