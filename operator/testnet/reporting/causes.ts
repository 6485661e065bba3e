// Finds out why nodes are not ready, from the state of pods, volumes and machines and from the cluster's warnings.
// There is one function for each cause; it names the object, the problem and the fix. Pure.
import { podName } from '../../build/names.ts'
import { refusedPlace } from '../../refused-place.ts'
import type { Event, PersistentVolumeClaim, Pod, StatefulSet } from '../../runtime/resource.ts'
import { conditionOf, containersOf, isReady, isSupervised, isTerminating, madeAt } from '../observing/pods.ts'
import type { ObjectRefusal, Rounds, ValidTestnet } from '../world.ts'
import { containerProblem } from './container-problem.ts'
import { failureText, missingPods } from './missing-pods.ts'
import { type CauseReason, causeReasons, type PodProblem, type PodView, quote } from './pod-problem.ts'

export interface Cause {
  readonly reason: CauseReason
  /** The message has the form `Pod quickstart-miners-0: what is wrong. What fixes it.` */
  readonly message: string
  /** How many pods have this cause. */
  readonly pods: number
}

export interface CauseInput {
  readonly testnet?: ValidTestnet
  readonly statefulSets: readonly StatefulSet[]
  readonly pods: readonly Pod[]
  readonly claims: readonly PersistentVolumeClaim[]
  readonly warnings: readonly Event[]
  readonly lostMachines: ReadonlyMap<string, string>
  readonly refusals: readonly ObjectRefusal[]
  readonly rounds?: Pick<Rounds, 'latest' | 'troubles'>
}

/** A pod that waits for a volume or a machine is reported only after this time, because that usually takes less. */
const PLACED_WITHIN_MS = 5_000
/** A machine receives the Secrets and ConfigMaps of a new pod within this time, even when it is busy. */
const SYNCED_WITHIN_MS = 25_000
/** Returns all present causes, the most fundamental first. `now` is in milliseconds since the epoch. */
export function causesOf(input: CauseInput, now: number): Cause[] {
  const ofPods = [...findingsByPod(input, now)].map(([pod, finding]) => ({ object: `Pod ${pod}`, pods: 1, finding }))
  const findings: ObjectProblem[] = [...refused(input), ...notCreated(input, now), ...ofPods]
  return causeReasons.flatMap(reason => {
    const same = findings.filter(({ finding }) => finding.reason === reason)
    const [first] = same
    if (!first) return []
    const pods = same.reduce((total, { pods }) => total + pods, 0)
    const { what, fix } = first.finding
    return [{ reason, message: `${first.object}: ${what}. ${fix}`, pods }]
  })
}

interface ObjectProblem {
  readonly object: string
  readonly pods: number
  readonly finding: PodProblem
}

/** Returns a problem for each object that the API server has refused. */
function refused({ refusals, testnet }: CauseInput): ObjectProblem[] {
  return refusals.map(({ kind, name, status, message }) => {
    const place = placeOf(testnet, kind, name, message)
    return {
      object: `${kind} ${name}`,
      pods: 0,
      finding: status === 404 ? noGatewayApi(place) : refusal(message, place),
    }
  })
}

/**
 * Returns the field of the Testnet behind a refused object. A group's objects are named TESTNET-GROUP, with a dot
 * before any suffix.
 */
const placeOf = (testnet: ValidTestnet | undefined, kind: string, name: string, message: string): string | undefined =>
  testnet && refusedPlace(testnet.spec, name.slice(testnet.metadata.name.length + 1).replace(/\..*/, ''), kind, message)

const noGatewayApi = (place = '`expose.httpRoute`'): PodProblem => ({
  reason: 'GatewayApiMissing',
  what: 'this cluster does not have the Gateway API (gateway.networking.k8s.io/v1)',
  fix: `Install its definitions, or remove ${place}`,
})

/** Returns a problem for each StatefulSet whose controller could not create all of its pods. */
function notCreated(input: CauseInput, now: number): ObjectProblem[] {
  return input.statefulSets.flatMap(set => {
    const missing = missingPods(set, input)
    if (!missing) return []
    const text = failureText(set, missing, now)
    const finding = refusal(text, placeOf(input.testnet, 'StatefulSet', set.metadata.name, text))
    return [{ object: `StatefulSet ${set.metadata.name}`, pods: missing.count, finding }]
  })
}

