// Finds what a Testnet needs from the other Testnets that it names, such as their endpoints. The operator creates no
// objects for a Testnet until the Testnets that it uses are ready. It keeps the values in the Testnet's Secret, so that
// the nodes can restart while the other testnets are down (ADR 26).

import { isDeepStrictEqual } from 'node:util'
import { usableNodeNames } from '../../../api/check/clients/services.ts'
import { checkAmong } from '../../../api/check/several-testnets.ts'
import { selectsPods } from '../../../api/cluster/pod-members.ts'
import { isService } from '../../../api/testnet/roles.ts'
import { foreignUses, namedTestnets, neededTestnets } from '../../../api/testnet/several-testnets.ts'
import { testnetDocument } from '../../../api/testnet/testnet.ts'
import { required } from '../../../foundation/required.ts'
import { expand } from '../../../testnet/expand.ts'
import { usedProcessOf } from '../../../testnet/network/used-testnets.ts'
import { processesIn } from '../../../testnet/services.ts'
import { USED_FILE, usedProcessesIn } from '../../build/configuration.ts'
import type { OtherTestnets } from '../../build/input.ts'
import { podName, ports, ROLE_LABEL } from '../../build/names.ts'
import { whyNotWithSelected } from '../../build/other-testnets.ts'
import { inUrl } from '../../runner/pods/pod-addresses.ts'
import { digest } from '../../runtime/drift.ts'
import { BY_TESTNET } from '../../runtime/informers/informer-set.ts'
import { byAge, keyOf, resources } from '../../runtime/resource.ts'
import { problemLines } from '../../stored-document.ts'
import { readPodAccess } from '../planning/pod-access.ts'
import { linkedIn, type StoredTestnets, testnets } from '../stored-testnet.ts'
import type { TestnetWorld, ValidTestnet } from '../world.ts'
import { storedSecretText } from './observe.ts'
import { isReady } from './pods.ts'
import type { Stores } from './stores.ts'

/**
 * Returns a digest that changes when a testnet must be read again. It covers the pods of services, because a replaced
 * one may prepare again, with other outputs.
 */
function versionOf({ metadata, status }: ValidTestnet, stores: Stores): string {
  const namespace = required(metadata.namespace, 'the namespace of Testnet', metadata.name)
  const pods = stores.of(resources.pods, namespace)?.by(BY_TESTNET, keyOf(metadata)) ?? []
  const ofServices = pods.filter(pod => isService({ role: pod.metadata.labels?.[ROLE_LABEL] }))
  return digest([metadata.uid, status?.specDigest, ofServices.map(pod => `${pod.metadata.uid} ${isReady(pod)}`).sort()])
}

/**
 * Returns what the testnet uses of others, or why it must wait. While nothing has changed, it returns the same object
 * as `world.others`, because a blueprint is cached by that identity.
 */
export async function findOtherTestnets(
  world: TestnetWorld,
  sources: { readonly stores: Stores; readonly checked: StoredTestnets },
  signal: AbortSignal,
): Promise<TestnetWorld['others']> {
  const { metadata } = world.testnet
  if (namedTestnets(world.testnet).length === 0 && !world.testnet.spec.bridges) return undefined
  const namespace = required(metadata.namespace, 'the namespace of Testnet', metadata.name)
  const linked = linkedIn(sources.stores.of(testnets, namespace), metadata).flatMap(
    each => sources.checked.check(each).valid ?? [],
  )
  const found = whyUnusable(world.testnet, linked) ?? (await readUsed(world, linked, sources.stores, signal))
  return isDeepStrictEqual(found, world.others) ? world.others : found
}

