// Divides the containers of one Compose project among the Testnets that name it. The testnet to which a container
// belongs is its *owner*. Pure. See ADR 26.
// A *member* is one container of the project. A Testnet names its nodes, and may name other services. Each remaining
// service goes to the owner of a member whose network it shares, or that it needs, or that needs it.

import { didYouMean } from '../../../api/parsing/explain.ts'
import { bridgesOf, foreignNamesIn, joinTestnets } from '../../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { dependencyOrder } from '../../../foundation/dependency-order.ts'
import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { type ComposeMember, dialsMember, needsMember } from './model.ts'
import { type ComposeProblem, inService, reset } from './problems.ts'

const LIST_IT = 'in `spec.compose.services` of the Testnet to which it belongs'
type Refuse = (what: string, fix: string) => void
/** Returns the Compose services that the groups of a Testnet name as their nodes. */
const nodeServices = ({ spec }: Testnet): string[] =>
  spec.groups.flatMap(({ name, containers }) => required(containers, 'the containers of group', name).services ?? [])

/** A member of the testnet `owner` that is missing in `dependsOn` of `testnet`. */
interface LackingDependency {
  readonly testnet: string
  readonly owner: string
  readonly member: ComposeMember
  readonly isNode: boolean
}

/**
 * Divides the project, and returns:
 * - `startedBy`: the testnet that starts the project.
 * - `owners`: the testnet of each member.
 * - `usesOf`: a function that lists the members that a relayer uses.
 * - `problems`: all reasons to refuse the project.
 * - `unclear` and `lacking`: the services without an owner and the missing dependencies, which are also among the
 * problems.
 */