/** Explains the API server's refusal of an object. `place` is the field that the message is about, if that is known. */
function refusal(message: string, place: string | undefined): PodProblem {
  if (/exceeded quota/i.test(message))
    return {
      reason: 'QuotaExceeded',
      what: quote(message),
      fix: 'Raise the ResourceQuota of the namespace, or request less: a smaller count, smaller resources',
    }
  const fix =
    fixes.find(([pattern]) => pattern.test(message))?.[1] ??
    `Change ${place ?? 'the Testnet'}, or the policy that refuses it`
  return { reason: 'AdmissionRefused', what: quote(message), fix }
}

const fixes: readonly (readonly [pattern: RegExp, fix: string])[] = [
  [/PodSecurity/, 'Let the namespace admit pods of the restricted profile'],
  [
    /updates to statefulset spec/,
    'If you changed storage.className, set it back: the group has volumes, whose class cannot change',
  ],
  [/ cannot (create|patch|delete) resource /, 'Give the operator that permission: install the roles of its chart'],
]

/** Returns the problem of each pod that is not ready and has a known cause, by the name of the pod. */
export function findingsByPod(
  { testnet, pods, claims, warnings, lostMachines, rounds }: Omit<CauseInput, 'statefulSets' | 'refusals'>,
  now: number,
): Map<string, PodProblem> {
  const about = Map.groupBy(warnings, ({ regarding }) => `${regarding?.kind}/${regarding?.name}`)
  const claimsByName = new Map(claims.map(claim => [claim.metadata.name, claim]))
  const statuses = [...(rounds?.latest.values() ?? [])].flatMap(({ status }) => (status?.problem ? status : []))
  const problems = new Map(statuses.map(({ testnet, name, problem }) => [podName(testnet, name), problem]))
  const mistaken = [...(rounds?.latest ?? [])].flatMap(([name, { isMistake }]) =>
    isMistake && testnet ? podName(testnet.metadata.name, name) : [],
  )
  const lacksPeers = !pods.every(isSupervised)
  const findings = new Map<string, PodProblem>()
  for (const pod of pods) {
    const lost = lostMachines.has(pod.spec?.nodeName ?? '')
    // A terminating pod is not reported, except on a lost machine: there it never ends, and is not replaced.
    if (!lost && (isTerminating(pod) || isReady(pod))) continue
    const claimName = pod.spec?.volumes?.find(({ persistentVolumeClaim }) => persistentVolumeClaim)
      ?.persistentVolumeClaim?.claimName
    // Warnings with another uid are about an earlier pod of the same name.
    const ofPod = (about.get(`Pod/${pod.metadata.name}`) ?? []).filter(
      ({ regarding }) => !regarding?.uid || regarding.uid === pod.metadata.uid,
    )
    const view: PodView = {
      pod,
      claim: claimName === undefined ? undefined : claimsByName.get(claimName),
      claimWarning: about.get(`PersistentVolumeClaim/${claimName}`)?.at(-1)?.note,
      warning: (reasons, like = /./, container) =>
        ofPod.findLast(
          ({ reason, note, regarding }) =>
            reasons.includes(reason ?? '') &&
            like.test(note ?? '') &&
            (!container || !regarding?.fieldPath || regarding.fieldPath.endsWith(`{${container}}`)),
        )?.note,
      problem: problems.get(pod.metadata.name),
      trouble: rounds?.troubles?.get(pod.metadata.name),
      hasMistake: mistaken.includes(pod.metadata.name),
      lacksPeers,
      lostMachines,
      now,
    }
    const finding = firstProblemOf(view)
    if (finding) findings.set(pod.metadata.name, finding)
  }
  return findings
}

function firstProblemOf(view: PodView): PodProblem | undefined {
  for (const check of checks) {
    const finding = check(view)
    if (finding) return finding
  }
  return undefined
}

function nodeLost({ pod, lostMachines }: PodView): PodProblem | undefined {
  const machine = pod.spec?.nodeName
  const why = machine === undefined ? undefined : lostMachines.get(machine)
  if (why === undefined) return undefined
  return {
    reason: 'NodeLost',
    what: `its machine ${machine} is lost: ${quote(why)}`,
    fix: 'Bring the machine back, or delete its Node so that the pod is created on another machine',
  }
}