/** Returns why a named Testnet is missing or does not fit this one, or undefined if there is no such problem. */
function whyUnusable(testnet: ValidTestnet, linked: readonly ValidTestnet[]): TestnetWorld['others'] {
  // All Testnets must see one order, so that only the later one reports a name that is taken.
  const all = [testnet, ...linked].sort(byAge).map(testnetDocument)
  const { name: ownName } = testnet.metadata
  const own = required(
    all.find(({ metadata }) => metadata.name === ownName),
    'Testnet',
    ownName,
  )
  const missing = namedTestnets(own).find(name => !all.some(({ metadata }) => metadata.name === name))
  if (missing)
    return {
      reason: 'TestnetMissing',
      message: `this namespace has no valid Testnet ${missing}: apply it, or correct the name`,
    }
  const problems = [...problemLines(checkAmong(own, all)), ...whyNotWithSelected(own, all)]
  return problems.length > 0 ? { reason: 'Invalid', message: problems.join('; ') } : undefined
}

/**
 * Returns the nodes and services that the testnet uses of others, or why it must wait. It reuses the values in the
 * Secret while they are current, during an experiment, and when the other testnet cannot be read.
 */
async function readUsed(
  { testnet, stored, specLock }: TestnetWorld,
  linked: readonly ValidTestnet[],
  stores: Stores,
  signal: AbortSignal,
): Promise<TestnetWorld['others']> {
  const kept = usedProcessesIn(storedSecretText(testnet, stored, USED_FILE))
  const used: OtherTestnets['used'][number][] = []
  // A Testnet that selects pods needs nothing, because those pods have their own settings.
  for (const name of selectsPods(testnet.spec) ? [] : neededTestnets(testnet)) {
    const other = required(
      linked.find(({ metadata }) => metadata.name === name),
      'the linked Testnet',
      name,
    )
    const names = [...new Set(foreignUses(testnet).flatMap(use => (use.testnet === name ? use.name : [])))]
    const known = names.flatMap(each => kept.filter(it => it.testnet === name && it.name === each))
    const isComplete = known.length === names.length
    const isCurrent =
      isComplete &&
      (specLock !== undefined ||
        required(known[0], 'a used node of Testnet', name).version === versionOf(other, stores))
    const read = isCurrent ? known : await readOther(other, names, stores, signal)
    if (typeof read !== 'string') used.push(...read)
    else if (isComplete) used.push(...known)
    else return { reason: 'WaitingForTestnet', message: `it starts after Testnet ${name}: ${read}` }
  }
  return {
    named: linked.filter(({ metadata }) => namedTestnets(testnet).includes(metadata.name)).map(testnetDocument),
    earlier: linked.filter(each => byAge(each, testnet) < 0).map(testnetDocument),
    used,
  }
}

/** Returns the named nodes and services, or why they cannot be read yet. */
async function readOther(other: ValidTestnet, names: readonly string[], stores: Stores, signal: AbortSignal) {
  const { name, namespace = '', generation } = other.metadata
  const provisioned = other.status?.conditions?.find(
    it => it.type === 'Provisioned' && it.observedGeneration === generation,
  )
  if (provisioned?.status !== 'True') return provisioned?.message ?? 'it has no status yet'
  const document = testnetDocument(other)
  const version = versionOf(other, stores)
  const processes = processesIn(expand(document))
  // One node is always asked, because a service reports no parameters of the chain.
  const first = usableNodeNames(other.spec)[0]
  const asked = processes
    .filter(each => isService(each) || each.name === first || names.includes(each.name))
    .map(each => {
      const pod = stores.of(resources.pods, namespace)?.get(keyOf({ namespace, name: podName(name, each.name) }))
      const ip = pod && isReady(pod) ? pod.status?.podIP : undefined
      return { ...each, statusUrl: ip ? `http://${inUrl(ip)}:${ports.http}` : '' }
    })
  const chain = await readPodAccess(document, namespace, asked, signal)
  if (chain.silent[0]) return `${chain.silent[0]} does not answer`
  return names.map(each => ({
    ...usedProcessOf(
      chain,
      required(
        chain.nodes.find(node => node.name === each),
        'node',
        each,
      ),
    ),
    version,
  }))
}
