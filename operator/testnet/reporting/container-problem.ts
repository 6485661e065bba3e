// Finds out why a container of a pod does not run: the node's, or one that a webhook of the cluster added.

import { processContainer } from '../../../api/cluster/pod-layout.ts'
import { readMemoryKill } from '../../../api/control/out-of-memory.ts'
import { lastWords } from '../../../api/observing/json-log.ts'
import { NODE_CONTAINER } from '../../build/stateful-set.ts'
import { type ContainerStatus, containersOf, madeAt } from '../observing/pods.ts'
import { type PodProblem, type PodView, quote } from './pod-problem.ts'

/** A node is ready within a second or two. A probe that fails for longer than this is reported. */
const PROBE_PATIENCE_MS = 20_000
/** What a node waits for is shown only after this time, because a usual start takes less. */
const USUAL_START_MS = 5_000
/**
 * A process that has run for this long counts as starting slowly, not as crashing. A fault may have killed the earlier
 * ones.
 */
const RUNS_AGAIN_MS = 60_000

interface ContainerView extends PodView {
  readonly container: ContainerStatus
  /** The option that makes kubectl select this container. It is empty for the node's container. */
  readonly selection: string
}

/** Returns the problem of the first container that has one, in the order in which they start. */
export function containerProblem(view: PodView): PodProblem | undefined {
  for (const container of containersOf(view.pod)) {
    if (container.ready) continue
    const isNode = container.name === NODE_CONTAINER
    const each = { ...view, container, selection: isNode ? '' : ` -c ${container.name}` }
    const problem =
      imagePull(each) ??
      cannotStart(each) ??
      outOfMemory(each) ??
      cannotWork(each) ??
      crashLoop(each) ??
      probeFailing(each)
    if (problem) return isNode ? problem : { ...problem, what: `container ${container.name}: ${problem.what}` }
  }
  return undefined
}

const specOf = ({ pod: { spec }, container: { name } }: ContainerView) =>
  [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].find(each => each.name === name)

const pullReasons = new Set([
  'ImagePullBackOff',
  'ErrImagePull',
  'ErrImageNeverPull',
  'InvalidImageName',
  'ImageInspectError',
  'RegistryUnavailable',
  'SignatureValidationFailed',
])

function imagePull(view: ContainerView): PodProblem | undefined {
  const { container, warning } = view
  const { waiting } = container.state ?? {}
  if (!waiting || !pullReasons.has(waiting.reason ?? '')) return undefined
  // During the back-off the pod's status lacks the registry's answer; the event has it.
  const detail =
    waiting.reason === 'ImagePullBackOff'
      ? (warning(['Failed'], /^Failed to pull/, container.name) ?? waiting.message)
      : waiting.message
  const [, secrets] = /secrets \(([^)]+)\)/.exec(warning(['FailedToRetrieveImagePullSecret']) ?? '') ?? []
  return {
    reason: 'ImagePull',
    what: `image ${specOf(view)?.image ?? container.image} cannot be pulled: ${quote(detail ?? waiting.reason ?? '')}`,
    fix: secrets
      ? `Create the missing image pull secrets in the testnet's namespace: ${secrets}`
      : (imageFixes[isOfProcess(container) ? NODE_CONTAINER : container.name] ??
        'Correct it in the webhook of the cluster that adds this container'),
  }
}

const isOfProcess = ({ name }: ContainerStatus): boolean => name.startsWith(processContainer(''))

const imageFixes: Readonly<Record<string, string>> = {
  [NODE_CONTAINER]:
    "Correct spec.image or the group's, or name the registry's Secret in pod.imagePullSecrets. An image that was loaded into the machines may need pod.imagePullPolicy: IfNotPresent",
}

/** A container that waits for one of these reasons is still starting. */
const onItsWay = new Set(['ContainerCreating', 'PodInitializing', 'CrashLoopBackOff'])

function cannotStart({ container, pod }: ContainerView): PodProblem | undefined {
  const { waiting } = container.state ?? {}
  if (!waiting?.reason || onItsWay.has(waiting.reason)) return undefined
  const message = waiting.message ?? 'no reason is given'
  return { reason: 'CannotStart', what: `${waiting.reason}: ${quote(message)}`, fix: startFix(message, container, pod) }
}

