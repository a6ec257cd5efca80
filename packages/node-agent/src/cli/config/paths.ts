/** Default paths. They are in their own module, so that importing them does not load the schema. */
export { defaultStateDir, upDoneFile } from '../../support/upHost.ts';

/** The configuration file that is read when no other is named. */
export const defaultConfigFile = '/etc/hedgerow/config.yaml';

/** The options that `hedgerow up` stored. They apply with `defaultConfigFile`, which overrides them. */
export const upConfigFile = '/etc/hedgerow/up.yaml';

/** Exists if the user chose the unencrypted tunnel for a public address. up.yaml cannot tell that from the default. */
export const clearTextFile = '/etc/hedgerow/up.clear-text';

/** Where the Kubernetes manager's pod mounts the authority key. */
export const mountedKeyFile: string = '/etc/hedgerow-authority/authority.key';
