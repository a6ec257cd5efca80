/** Where things are, and how often they are looked at, unless somebody says otherwise. */

/** The driver's socket: packages have a file for Docker that names it. */
export const defaultSocket = '/run/hedgerow-docker.sock';

/** The socket of Docker's own API. */
export const defaultEngine = '/run/docker.sock';

/** From one look at Docker to the next. */
export const defaultLookMs = 60_000;
