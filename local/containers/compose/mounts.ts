// Plans the mounts of a Compose project's private copy. Each mount that a service could write is replaced by a volume
// of Trellis, so that a run gets fresh data and never changes the user's. Pure.

import { posix } from 'node:path'
import type { TestnetGroup } from '../../../api/testnet/testnet.ts'
import { required } from '../../../foundation/required.ts'
import { boundFolder, type ComposeMember, type ComposeModel, type ComposeMount, isHook, tmpfsPaths } from './model.ts'
import { type ComposeProblem, inService, refuseProject } from './problems.ts'

/** Matches the paths that belong to the engine's machine and contain no data of the project. */
const SYSTEM_PATH =
  /^\/($|(dev(?!\/shm\/)|proc|sys|run(?!\/(media|desktop\/mnt|user\/\d+)\/)|var\/run|var\/lib\/docker(?!\/volumes\/.)|lib\/modules)(\/|$))/

/** What is at the source of a bind mount. `path` has no symbolic links. */
export interface BindSource {
  readonly path: string
  readonly kind: 'folder' | 'file' | 'missing' | 'special'
}

export interface FreshVolume {
  readonly key: string
  /** The path or the external volume whose content is copied into the new volume. */
  readonly from?: BindSource | { readonly path: string; readonly kind: 'volume' } | undefined
}

export interface PlannedMount extends ComposeMount {
  /** The key of our volume, followed by the path in it. Absent for a mount that stays as it is. */
  readonly place?: string
}

const contains = (outer: string, inner: string): boolean => `${inner}/`.startsWith(`${outer}/`)
const overlap = (a: string, b: string): boolean => contains(a, b) || contains(b, a)

/**
 * Returns the planned mounts of each member, and the volumes that they need. `imageVolumes` returns the paths that a
 * member's image declares as volumes.
 */
export function planMounts(
  model: ComposeModel,
  members: readonly ComposeMember[],
  sourceAt: (path: string) => BindSource,
  imageVolumes: (member: ComposeMember) => readonly string[] = () => [],
) {
  /** Returns all mounts of a member: its own, those of `volumes_from`, and the volumes that its image declares. */
  function mountsOf(member: ComposeMember): ComposeMount[] {
    const { volumes = [], volumes_from = [] } = member.written
    const declared = imageVolumes(member).filter(path => !tmpfsPaths(member.written).includes(path))
    const inherited = volumes_from.flatMap(entry => {
      const [service, mode] = entry.split(':')
      const owner = members.find(({ key }) => key === service)
      return (owner ? mountsOf(owner) : []).map(mount => ({
        ...mount,
        ...(mode === 'ro' && { read_only: true }),
        // An empty volume gets the files of its owner's image, even if this container is created first.
        ...(mount.type === 'volume' && owner?.image !== member.image && { volume: { ...mount.volume, nocopy: true } }),
      }))
    })
    const all: ComposeMount[] = [...declared.map(target => ({ type: 'volume', target })), ...inherited, ...volumes]
    return [...new Map(all.map(mount => [posix.resolve('/', mount.target), mount]))].map(([target, mount]) => {
      const { type, source = `${member.key}:${target}`, read_only, volume } = mount
      if (type !== 'volume') return { ...mount, target }
      const device = boundFolder(model.volumes?.[source])
      return device
        ? { type: 'bind', source: posix.join(device, volume?.subpath ?? ''), target, read_only }
        : { ...mount, source, target }
    })
  }

  /** Returns the source of a bind mount in a list, which is empty unless the source may hold the project's data. */
  function dataAt({ type, source = '' }: ComposeMount): BindSource[] {
    const found = type === 'bind' && !SYSTEM_PATH.test(source) ? [sourceAt(source)] : []
    return found.filter(({ kind }) => kind !== 'special')
  }

  const all = members.flatMap(mountsOf)
  // Even a read-only mount can change the user's files: the engine creates a missing folder, and relabels one with `z`.
  const changed = all.flatMap(mount =>
    dataAt(mount).filter(({ kind }) => !mount.read_only || kind === 'missing' || 'selinux' in (mount.bind ?? {})),
  )
  const copied = all
    .flatMap(dataAt)
    .filter(({ path }) => changed.some(other => overlap(path, other.path)))
    .sort((a, b) => a.path.length - b.path.length)
  const volumes = new Map<string, FreshVolume>()
  const keyOf = (source: string, from: FreshVolume['from']): string =>
    volumes.getOrInsert(source, { key: `data${volumes.size}`, from }).key

  /** Gives the mount a `place` in one of our volumes, unless it can stay as it is. */
  function plan(mount: ComposeMount): PlannedMount {
    if (mount.type === 'volume') {
      const source = required(mount.source, 'the source of the volume at', mount.target)
      const { external, name = source } = model.volumes?.[source] ?? {}
      const key = keyOf(name, external ? { kind: 'volume', path: name } : undefined)
      return { ...mount, place: posix.join(key, mount.volume?.subpath ?? '') }
    }
    const [own] = dataAt(mount)
    const root = own && copied.find(({ path }) => contains(path, own.path))
    if (!root) return mount
    const below = root.kind === 'file' ? posix.basename(root.path) : posix.relative(root.path, own.path)
    return { ...mount, place: posix.join(keyOf(root.path, root), below) }
  }

  const mounts = new Map(members.map(member => [member, mountsOf(member).map(plan)]))
  return { mounts, volumes: [...volumes.values()] }
}
export type MountPlan = ReturnType<typeof planMounts>

