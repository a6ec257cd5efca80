/** What can go wrong with each destructive command that the catalogue suggests. */
export const risks = {
  forget:
    'If a forgotten host still runs containers, their addresses are allocated again. Power it off first.',
  forceForget:
    'A force-forget cannot be undone. If that host still runs, its addresses are allocated twice.',
  acceptLoss:
    'If a container still runs after `run-dir accept-loss`, its address is allocated again.',
  release: 'If a released address is still in use, it can be allocated twice.',
  adopt: 'If the original still runs, an adopted copy allocates the same addresses.',
  alone: 'A host that starts without confirmation can allocate addresses that other hosts own.',
  rejoin:
    'The machine returns as a new member. Other hosts can allocate the addresses of containers that still run on it.',
  revoke: 'A revocation cannot be undone: the machine can return only as a new member.',
  takeCheckpoint:
    "Taking a checkpoint replaces this host's ownership view. A wrong one can duplicate addresses.",
  leave: 'A host that has left can return only as a new member.',
  deleteBridge: 'Deleting a bridge disconnects the containers on it.',
  flushRoutes: 'If that cluster still has containers here, they lose their routes to other hosts.',
} as const;