export function divideProject(testnets: readonly Testnet[], members: readonly ComposeMember[]) {
  const problems: ComposeProblem[] = []
  const refuse: Refuse = (what, fix) => problems.push({ what, fix })
  // The testnets are sorted, because a search changes their order in the file, and that must not change the result.
  const sorted = testnets.toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))
  const upstream = new Map(
    sorted.map(({ metadata, spec }) => [metadata.name, foreignNamesIn(spec.dependsOn).map(it => it.testnet)]),
  )
  const { order } = dependencyOrder(upstream)
  const running = members.filter(({ isSetup }) => !isSetup)
  const nodes = running.filter(({ service }) => testnets.flatMap(nodeServices).includes(service))
  const services = running.filter(member => !nodes.includes(member))
  const named = namedOwners(testnets, running, refuse)
  const owners = new Map(named)
  const ownersOf = (some: readonly ComposeMember[]) => order.filter(name => some.some(it => owners.get(it) === name))
  const beside = (member: ComposeMember) => running.filter(({ namespace }) => namespace === member.namespace)

  /** Returns the service and all members that it needs, directly or through the members in `among`. */
  function reach(service: ComposeMember, among: readonly ComposeMember[]): ComposeMember[] {
    const reached = new Set([service])
    for (const from of reached)
      if (!nodes.includes(from)) for (const to of among) if (needsMember(from, to)) reached.add(to)
    return running.filter(member => reached.has(member))
  }

  const unownedServices = () => services.filter(service => !owners.has(service))
  for (let before = -1; before < owners.size;) {
    before = owners.size
    for (const service of unownedServices()) {
      const owner =
        ownersOf(beside(service))[0] ??
        // One setup service may prepare all chains. So paths through setup services count only if no other path leads
        // to a chain.
        [running, members]
          .map(among => ownersOf(reach(service, among).filter(member => named.has(member))).at(-1))
          .find(Boolean) ??
        (order[1] ? ownersOf(running.filter(member => needsMember(member, service))) : order)[0]
      if (owner) owners.set(service, owner)
    }
  }
  // An unclear owner is not guessed. After a wrong guess, a fault on one chain's database would fail the other chain.
  const unclear = [...new Set(unownedServices().map(({ service }) => service))]
  if (unclear[0]) refuse(`the Compose file shows no chain for ${listed(unclear)}`, `list each ${LIST_IT}`)
  for (const { service, key, namespace } of running.filter(member => ownersOf(beside(member))[1]))
    if (namespace !== key)
      problems.push({
        service,
        what: 'shares its network with another testnet, so no fault could part them',
        fix: inService(service, { network_mode: reset() }),
      })

  const fullName = (member: ComposeMember): string => `${owners.get(member)}/${member.name}`
  const lacking: LackingDependency[] = []
  for (const { metadata, spec } of testnets) {
    const { name } = metadata
    const { dependsOn = [] } = spec
    function refuseWithout(member: ComposeMember, what: string, fix: string): void {
      lacking.push({
        testnet: name,
        owner: required(owners.get(member), 'the owner of', member.name),
        member,
        isNode: nodes.includes(member),
      })
      refuse(what, fix)
    }
    const foreign = running.filter(member => (owners.get(member) ?? name) !== name)
    const known = foreign.map(fullName)
    for (const unknown of dependsOn.filter(each => !known.includes(each)))
      refuse(
        `${name} depends on ${unknown}, which does not run in its Compose project`,
        didYouMean(unknown, known) ?? 'name a node or a service of another Testnet with the same `compose.files`',
      )
    for (const node of nodes.filter(member => !foreign.includes(member)))
      for (const service of foreign.filter(member => services.includes(member) && needsMember(node, member)))
        if (!dependsOn.includes(fullName(service)))
          refuseWithout(
            service,
            `${fullName(node)} needs ${fullName(service)}, a service of another testnet`,
            `add that to \`spec.dependsOn\` of ${name}, or list ${service.service} ${LIST_IT}`,
          )
    // Only addresses count here, because `depends_on` alone does not make one chain depend on another.
    const dialled = new Set(nodes.filter(member => !foreign.includes(member)))
    for (const from of dialled)
      for (const to of running.filter(member => dialsMember(from, member)))
        if (!foreign.includes(to)) dialled.add(to)
        else if (
          !required(upstream.get(name), 'testnet', name).includes(required(owners.get(to), 'the owner of', to.name))
        )
          refuseWithout(
            to,
            `${fullName(from)} dials ${fullName(to)}, so its chain may wait for that`,
            `add it to \`spec.dependsOn\` of ${name}`,
          )
  }

  const bridges = bridgesOf(joinTestnets(testnets)).filter(({ from, to }) => order.includes(from) && order.includes(to))
  // Only the user knows which service is a relayer. After a wrong guess, a fault on a monitor would excuse stuck
  // transfers.
  const relayers = new Map(
    testnets.flatMap(({ spec }) => Object.entries(required(spec.compose, 'spec.compose').relayers ?? {})),
  )
  function membersUsedBy(service: ComposeMember): ComposeMember[] {
    const all = running.filter(member => relayers.get(service.service)?.includes(member.service))
    if (all[0] && !all.some(member => nodes.includes(member) && owners.get(member) === owners.get(service)))
      refuse(
        `the relayer ${service.service} uses no node of ${owners.get(service)}`,
        'add one in `spec.compose.relayers`',
      )
    return all
  }
  const used = new Map(services.map(service => [service, membersUsedBy(service)]))
  const connected = [
    ...used.entries().map(([service, all]) => ownersOf([service, ...all])),
    ...upstream.entries().map(entry => entry.flat()),
  ]
  // Each bridge needs a declared connection, because the judge must know which faults hinder it.
  const unconnected = bridges.filter(
    ({ from, to }) => !connected.some(ends => ends.includes(from) && ends.includes(to)),
  )
  for (const loose of unconnected)
    refuse(
      `nothing connects ${loose.from} and ${loose.to} for the bridge ${loose.name}`,
      'name its relayer in `spec.compose.relayers` of one of them, or write `dependsOn`',
    )
  const usesOf = (service: ComposeMember): string[] =>
    required(used.get(service), 'the service', service.name).map(member =>
      owners.get(member) === owners.get(service) ? member.name : fullName(member),
    )
  return {
    startedBy: required(order[0], 'the first testnet of the project'),
    owners,
    usesOf,
    problems,
    unclear,
    lacking,
  }
}

/** Returns the testnet of each member that a Testnet names. */
function namedOwners(
  testnets: readonly Testnet[],
  members: readonly ComposeMember[],
  refuse: Refuse,
): Map<ComposeMember, string> {
  const owners = new Map<ComposeMember, string>()
  for (const testnet of testnets) {
    const { name } = testnet.metadata
    const { services = [], relayers = {} } = required(testnet.spec.compose, 'spec.compose of', name)
    const namedServices = [...nodeServices(testnet), ...services, ...Object.keys(relayers)]
    for (const member of members.filter(({ service }) => namedServices.includes(service)))
      if (owners.getOrInsert(member, name) !== name)
        refuse(
          `the Compose service ${member.service} is in both ${owners.get(member)} and ${name}`,
          'name it in only one Testnet',
        )
  }
  return owners
}
