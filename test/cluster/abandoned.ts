// Creates state folders, and removes those of test runs that were killed and could not clean up.
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { alive } from '../../foundation/try-lock.ts'

const ownerFile = 'owner'

/**
 * Creates a folder for this process, whose name has the prefix. It also removes such folders of processes that have
 * died.
 */
export async function ownedFolder(prefix: string): Promise<string> {
  for (const name of await readdir(tmpdir())) {
    if (!name.startsWith(prefix)) continue
    const folder = join(tmpdir(), name)
    const owner = Number(await readFile(join(folder, ownerFile), 'utf8').catch(() => ''))
    if (owner > 0 && !alive(owner)) await rm(folder, { recursive: true, force: true })
  }
  const folder = await mkdtemp(join(tmpdir(), prefix))
  await writeFile(join(folder, ownerFile), String(process.pid))
  return folder
}
