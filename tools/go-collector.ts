/** The environment in which a Go program, such as tsc or kube-apiserver, takes about a sixth less CPU time and more memory. */
export const lessGoCollection = { GOGC: '400' }
