// Creates and removes the cgroups in which the containers of a test run. Each cluster and each container engine has
// one parent, in every hierarchy that the machine has.
import { existsSync } from 'node:fs'
import { mkdir, readdir, readFile, rmdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { until } from '../cluster/until.ts'

const root = '/sys/fs/cgroup'
const unified = (): boolean => existsSync(join(root, 'cgroup.controllers'))
/** The kubelet and runc need these hierarchies of cgroup v1. */
const hierarchies = ['cpu', 'cpuacct', 'cpuset', 'memory', 'devices', 'freezer', 'blkio', 'pids', 'systemd', 'hugetlb']

/**
 * All containers below a parent together get the CPU share of this many sessions of the machine. The default is one,
 * and a node outside a container is a session of its own. So on a busy machine, a whole testnet in containers would get
 * only as much CPU time as one such node, and its clients would miss their time to start.
 */
const WEIGHT = 4

const tops = (): string[] =>
  unified() ? [root] : hierarchies.map(name => join(root, name)).filter(folder => existsSync(folder))

/** Creates the parent with its weight, and a cgroup below it for each of the `children`. */
export async function makeCgroups(parent: string, children: readonly string[] = []): Promise<void> {
  for (const top of tops()) {
    for (const path of [parent, ...children.map(name => join(parent, name))]) {
      await mkdir(join(top, path), { recursive: true })
      if (unified()) {
        const controllers = (await readFile(join(top, path, 'cgroup.controllers'), 'utf8')).trim().split(' ')
        for (const name of controllers.filter(Boolean))
          await writeFile(join(top, path, 'cgroup.subtree_control'), `+${name}`)
      } else if (top.endsWith('/cpuset')) {
        // In cgroup v1 a new cpuset is empty, and nothing can run in it until it is filled.
        for (const file of ['cpuset.cpus', 'cpuset.mems'])
          await writeFile(join(top, path, file), await readFile(join(top, file), 'utf8'))
      }
      const weight = join(top, path, unified() ? 'cpu.weight' : 'cpu.shares')
      if (existsSync(weight)) await writeFile(weight, String(WEIGHT * (unified() ? 100 : 1_024)))
    }
  }
}

/**
 * Removes the parent and all cgroups below it, once their processes are gone. It looks in every hierarchy, because runc
 * creates further ones.
 */
export async function removeCgroups(parent: string): Promise<void> {
  for (const top of [root, ...(await readdir(root)).map(name => join(root, name))]) {
    const folder = join(top, parent)
    await until(`${folder} is removed`, { withinMs: 10_000 }, () => removed(folder))
  }
}

/** True when the folder and all below it are gone. Only empty cgroups can be removed, the innermost first. */
async function removed(folder: string): Promise<boolean> {
  if (!existsSync(folder)) return true
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => [])
  for (const entry of entries) if (entry.isDirectory()) await removed(join(folder, entry.name))
  return rmdir(folder).then(
    () => true,
    () => false,
  )
}
