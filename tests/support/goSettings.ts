// The environment of programs written in Go: Docker, Podman, containerd and Kubernetes.

/** They collect garbage less often. That costs memory, and saves a quarter of the CPU time of a short command. */
export const goSettings = { GOGC: '400' } as const;
