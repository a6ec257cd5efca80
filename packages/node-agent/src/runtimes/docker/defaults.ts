/** The default sockets and poll interval of the Docker driver. */

/** The driver's socket. The packages install a file that points Docker to it. */
export const defaultSocket = '/run/hedgerow-docker.sock';

/** The socket of Docker's own API. */
export const defaultEngineSocket = '/run/docker.sock';

/** The default interval between checks for leaked addresses. */
export const defaultCheckIntervalMs = 60_000;
