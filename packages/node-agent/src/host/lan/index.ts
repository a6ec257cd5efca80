export { containerMacs } from './containerMacs.ts';
export { hostKernel, targetOf } from './kernel.ts';
export { type Link, linkOf, linksOf } from './links.ts';
export { formatMachines, type Machine, parseMachines } from './machines.ts';
export { type ProbeTarget, probe, routedAsExpected } from './probe.ts';
export { createSurvey, type Findings, type Standing, type Survey } from './survey.ts';
