// Finds the nodes and the other services of a Testnet in its Compose project. It needs no engine.

import { dirname, resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { formatPath } from '../../../api/parsing/errors.ts'
import { didYouMean } from '../../../api/parsing/explain.ts'
import { MAX_COMPOSE_SERVICES } from '../../../api/testnet/selection.ts'
import type { Testnet, TestnetGroup } from '../../../api/testnet/testnet.ts'
import { required } from '../../../foundation/required.ts'
import { DIFFERING_VARIABLES } from '../../../testnet/experiments/differences.ts'
import { type SelectedSource, withSelected } from '../../../testnet/selected.ts'
import { LocalError } from '../../errors.ts'
import { type ComposeProject, readComposeProject } from './command.ts'
import { bindSourceAt, composeMachine } from './data.ts'
import { divideProject } from './division.ts'
import { type ComposeMachine, isolationProblems } from './isolation.ts'
import {
  type ComposeMember,
  type ComposeModel,
  composeMembers,
  fixedSubnets,
  gracePeriodMs,
  needsMember,
  restartPolicyOf,
} from './model.ts'
import { dataPathProblems, namedDataPaths, planMounts, writablePaths } from './mounts.ts'
import { type ComposeProblem, inService, projectRefusal, refuseProject, reset } from './problems.ts'

function composeFilesOf({ spec }: Testnet, file: string) {
  const { files, profiles, envFiles, connectOutside = false } = required(spec.compose, 'spec.compose')
  const absolute = (path: string): string => resolve(dirname(file), path)
  return {
    files: files.map(absolute),
    profiles: profiles?.toSorted(),
    envFiles: envFiles?.map(absolute),
    connectOutside,
  }
}

/**
 * Reads the Compose project of a Testnet. `file` is the Testnet's own file.
 * @throws LocalError
 */
export const composeProjectOf = (testnet: Testnet, file: string, env: NodeJS.ProcessEnv) =>
  readComposeProject(composeFilesOf(testnet, file), env)

/**
 * Fills in the nodes of each Testnet that has `spec.compose`. Testnets that name the same Compose file share one
 * project.
 * @throws LocalError
 */
export function resolveProjects(all: readonly Testnet[], file: string, env: NodeJS.ProcessEnv): Promise<Testnet[]> {
  const projects = new Map<Testnet, ReturnType<typeof composeProjectOf>>()
  return Array.fromAsync(all, async testnet => {
    if (!testnet.spec.compose) return testnet
    const own = composeFilesOf(testnet, file)
    const sharing = all.filter(
      it => it.spec.compose && composeFilesOf(it, file).files.some(path => own.files.includes(path)),
    )
    const odd = sharing.find(each => !isDeepStrictEqual(composeFilesOf(each, file), own))
    if (odd)
      throw new LocalError(
        'refused',
        `${testnet.metadata.name} and ${odd.metadata.name} share a Compose file, but would start it in different ways`,
        'give both the same `files`, `profiles`, `envFiles` and `connectOutside`',
      )
    const { model } = await projects.getOrInsertComputed(required(sharing[0], 'the first testnet of the project'), () =>
      readComposeProject(own, env),
    )
    return withComposeMembers(testnet, model, composeMachine(env), sharing)
  })
}

/**
 * Returns the testnet with its nodes, and with the fields of `compose` that Trellis fills in. `sharing` lists all
 * testnets of the project. Pure.
 * @throws LocalError with all problems of the project.
 */
export function withComposeMembers(
  testnet: Testnet,
  model: ComposeModel,
  machine: ComposeMachine,
  sharing = [testnet],
): Testnet {
  const { groups, compose } = testnet.spec
  const withSetups = composeMembers(
    model,
    sharing.flatMap(({ spec }) => spec.groups),
  )
  const members = withSetups.filter(({ isSetup }) => !isSetup)
  const problems = isolationProblems(model, machine)
  const plan = planMounts(model, withSetups, machine.sourceAt)
  const known = [...new Set(members.map(({ service }) => service))]
  const findMembers = (path: string, services: readonly string[] = []) =>
    services.flatMap(wanted => {
      if (known.includes(wanted)) return members.filter(({ service }) => service === wanted)
      const fix = `${didYouMean(wanted, known) ?? `write one of ${known.join(', ')}`} (\`spec.compose.profiles\` enables more)`
      problems.push({ what: `${path}: the project keeps no service ${wanted} running`, fix })
      return []
    })
  const selections = sharing.map(({ metadata, spec }) => {
    const top = sharing[1] ? `${metadata.name}: spec` : 'spec'
    const { services, relayers = {} } = required(spec.compose, 'spec.compose of', metadata.name)
    findMembers(`${top}.compose.services`, services)
    findMembers(`${top}.compose.relayers`, Object.entries(relayers).flat(2))
    return spec.groups.map((group, at) => {
      const path = `${top}.groups[${at}].containers`
      const own = findMembers(
        `${path}.services`,
        required(group.containers, 'the containers of group', group.name).services,
      )
      const names = own.map(({ name }) => name)
      for (const key of Object.keys(group.containers?.dataPaths ?? {}))
        if (!own.some(({ name, service }) => key === name || key === service))
          problems.push({
            what: `${path}.dataPaths: the group has no node ${key}`,
            fix: didYouMean(key, names) ?? `write one of ${names.join(', ')}`,
          })
      problems.push(...own.flatMap(member => dataPathProblems(plan, member, namedDataPaths(group, member))))
      return own
    })
  })
  const found = required(selections[sharing.indexOf(testnet)], 'the selection of testnet', testnet.metadata.name)
  const exiting = sharing.flatMap(({ spec }) =>
    findMembers('spec.compose.allowExits', required(spec.compose, 'spec.compose').allowExits),
  )
  const { startedBy, owners, usesOf, problems: ofDivision } = divideProject(sharing, withSetups)
  problems.push(...ofDivision, ...selections.flatMap(groups => sharedNetworks(groups.flat())))
  const nodes = found.flat()
  const others = members
    .filter(member => !nodes.includes(member) && owners.get(member) === testnet.metadata.name)
    .map(member => {
      const beside = members.filter(other => other !== member && other.namespace === member.namespace)
      const neededBy = nodes.filter(node => needsMember(node, member)).map(({ name }) => name)
      const mayFinish = restartPolicyOf(member.written) !== 'always'
      return {
        name: member.name,
        neededBy,
        ...(usesOf(member)[0] && { uses: usesOf(member) }),
        mayFinish,
        allowsExits: exiting.includes(member),
        sharesNetwork: beside.length > 0,
      }
    })
  if (others.length > MAX_COMPOSE_SERVICES)
    problems.push({
      what: `the Compose project has more than ${MAX_COMPOSE_SERVICES} services that are no nodes`,
      fix: 'turn some off with `scale: 0`',
    })
  refuseProject(problems)
  const subnets = fixedSubnets(model)
  const filled = { others, startedBy: sharing[1] && startedBy, ...(subnets.length > 0 && { subnets }) }
  const spec = { ...testnet.spec, compose: { ...required(compose, 'spec.compose'), ...filled } }
  const sourceOf = (member: ComposeMember, group: TestnetGroup): SelectedSource => {
    const { dataPaths, sharedPaths } = writablePaths(plan, member)
    const [sharedPath] = dataPaths.length + namedDataPaths(group, member).length > 0 ? [] : sharedPaths
    const { name, key, written } = member
    const variables = DIFFERING_VARIABLES.filter(variable => Object.hasOwn(written.environment ?? {}, variable))
    return {
      name,
      source: key,
      graceMs: gracePeriodMs(written),
      ...(sharedPath && { sharedPath }),
      ...(variables.length > 0 && { variables }),
    }
  }
  const sources = groups.map(
    (group, index) =>
      [group.name, required(found[index], 'the members of group', group.name).map(it => sourceOf(it, group))] as const,
  )
  const selected = withSelected({ ...testnet, spec }, new Map(sources))
  if ('value' in selected) return selected.value
  throw projectRefusal(
    selected.violations.map(({ path, message, fix }) => ({ what: `${formatPath(path)}: ${message}`, fix })),
  )
}

/** Returns a problem for each node that has joined the network of another. */
const sharedNetworks = (nodes: readonly ComposeMember[]): ComposeProblem[] =>
  nodes.flatMap(({ service, key, namespace }) => {
    const other = nodes.find(node => node.key !== key && node.namespace === namespace)
    if (!other || namespace === key) return []
    const what = `shares its network with ${other.service}, so no fault could part them`
    return { service, what, fix: inService(service, { network_mode: reset() }) }
  })

/** Returns what a run would start, copy, mount and drop, as lists by their headings. */
export function previewProject({ model, dropped }: ComposeProject): Record<string, string[]> {
  const members = composeMembers(model)
  const { mounts, volumes } = planMounts(model, members, bindSourceAt)
  const kept = [...mounts.values()].flat().filter(({ type, place }) => type === 'bind' && !place)
  return {
    starts: members.map(({ key, image, isSetup }) => `${key} from ${image}${isSetup ? ', once' : ''}`),
    copies: volumes.flatMap(({ from }) => (from ? `${from.path} (${from.kind})` : [])),
    mounts: [...new Set(kept.map(({ source, read_only }) => `${source} (${read_only ? 'read-only' : 'writable'})`))],
    occupies: fixedSubnets(model),
    drops: [...dropped],
  }
}
