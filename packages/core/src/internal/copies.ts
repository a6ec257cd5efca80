/** Whether a node's state directory is a clone, or a copy that its peers must confirm. */
export { awaitsOperator, currentMembers } from '../cluster/members/index.ts';
export { isUnconfirmedCopy, membersAwaitedToConfirmCopy } from '../cluster/register/index.ts';
export { isClone } from '../cluster/state/index.ts';