/** The place of each mount in Trellis' volumes, by `SERVICE:PATH`. */
export type DataLayout = Readonly<Record<string, string>>

/** Returns the layout of the data. Hooks are left out, because they do not run on kept data. */
export const dataLayoutOf = ({ mounts }: MountPlan): DataLayout =>
  Object.fromEntries(
    [...mounts].flatMap(([{ key, written }, own]) =>
      own.flatMap(({ target, place }) => (place && !isHook(written) ? [[`${key}:${target}`, place]] : [])),
    ),
  )

/** Returns the mounts whose place has changed, so that they would not find their earlier data. */
export const movedData = (before: DataLayout, now: DataLayout): string[] =>
  Object.keys(now).filter(mount => now[mount] !== before[mount])

/** Returns the member's writable bind mounts that stay as they are, and so lead to the engine's machine. */
const uncopiedMounts = ({ mounts }: MountPlan, member: ComposeMember): PlannedMount[] =>
  required(mounts.get(member), 'the mounts of', member.key).filter(
    ({ type, place, read_only }) => type === 'bind' && !place && !read_only,
  )

/** Returns the data paths that the Testnet names for a node of this group. They may have placeholders. */
export function namedDataPaths({ client, containers }: TestnetGroup, { name, service }: ComposeMember): string[] {
  const byNode = new Map(Object.entries(containers?.dataPaths ?? {}))
  return [...(client?.dataPaths ?? []), ...(byNode.get(name) ?? byNode.get(service) ?? [])]
}

/** Returns a problem for each mount in which a fault on the `named` data paths would change the user's own files. */
export const dataPathProblems = (
  plan: MountPlan,
  member: ComposeMember,
  named: readonly string[] = [],
): ComposeProblem[] =>
  uncopiedMounts(plan, member)
    .filter(({ target }) => named.some(path => overlap(path, target)))
    .map(({ source, target }) => ({
      service: member.service,
      what: `has \`dataPaths\` in ${source}, of which Trellis makes no copy`,
      fix: inService(member.service, { volumes: [{ type: 'volume', target }] }),
    }))

/**
 * Returns the paths that the member can write: those that hold only its own files, and those in which others write too.
 * @throws LocalError for `dataPathProblems`
 */
export function writablePaths(plan: MountPlan, member: ComposeMember, named?: readonly string[]) {
  refuseProject(dataPathProblems(plan, member, named))
  const { mounts } = plan
  const kept = uncopiedMounts(plan, member)
  const writable = (each: ComposeMember) =>
    required(mounts.get(each), 'the mounts of', each.key).flatMap(({ place, target, read_only }) =>
      place && !read_only ? { place, target } : [],
    )
  const others = [...mounts.keys()].filter(each => each !== member && !each.isSetup).flatMap(writable)
  const { own = [], shared = [] } = Object.groupBy(writable(member), ({ place }) =>
    others.some(other => overlap(place, other.place)) ? 'shared' : 'own',
  )
  const spared = kept.filter(({ target }) => own.some(outer => contains(outer.target, target)))
  return { dataPaths: own.map(({ target }) => target), sharedPaths: [...shared, ...spared].map(({ target }) => target) }
}