/** Returns the advice for a container that the kubelet refuses to start with this message. */
function startFix(message: string, container: ContainerStatus, pod: PodView['pod']): string {
  if (/not found|couldn't find key/.test(message))
    return `Create the missing object in namespace ${pod.metadata.namespace}`
  if (message.includes('runAsNonRoot') && pod.spec?.securityContext?.runAsUser === undefined)
    return 'Set pod.securityContext.runAsUser, or runAsNonRoot: false where the namespace allows that'
  if (container.name === NODE_CONTAINER) return 'Use an image that starts a Trellis node as a user other than root'
  return `See \`kubectl describe pod ${pod.metadata.name}\``
}

/** Returns how the process last ended, or undefined if it never did or runs again. */
function lastEnd({ container: { state, lastState, restartCount }, now }: ContainerView) {
  if (state?.terminated) return { end: state.terminated, restartCount }
  if (now - Date.parse(state?.running?.startedAt ?? '') > RUNS_AGAIN_MS) return undefined
  const waits = state?.waiting?.reason === 'CrashLoopBackOff' || restartCount > 1
  return lastState?.terminated && waits ? { end: lastState.terminated, restartCount } : undefined
}

function outOfMemory(view: ContainerView): PodProblem | undefined {
  const last = lastEnd(view)
  const kill = last && readMemoryKill(last.end)
  if (!kill) return undefined
  const limit = !kill.isMachineShort && specOf(view)?.resources?.limits?.memory
  return {
    reason: 'OOMKilled',
    what: `killed because it needed more memory than ${limit ? `its limit of ${limit}` : 'its machine has'}, ${times(last.restartCount)}`,
    fix: limit ? 'Raise resources.limits.memory' : 'Raise resources.requests.memory',
  }
}

function crashLoop(view: ContainerView): PodProblem | undefined {
  const { pod, selection } = view
  const last = lastEnd(view)
  if (!last) return undefined
  const { exitCode, signal, message } = last.end
  const how = signal ? `signal ${signal}` : `exit code ${exitCode}`
  const lastLine = lastWords(message?.trim().split('\n') ?? [])
  return {
    reason: 'CrashLoop',
    what: `ends with ${how}, ${times(last.restartCount)}${lastLine ? `; last log line: ${quote(lastLine)}` : ''}`,
    fix: `See \`kubectl logs -p ${pod.metadata.name}${selection}\``,
  }
}

const times = (restarts: number): string => (restarts === 1 ? 'restarted once' : `restarted ${restarts} times`)

/** Returns the problem that the node or its node supervisor reports while their container runs. */
function cannotWork({
  container,
  pod,
  problem,
  trouble,
  hasMistake,
  lacksPeers,
}: ContainerView): PodProblem | undefined {
  if (container.name !== NODE_CONTAINER || !container.state?.running) return undefined
  const fix = `See \`kubectl logs ${pod.metadata.name}\``
  if (trouble?.kind === 'crashing') return { reason: 'CrashLoop', what: quote(trouble.reason), fix }
  if (trouble?.kind === 'unable' && hasMistake)
    return { reason: 'WrongAdapter', what: quote(trouble.reason), fix: 'Correct the Testnet or its image' }
  const why = problem ?? (trouble?.kind === 'unable' && !lacksPeers ? trouble.reason : undefined)
  return why === undefined
    ? undefined
    : { reason: 'NotWorking', what: `its client runs but does not work: ${quote(why)}`, fix }
}

/** Reports a container that has run for a while and is still not ready. */
function probeFailing({ container, pod, selection, warning, trouble, now }: ContainerView): PodProblem | undefined {
  const { running } = container.state ?? {}
  const since = Date.parse(running?.startedAt ?? '') || madeAt(pod)
  const isNode = container.name === NODE_CONTAINER
  const known = isNode ? trouble?.reason : undefined
  const probed = warning(['Unhealthy'], undefined, container.name)
  const note = known ?? (isNode && probed?.includes('statuscode') ? 'its node is still starting' : probed)
  if (!running || note === undefined || now - since < (known ? USUAL_START_MS : PROBE_PATIENCE_MS)) return undefined
  return {
    reason: 'ProbeFailing',
    what: `it runs but is not ready: ${quote(note)}`,
    fix: `See \`kubectl logs ${pod.metadata.name}${selection}\``,
  }
}
