export { containerMacs } from './containerMacs.ts';
export { hostKernel, targetOf } from './kernel.ts';
export { findLink, type Link, sharedLinks } from './links.ts';
export { formatMachines, type Machine, parseMachines } from './machines.ts';
export { filterCorrectlyRouted, type ProbeTarget, probe } from './probe.ts';
export { type AddressUsage, createSurvey, type Findings, type Survey } from './survey.ts';
