// Derives from the user's project the one that a run starts: with names, networks and data of its own (ADR 27). Pure.
import { posix } from 'node:path'
import { TOOLS_FOLDER } from '../../../api/cluster/pod-layout.ts'
import type { ComposeMember, ComposeModel, ComposeMount, ComposeService } from './model.ts'
import type { MountPlan, PlannedMount } from './mounts.ts'

/** Names and ports would collide with another copy, and another driver could hide the log. */
const DROPPED = [
  'container_name',
  'ports',
  'external_links',
  'logging',
  // These have been applied already.
  'profiles',
  'scale',
  'volumes_from',
  'build',
  'develop',
  'extends',
  'env_file',
]

/** Setup services also join this network, through which they can download what they need. */
const OUTSIDE = 'trellis-outside'

const DO_NOTHING = [`${TOOLS_FOLDER}/node`, '--version']

export interface RunPlace {
  readonly project: string
  readonly labels: Readonly<Record<string, string>>
  /** Without it, a copy of a validator cannot reach the user's real network, where it would sign with the same key. */
  readonly connectOutside?: boolean | undefined
  /** Present when the data already have what the setup services make. This image, the toolkit, then runs in their place. */
  readonly setupStandIn?: string | undefined
  /** Our volumes by their keys, as the engine describes them. */
  readonly volumes: Readonly<Record<string, { readonly Name: string; readonly Mountpoint?: string }>>
}

const mapValues = <A, B>(all: Readonly<Record<string, A>>, map: (value: A) => B): Record<string, B> =>
  Object.fromEntries(Object.entries(all).map(([key, value]) => [key, map(value)]))

/** `change` returns the service of a member as it shall start. */
export function deriveProject(
  model: ComposeModel,
  plan: MountPlan,
  { project, labels, volumes, connectOutside, setupStandIn }: RunPlace,
  change: (member: ComposeMember, service: ComposeService) => ComposeService = (_, service) => service,
): ComposeModel {
  const members = [...plan.mounts.keys()]
  const outsideOf = (needs: boolean, value: object) => needs && !connectOutside && { [OUTSIDE]: value }

  function mountOf({ place, ...mount }: PlannedMount): ComposeMount {
    if (place === undefined) return mount
    const { target, read_only } = mount
    const [key = '', ...below] = place.split('/')
    const nocopy = mount.type === 'bind' || mount.volume?.nocopy === true
    if (below.length === 0) return { type: 'volume', source: key, target, read_only, volume: { nocopy } }
    // Before Docker 26, this is the only way to mount a part of a volume.
    const source = posix.join(volumes[key]!.Mountpoint!, ...below)
    return { type: 'bind', source, target, read_only, bind: { create_host_path: true } }
  }

  function serviceOf(member: ComposeMember): ComposeService {
    const { written, hostNames, image } = member
    const { networks, depends_on = {}, deploy, links } = written
    const needed = members.filter(({ service }) => Object.hasOwn(depends_on, service))
    const awaited = Object.fromEntries(needed.map(({ key, service }) => [key, depends_on[service]!]))
    // It stays in the project, because the order of the other services may depend on it.
    if (member.isSetup && setupStandIn)
      return {
        image: setupStandIn,
        pull_policy: 'never',
        entrypoint: DO_NOTHING,
        network_mode: 'none',
        labels,
        depends_on: awaited,
      }
    return {
      ...Object.fromEntries(Object.entries(written).filter(([field]) => !DROPPED.includes(field))),
      image,
      pull_policy: 'never',
      labels: { ...written.labels, ...labels },
      ...(deploy && { deploy: { ...deploy, replicas: 1 } }),
      ...(networks && {
        networks: {
          ...mapValues(networks, it => ({ ...it, aliases: [...new Set([...(it?.aliases ?? []), ...hostNames])] })),
          ...outsideOf(member.isSetup, {}),
        },
      }),
      depends_on: awaited,
      // A service with `scale: 0` is no part of the derived project, so Compose would refuse a link to it.
      ...(links && { links: links.filter(link => members.some(({ key }) => key === link.split(':')[0])) }),
      volumes: plan.mounts.get(member)!.map(mountOf),
    }
  }

  return {
    ...model,
    name: project,
    services: Object.fromEntries(members.map(member => [member.key, change(member, serviceOf(member))])),
    networks: {
      ...mapValues(model.networks ?? {}, ({ name: _, external: _external, ...network }) => {
        const { 'com.docker.network.bridge.name': _bridge, ...driver_opts } = network.driver_opts ?? {}
        return { ...network, driver_opts, labels, ...(!connectOutside && { internal: true }) }
      }),
      ...outsideOf(
        members.some(({ isSetup }) => isSetup),
        { labels },
      ),
    },
    volumes: mapValues(volumes, ({ Name }) => ({ name: Name, external: true })),
  }
}
