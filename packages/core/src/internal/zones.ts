/** Pools by zone, for the plugin, allocators and the agent. */
export { chooseInZone, outsideZoneText, zoneAdvice } from '../claims/allocation/zones.ts';
export { poolInZone } from '../claims/layout/poolFile.ts';
export { servesZone } from '../pool/zones.ts';
