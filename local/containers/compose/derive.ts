// Derives the private copy that Trellis starts from the user's Compose project. The copy has its own names, networks
// and data. Pure. See ADR 27.
// A *member* is one container of the project. A *setup service* is one that others wait for until it has completed.

import { posix } from 'node:path'
import { TOOLS_FOLDER } from '../../../api/cluster/pod-layout.ts'
import { required } from '../../../foundation/required.ts'
import type { ComposeMember, ComposeModel, ComposeMount, ComposeService } from './model.ts'
import type { MountPlan, PlannedMount } from './mounts.ts'

/**
 * The fields that the copy leaves out. Names and ports would collide with another copy, and another logging driver
 * could hide the log.
 */
const DROPPED = [
  'container_name',
  'ports',
  'external_links',
  'logging',
  // The fields below have already been applied.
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
  /**
   * Lets the copy reach other networks. It is off by default, so that the copy of a validator cannot reach the user's
   * real network and sign there with the same key.
   */
  readonly connectOutside?: boolean | undefined
  /**
   * The image that runs in place of the setup services, and does nothing. It is set if the data already contain their
   * results.
   */
  readonly setupStandIn?: string | undefined
  /** Our volumes by their keys, as the engine describes them. */
  readonly volumes: Readonly<Record<string, { readonly Name: string; readonly Mountpoint?: string }>>
}

const mapValues = <A, B>(all: Readonly<Record<string, A>>, map: (value: A) => B): Record<string, B> =>
  Object.fromEntries(Object.entries(all).map(([key, value]) => [key, map(value)]))

/** Returns the private copy of the project. `change` may adjust the service of each member. */
export function deriveProject(
  model: ComposeModel,
  plan: MountPlan,
  { project, labels, volumes, connectOutside, setupStandIn }: RunPlace,
  change: (member: ComposeMember, service: ComposeService) => ComposeService = (_, service) => service,
): ComposeModel {
  const members = [...plan.mounts.keys()]
  const outsideOf = (needs: boolean, value: object) => needs && !connectOutside && { [OUTSIDE]: value }

  /** Returns the mount in the copy, which leads to one of our volumes if the plan gives it a `place` there. */
  function mountOf({ place, ...mount }: PlannedMount): ComposeMount {
    if (place === undefined) return mount
    const { target, read_only } = mount
    const [key = '', ...below] = place.split('/')
    const nocopy = mount.type === 'bind' || mount.volume?.nocopy === true
    if (below.length === 0) return { type: 'volume', source: key, target, read_only, volume: { nocopy } }
    // Before Docker 26, this is the only way to mount a part of a volume.
    const source = posix.join(required(volumes[key]?.Mountpoint, 'the mount point of volume', key), ...below)
    return { type: 'bind', source, target, read_only, bind: { create_host_path: true } }
  }

  /** Returns the member's service in the copy. */
  function serviceOf(member: ComposeMember): ComposeService {
    const { written, hostNames, image } = member
    const { networks, depends_on = {}, deploy, links } = written
    const needed = members.filter(({ service }) => Object.hasOwn(depends_on, service))
    const awaited = Object.fromEntries(
      needed.map(({ key, service }) => [key, required(depends_on[service], 'the dependency on', service)]),
    )
    // The setup service stays in the project, because the start order of the other services may depend on it.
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
      volumes: required(plan.mounts.get(member), 'the mounts of', member.key).map(mountOf),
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
