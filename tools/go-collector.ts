/**
 * With this environment, a Go program such as tsc or kube-apiserver collects garbage less often. It then takes about a
 * sixth less CPU time, and more memory.
 */
export const lessGoCollection = { GOGC: '400' }
