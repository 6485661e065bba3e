// Names and labels of an experiment's objects, for the operator and the runner. All objects are in the namespace of the
// experiment and owned by it.
import { ownerLabels } from '../build/names.ts'

/** Label of every object of a run: the name of its experiment. */
export const EXPERIMENT_LABEL = 'trellis.dev/experiment'
/** Label of an experiment that a series (a schedule, repeats or a matrix) created: the name of the series. */
export const SERIES_LABEL = 'trellis.dev/series'
/** Annotation of a run of a matrix: its values, for people. */
export const VALUES_ANNOTATION = 'trellis.dev/values'
/** Label of a runner's Job and pods: the name of its testnet. */
export const TARGET_LABEL = 'trellis.dev/target'
/** Label with the name of a pod's program. */
const APP_LABEL = 'app.kubernetes.io/name'
/** Value of APP_LABEL for runners. The network policy of the nodes admits such pods. */
export const RUNNER_APP = 'trellis-runner'
/** Value of APP_LABEL for steps and checks. */
export const COMMAND_APP = 'trellis-command'
/** The port at which their pods take commands from the runner. */
export const COMMAND_PORT = 17_403

// Two dashes, as in build/names.ts: no object of a testnet can have such a name.
/** Name of the Job, the ServiceAccount, the RoleBinding and the NetworkPolicy. */
export const runnerObject = (experiment: string): string => `${experiment}--runner`
/** Name of the RoleBinding that lets the runner start steps and checks, and of their NetworkPolicy. */
export const commandsObject = (experiment: string): string => `${experiment}--commands`
/** Name of the ConfigMap with the journal of a run that goes on. */
export const journalObject = (experiment: string): string => `${experiment}--journal`

/** The testnet's label is left out, because its services and policies select by that. */
export const runnerLabels = (experiment: string): Record<string, string> => ({
  ...commandLabels(experiment),
  [APP_LABEL]: RUNNER_APP,
  [EXPERIMENT_LABEL]: experiment,
})

/** The labels of the pods of steps and checks. Those of a runner would open the administration ports to them. */
export const commandLabels = (experiment: string): Record<string, string> => ({
  [APP_LABEL]: COMMAND_APP,
  // With an underscore, as in build/names.ts.
  'app.kubernetes.io/instance': `experiment_${experiment}`,
  ...ownerLabels,
})

/** Mount point of the testnet's Secret in the runner's pod. It has `adminToken`. */
export const TESTNET_SECRET_DIR = '/etc/trellis-runner/testnet'
/** Returns the same for another testnet of the run. */
export const otherSecretDir = (first: string, testnet: string): string => `${first}-${testnet}`
/** The audience of the token with which a runner proves itself to net agents. The API server accepts it for nothing else. */
export const AGENT_AUDIENCE = 'trellis.dev/net-agent'
/** Where the kubelet keeps that token in the runner's pod. */
export const AGENT_TOKEN = { folder: '/etc/trellis-runner/agent', file: 'token' } as const
/** Port of a runner's /metrics. */
export const RUNNER_METRICS_PORT = 8081
/** Environment variables of the runner's pod: its own name, the experiment's uid, and the chart's `limits.experimentImages`. */
export const runnerEnvironment = { pod: 'POD_NAME', uid: 'EXPERIMENT_UID', images: 'EXPERIMENT_IMAGES' } as const
