export { parseDuration } from '@hedgerow/core/pool';
export { suggest } from '../../support/suggest.ts';
export { defaultOf } from './defaults.ts';
export { loadConfig } from './load.ts';
export {
  allOptions,
  commonOptions,
  daemonOptions,
  initOptions,
  nodeOptions,
  type OptionSpec,
  variableOf,
} from './options.ts';
export { defaultConfigFile } from './places.ts';
export type { Config, LogLevel } from './schema.ts';
export { truthOf } from './spelling.ts';
