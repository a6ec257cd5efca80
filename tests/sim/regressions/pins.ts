// Fixed bugs of pinned blocks.
import { mutantNamed, type Regression } from './regression.ts';

export const pins: readonly Regression[] = [
  'pinWithTimer',
  'unpinnedOpened',
  'pinsClosedBesidePeer',
  'pinRevived',
  'staticNotOffline',
  'fixedStaysOffline',
].map(mutantNamed);
