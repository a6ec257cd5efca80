/** The version that `hedgerow --version` prints. A test checks that it equals the package's version. */
export const version = '0.2.0';
