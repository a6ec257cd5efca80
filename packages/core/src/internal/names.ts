/** The reducer's table of names, for the agent and for tests. */
export type { NameBinding } from '../cluster/contract/index.ts';
export {
  bindingsOf,
  isClusterSticky,
  nameListsOf,
  stickyBindingAt,
  vmReportsOf,
} from '../cluster/names/index.ts';
export { bindingsShape } from '../codec/shapes.ts';
