/** Default paths. They are in their own module, so that importing them does not load the schema. */

/** Read when no other file is named. */
export const defaultConfigFile = '/etc/hedgerow/config.yaml';

/** Key, genesis and database. */
export const defaultStateDir = '/var/lib/hedgerow';

/** The options that `hedgerow up` stored. They apply with `defaultConfigFile`, which overrides them. */
export const upConfigFile = '/etc/hedgerow/up.yaml';

/** The last file that `hedgerow up` writes. */
export const upDoneFile = '/etc/hedgerow/up.done';
