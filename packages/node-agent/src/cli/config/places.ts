/** Default paths. They are in their own module, so that importing them does not load the schema. */

/** The configuration file that is read when no other is named. */
export const defaultConfigFile = '/etc/hedgerow/config.yaml';

/** The default state directory, which holds the node's key, the genesis and the database. */
export const defaultStateDir = '/var/lib/hedgerow';

/** The options that `hedgerow up` stored. They apply with `defaultConfigFile`, which overrides them. */
export const upConfigFile = '/etc/hedgerow/up.yaml';

/** The last file that `hedgerow up` writes, so its presence shows that `up` has finished. */
export const upDoneFile = '/etc/hedgerow/up.done';

/** Where the Kubernetes manager's pod mounts the authority key. */
export const mountedKeyFile: string = '/etc/hedgerow-authority/authority.key';
