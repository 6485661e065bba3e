// Finds the nodes and the other services of a Testnet in its Compose project. It needs no engine.
import { dirname, resolve } from 'node:path'
import { formatPath } from '../../../api/errors.ts'
import { didYouMean } from '../../../api/explain.ts'
import { MAX_COMPOSE_SERVICES } from '../../../api/selection.ts'
import type { Testnet } from '../../../api/testnet.ts'
import { withSelected } from '../../../testnet/selected.ts'
import { LocalError } from '../../errors.ts'
import { readComposeProject } from './command.ts'
import { bindSourceAt } from './data.ts'
import {
  type ComposeModel,
  composeMembers,
  fixedSubnets,
  gracePeriodMs,
  needsMember,
  restartPolicyOf,
  unfitService,
} from './model.ts'
import { planMounts } from './mounts.ts'

/** `file` is that of the Testnet. @throws LocalError */
export function composeProjectOf({ spec }: Testnet, file: string, env: NodeJS.ProcessEnv) {
  const { files, profiles, envFiles } = spec.compose!
  const absolute = (path: string): string => resolve(dirname(file), path)
  return readComposeProject({ files: files.map(absolute), profiles, envFiles: envFiles?.map(absolute) }, env)
}

/** Returns the testnet with its nodes, and with the fields of `compose` that Trellis fills in. Pure. @throws LocalError */
export function withComposeMembers(testnet: Testnet, model: ComposeModel): Testnet {
  const { groups, compose } = testnet.spec
  const members = composeMembers(model, groups).filter(({ isSetup }) => !isSetup)
  const known = [...new Set(members.map(({ service }) => service))]
  const named = (path: string, services: readonly string[] = []) =>
    services.flatMap(wanted => {
      if (known.includes(wanted)) return members.filter(({ service }) => service === wanted)
      const fix = `${didYouMean(wanted, known) ?? `write one of ${known.join(', ')}`} (\`spec.compose.profiles\` enables more)`
      throw new LocalError('not-found', `${path}: the project keeps no service ${wanted} running`, fix)
    })
  const found = groups.map(({ containers }, at) =>
    named(`spec.groups[${at}].containers.services`, containers!.services),
  )
  const exiting = named('spec.compose.allowExits', compose!.allowExits)
  const nodes = found.flat()
  for (const [first, second] of Map.groupBy(new Set(nodes), ({ namespace }) => namespace).values())
    if (second)
      throw unfitService(second.service, `shares its network with ${first!.service}, so no fault could part them`)
  const others = members
    .filter(member => !nodes.includes(member))
    .map(member => {
      const beside = members.filter(other => other !== member && other.namespace === member.namespace)
      const neededBy = nodes.filter(node => needsMember(node, member)).map(({ name }) => name)
      const mayFinish = restartPolicyOf(member.written) !== 'always'
      return {
        name: member.name,
        neededBy,
        mayFinish,
        allowsExits: exiting.includes(member),
        sharesNetwork: beside.length > 0,
      }
    })
  if (others.length > MAX_COMPOSE_SERVICES)
    throw unfitService(others.at(-1)!.name, `is one of more than ${MAX_COMPOSE_SERVICES} that are no nodes`)
  const subnets = fixedSubnets(model)
  const spec = { ...testnet.spec, compose: { ...compose!, others, ...(subnets.length > 0 && { subnets }) } }
  const sources = found.map(own =>
    own.map(({ name, key, written }) => ({ name, source: key, graceMs: gracePeriodMs(written) })),
  )
  const selected = withSelected({ ...testnet, spec }, new Map(groups.map(({ name }, index) => [name, sources[index]!])))
  if ('value' in selected) return selected.value
  const { path, message, fix } = selected.violations[0]!
  throw new LocalError('refused', `${formatPath(path)}: ${message}`, fix)
}

/** Returns what a run would start, copy and mount, as lists by their headings. */
export function previewProject(model: ComposeModel): Record<string, string[]> {
  const members = composeMembers(model)
  const { mounts, volumes } = planMounts(model, members, bindSourceAt)
  const kept = [...mounts.values()].flat().filter(({ type, place }) => type === 'bind' && !place)
  return {
    starts: members.map(({ key, image, isSetup }) => `${key} from ${image}${isSetup ? ', once' : ''}`),
    copies: volumes.flatMap(({ from }) => (from ? `${from.path} (${from.kind})` : [])),
    mounts: [...new Set(kept.map(({ source, read_only }) => `${source} (${read_only ? 'read-only' : 'writable'})`))],
    occupies: fixedSubnets(model),
  }
}
