export { createContainerMacLookup } from './containerMacs.ts';
export { hostNeighbourTable, targetOf } from './kernel.ts';
export { findLink, type PoolLink, sharedLinks } from './links.ts';
export { formatMachines, type Machine, parseMachines } from './machines.ts';
export { filterCorrectlyRouted, type ProbeTarget, probe } from './probe.ts';
export { findRemoteMachines } from './remoteMachines.ts';
export { type AddressUsage, createSurvey, type LanFindings, type Survey } from './survey.ts';
