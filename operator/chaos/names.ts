// Names and labels of an experiment's objects, for the operator and the runner. All objects are in the namespace of the
// experiment and owned by it.
import { ownerLabels } from '../build/names.ts'

/** Every object of a run has this label, with the name of its experiment. */
export const EXPERIMENT_LABEL = 'trellis.dev/experiment'
/** An experiment that a series (a schedule, repeats or a matrix) has created has this label, with the series' name. */
export const SERIES_LABEL = 'trellis.dev/series'
/** This annotation shows people the values of one run of a matrix. */
export const VALUES_ANNOTATION = 'trellis.dev/values'
/** A runner's Job and pods have this label, with the name of the testnet. */
export const TARGET_LABEL = 'trellis.dev/target'
/** This label names the program of a pod. */
const APP_LABEL = 'app.kubernetes.io/name'
/** The value of APP_LABEL for runners. The network policy of the nodes admits such pods. */
export const RUNNER_APP = 'trellis-runner'
/** The value of APP_LABEL for the pods of steps and checks. */
export const COMMAND_APP = 'trellis-command'
/** The pods of steps and checks take commands from the runner at this port. */
export const COMMAND_PORT = 17_403

// Two dashes, as in build/names.ts: no object of a testnet can have such a name.
/** Returns the name of the Job, the ServiceAccount, the RoleBinding and the NetworkPolicy. */
export const runnerObject = (experiment: string): string => `${experiment}--runner`
/** Returns the name of the RoleBinding that lets the runner start steps and checks, and of their NetworkPolicy. */
export const commandsObject = (experiment: string): string => `${experiment}--commands`
/** Returns the name of the ConfigMap that has the journal while the run goes on. */
export const journalObject = (experiment: string): string => `${experiment}--journal`

/** Returns the labels of a runner. The testnet's label is left out, because its Services and policies select by it. */
export const runnerLabels = (experiment: string): Record<string, string> => ({
  ...commandLabels(experiment),
  [APP_LABEL]: RUNNER_APP,
  [EXPERIMENT_LABEL]: experiment,
})

/**
 * Returns the labels for the pods of steps and checks. A runner's labels would open the administration ports to them.
 */
export const commandLabels = (experiment: string): Record<string, string> => ({
  [APP_LABEL]: COMMAND_APP,
  // The underscore keeps the Services of other applications from selecting these pods, as in build/names.ts.
  'app.kubernetes.io/instance': `experiment_${experiment}`,
  ...ownerLabels,
})

/** The testnet's Secret, which has `adminToken`, is mounted here in the runner's pod. */
export const TESTNET_SECRET_DIR = '/etc/trellis-runner/testnet'
/** Returns where the Secret of another testnet of the run is mounted. `first` is the folder of the first testnet. */
export const otherSecretDir = (first: string, testnet: string): string => `${first}-${testnet}`
/**
 * The audience of the token with which a runner proves itself to net agents. The API server accepts it for
 * nothing else.
 */
export const AGENT_AUDIENCE = 'trellis.dev/net-agent'
/** Where the kubelet keeps that token in the runner's pod. */
export const AGENT_TOKEN = { folder: '/etc/trellis-runner/agent', file: 'token' } as const
/** A runner serves /metrics at this port. */
export const RUNNER_METRICS_PORT = 8081
/**
 * The names of the runner's environment variables. They have the name of its pod, the uid of the experiment, and the
 * chart's `limits.experimentImages`.
 */
export const runnerEnvironment = { pod: 'POD_NAME', uid: 'EXPERIMENT_UID', images: 'EXPERIMENT_IMAGES' } as const
