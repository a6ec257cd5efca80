// Fixed bugs of pinned blocks.
import { existing, type Regression } from './regression.ts';

export const pins: readonly Regression[] = [
  'pinWithTimer',
  'unpinnedOpened',
  'pinsClosedBesidePeer',
  'pinRevived',
  'staticNotOffline',
  'fixedStaysOffline',
].map(existing);