/** Kubernetes restarts a container that ends, so a pod that has failed was evicted. */
function evicted({ pod: { status } }: PodView): PodProblem | undefined {
  const disrupted = status?.conditions?.find(({ type, status: is }) => type === 'DisruptionTarget' && is === 'True')
  if (status?.phase !== 'Failed' && !disrupted) return undefined
  const why = [status?.reason, status?.message ?? disrupted?.message].filter(text => text)
  return {
    reason: 'PodEvicted',
    what: `its machine evicted it: ${quote(why.join(': ') || 'no reason is given')}`,
    fix: 'Kubernetes replaces it; if that happens repeatedly, request more memory or storage, or give the machines more',
  }
}

/** Reports a volume that cannot be mounted, or a claim that gets no volume. */
function volumeNotBound({ pod, claim, claimWarning, warning, now }: PodView): PodProblem | undefined {
  if (now - madeAt(pod) < PLACED_WITHIN_MS) return undefined
  const mount = warning(['FailedMount', 'FailedAttachVolume'])
  const isLate = now - madeAt(pod) > SYNCED_WITHIN_MS || !isSyncing.test(mount ?? '')
  if (mount !== undefined && isLate && pod.spec?.nodeName && !isMounted(pod))
    return {
      reason: 'VolumeNotBound',
      what: `a volume cannot be mounted: ${quote(mount)}`,
      fix: mountFixes.find(([pattern]) => pattern.test(mount))?.[1] ?? CHECK_VOLUME,
    }
  if (claim === undefined || claim.status?.phase === 'Bound') return undefined
  const unscheduled = unscheduledMessage(pod)
  const detail = claimWarning ?? (unscheduled?.includes('PersistentVolumeClaim') ? unscheduled : undefined)
  if (claim.status?.phase !== 'Lost' && detail === undefined) return undefined
  const { storageClassName } = claim.spec ?? {}
  return {
    reason: 'VolumeNotBound',
    what: `its claim ${claim.metadata.name} (class ${storageClassName ?? 'none'}) has no volume: ${quote(detail ?? 'it was lost')}`,
    fix: 'Give the cluster a StorageClass of that name with free space, or set another storage.className, which a group without any volume can change',
  }
}

/** Matches the warning of a machine that has not received a Secret or ConfigMap yet. */
const isSyncing = /failed to sync \w+ cache|object ".*" not registered/

const mountFixes: readonly (readonly [pattern: RegExp, fix: string])[] = [
  [isSyncing, 'Check the connection between its machine and the API server'],
  [/(secret|configmap) ".*" not found/, 'The operator creates it again: check that nothing else deletes it'],
]
const CHECK_VOLUME = "Check that the volume exists and can be attached to the pod's machine"

/**
 * Returns whether the volumes are mounted despite an earlier failure. They are once the pod has its network, or a
 * container has started.
 */
function isMounted(pod: Pod): boolean {
  return (
    conditionOf(pod, 'PodReadyToStartContainers')?.status === 'True' ||
    containersOf(pod).some(({ state, lastState }) => {
      const waits = state?.waiting?.reason
      return state?.running || state?.terminated || lastState?.terminated || (waits && !beforeMount.has(waits))
    })
  )
}

/** A container that waits for one of these reasons may not have its volumes yet. */
const beforeMount: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing'])

const unscheduledMessage = (pod: Pod): string | undefined => {
  const scheduled = conditionOf(pod, 'PodScheduled')
  return scheduled?.status === 'False' ? (scheduled.message ?? scheduled.reason ?? '') : undefined
}

function unschedulable({ pod, now }: PodView): PodProblem | undefined {
  const message = unscheduledMessage(pod)
  if (message === undefined || now - madeAt(pod) < PLACED_WITHIN_MS) return undefined
  return {
    reason: 'Unschedulable',
    what: `no machine can run it: ${quote(message)}`,
    fix: placementFixes.find(([pattern]) => pattern.test(message))?.[1] ?? MORE_ROOM,
  }
}

const MORE_ROOM = 'Add machines, or lower resources.requests or the count'
const placementFixes: readonly (readonly [pattern: RegExp, fix: string])[] = [
  [/Insufficient|Too many pods/, MORE_ROOM],
  [
    /unbound .*PersistentVolumeClaims/,
    'Check that its claims are bound, and if they are, delete the pod to have it placed again',
  ],
  [
    /taint|affinity|topology spread/,
    'Add machines that fit, or change nodeSelector, tolerations, affinity or topologySpreadConstraints in `pod` of its group or of spec.defaults',
  ],
]

/** Only the first check that applies to a pod is reported. */
const checks = [nodeLost, evicted, volumeNotBound, unschedulable, containerProblem]
