/** The table of pool properties, for the agent: its help texts, reports and schemas derive from it. */
export { fixedKeys } from '../pool/propertySpec.ts';
export { findSetting, poolSettings, settingsHelp, splitSettings } from '../pool/settings.ts';
export { type PoolProperty, poolProperties, propertySchemas } from '../pool/table.ts';
