// Finds the files that the programs of a running container use. It only reads, and needs no program in the
// container's image.
import { z } from 'zod'
import { TOOLS_FOLDER } from '../../api/cluster/pod-layout.ts'
import { HELPER_SETTINGS } from './agent/launch.ts'
import type { Engine } from './engine.ts'
import { readSmallFile } from './files.ts'
import { removeContainer } from './labels.ts'
import { toolkitImage } from './toolkit.ts'

const REPORT = '/report.json'
const MAX_REPORT_BYTES = 4 << 20
const MAX_CHANGES = 10_000
/** The engine's numbers for a path that the image lacks, and for one that the container has deleted. */
const CHANGE = { added: 1, deleted: 2 }

/**
 * This script runs in the container's PID namespace, and its arguments are the targets of the container's mounts. It
 * ignores errors, because files may vanish at any time.
 */
const SCRIPT = String.raw`
const fs = require('node:fs')
const MAX_ENTRIES = 5000
const attempt = (work, otherwise) => { try { return work() } catch { return otherwise } }
const inside = path => '/proc/1/root' + path
const statsOf = path => attempt(() => fs.statSync(inside(path)))
const written = new Set()
const named = new Set()
for (const pid of fs.readdirSync('/proc').filter(name => Number(name) && Number(name) !== process.pid)) {
  const folder = '/proc/' + pid
  for (const fd of attempt(() => fs.readdirSync(folder + '/fd'), []).filter(fd => fd > 2).slice(0, MAX_ENTRIES)) {
    const link = folder + '/fd/' + fd
    const path = attempt(() => fs.lstatSync(link).mode & fs.constants.S_IWUSR && fs.readlinkSync(link))
    if (path && statsOf(path)?.isFile()) written.add(path)
  }
  const words = ['/cmdline', '/environ'].flatMap(name => attempt(() => fs.readFileSync(folder + name, 'utf8'), '').split(/[\0\s=,]/))
  for (const word of [attempt(() => fs.readlinkSync(folder + '/cwd'), ''), ...words])
    if (/^\/[^/]/.test(word) && statsOf(word)) named.add(word.replace(/\/+$/, ''))
}
const keys = {}
const queue = [...new Set([...named, ...process.argv.slice(1)])].filter(path => !/^\/(proc|sys|dev|usr|bin|lib)(\/|$)/.test(path))
for (let at = 0; at < Math.min(queue.length, MAX_ENTRIES); at++) {
  const path = queue[at]
  const stats = attempt(() => fs.lstatSync(inside(path)))
  if (stats?.isDirectory()) queue.push(...attempt(() => fs.readdirSync(inside(path)), []).slice(0, 200).map(name => path + '/' + name))
  const text = stats?.isFile() && stats.size < 100 ? attempt(() => fs.readFileSync(inside(path), 'utf8'), '').trim() : ''
  if (/^(0x)?[0-9a-f]{40,64}$/i.test(text)) keys[path] = text
}
const folders = [...named].filter(path => statsOf(path)?.isDirectory())
fs.writeFileSync('${REPORT}', JSON.stringify({ written: [...written], named: [...named], folders, keys }))`

const reportSchema = z.object({
  /** The files that are open for writing. */
  written: z.array(z.string()),
  /** The files and folders that the arguments and variables of a process name, and its working folder. */
  named: z.array(z.string()),
  /** The paths in `named` that are folders. */
  folders: z.array(z.string()),
  /** The texts of the files that contain only a key or an address in hex, by their paths. */
  keys: z.record(z.string(), z.string()),
})

const changesSchema = z.array(z.object({ Path: z.string(), Kind: z.number() }))

/** All paths are those in the container, apart from the `source` of a mount. */
export interface UsedFiles extends z.infer<typeof reportSchema> {
  readonly mounts: readonly ContainerMount[]
  /** What differs from the image outside the mounts. A folder is listed if something in it is. */
  readonly changes: readonly { readonly path: string; readonly isNew: boolean }[]
}

export interface ContainerMount {
  /** Its path on the engine's host, which shows what two containers share. */
  readonly source: string
  readonly target: string
  readonly isWritable: boolean
}

/** Returns the mounts of a container. @throws the engine's error */
export async function mountsOf({ docker }: Engine, id: string): Promise<ContainerMount[]> {
  const { Mounts } = await docker.getContainer(id).inspect()
  return Mounts.map(({ Source, Destination, RW }) => ({
    source: Source || `${id}:${Destination}`,
    target: Destination.replace(/(?<=.)\/+$/, ''),
    isWritable: RW,
  }))
}

/**
 * Inspects a running container from a helper container, which gets the `labels`.
 * @throws The engine's error, also if the container has ended.
 */
export async function findUsedFiles(engine: Engine, id: string, labels: Record<string, string>): Promise<UsedFiles> {
  const { docker } = engine
  const mounts = await mountsOf(engine, id)
  const helper = await docker.createContainer({
    Image: await toolkitImage(engine),
    Cmd: [`${TOOLS_FOLDER}/node`, '--eval', SCRIPT, ...mounts.map(({ target }) => target)],
    Labels: labels,
    HostConfig: {
      ...HELPER_SETTINGS,
      AutoRemove: false,
      NetworkMode: 'none',
      PidMode: `container:${id}`,
      // The programs may run as any user.
      CapAdd: ['SYS_PTRACE', 'DAC_READ_SEARCH'],
    },
  })
  try {
    await helper.start()
    await helper.wait()
    const report = reportSchema.parse(JSON.parse(await readSmallFile(engine, helper.id, REPORT, MAX_REPORT_BYTES)))
    // Without changes the engine answers `null`, which its client returns as bytes.
    const answer: unknown = await docker.getContainer(id).changes()
    const all = Array.isArray(answer) ? changesSchema.parse(answer) : []
    const changes = all
      .filter(({ Kind }) => Kind !== CHANGE.deleted)
      .slice(0, MAX_CHANGES)
      .map(({ Path, Kind }) => ({ path: Path, isNew: Kind === CHANGE.added }))
    return { ...report, mounts, changes }
  } finally {
    await removeContainer(helper)
  }
}
