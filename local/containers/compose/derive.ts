// Derives the private copy that Trellis starts from the user's Compose project. The copy has its own names, networks
// and data, and of the user's fields only those that fields.ts keeps. Pure. See ADR 27.
// A *member* is one container of the project. A *setup service* is one that others wait for until it has completed.

import { posix } from 'node:path'
import { TOOLS_FOLDER } from '../../../api/cluster/pod-layout.ts'
import { required } from '../../../foundation/required.ts'
import { keptFields, MOUNT_FIELDS, PROJECT_FIELDS, SERVICE_FIELDS } from './fields.ts'
import {
  type ComposeMember,
  type ComposeModel,
  type ComposeMount,
  type ComposeService,
  imageOf,
  isHook,
} from './model.ts'
import type { MountPlan, PlannedMount } from './mounts.ts'

/** Setup services also join this network, through which they can download what they need. Hooks do not. */
const OUTSIDE = 'trellis-outside'

const joinsOutside = ({ isSetup, written }: ComposeMember): boolean => isSetup && !isHook(written)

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
    if (place === undefined) return keptFields(mount, MOUNT_FIELDS)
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
    const { links } = written
    const { build: _built, ...kept } = keptFields(written, SERVICE_FIELDS)
    const { networks, depends_on = {} } = kept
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
      ...kept,
      image,
      pull_policy: 'never',
      labels: { ...written.labels, ...labels },
      ...(networks && {
        networks: {
          ...mapValues(networks, it => ({ ...it, aliases: [...new Set([...(it?.aliases ?? []), ...hostNames])] })),
          ...outsideOf(joinsOutside(member), {}),
        },
      }),
      depends_on: awaited,
      // A service with `scale: 0` is no part of the derived project, so Compose would refuse a link to it.
      ...(links && { links: links.filter(link => members.some(({ key }) => key === link.split(':')[0])) }),
      volumes: required(plan.mounts.get(member), 'the mounts of', member.key).map(mountOf),
    }
  }

  const { networks = {}, ...rest } = keptFields(model, PROJECT_FIELDS)
  return {
    ...rest,
    name: project,
    services: Object.fromEntries(members.map(member => [member.key, change(member, serviceOf(member))])),
    networks: {
      ...mapValues(networks, network => ({ ...network, labels, ...(!connectOutside && { internal: true }) })),
      ...outsideOf(members.some(joinsOutside), { labels }),
    },
    volumes: mapValues(volumes, ({ Name }) => ({ name: Name, external: true })),
  }
}

/** Returns the project that builds the images. It has the user's name, because the images are the user's too. */
export function deriveBuilds(model: ComposeModel): ComposeModel {
  const { services, secrets = {} } = keptFields(model, PROJECT_FIELDS)
  const builds = Object.entries(services).map(([name, { build, platform, depends_on = {} }]) => {
    // Compose's classic builder follows the dependencies. An optional one may name a service whose profile is off.
    const awaited = Object.entries(depends_on).filter(([other]) => Object.hasOwn(services, other))
    return [name, { image: imageOf(model, name), build, platform, depends_on: Object.fromEntries(awaited) }]
  })
  return { name: model.name, services: Object.fromEntries(builds), secrets }
}
