// Keeps the blobs of the store of results as files. An upload is written as a *draft* in a separate folder, and is
// renamed into place when it is complete.

import { randomUUID } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { mkdir, open, opendir, rename, rm, rmdir, stat } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { ResultBackend } from './backend.ts'

/** Returns a back end in this folder. It first deletes the drafts of an earlier process. @throws The system's error. */
export async function folderBackend(root: string): Promise<ResultBackend> {
  const blobs = join(root, 'results')
  const drafts = join(root, 'drafts')
  await rm(drafts, { recursive: true, force: true })
  for (const folder of [blobs, drafts]) await mkdir(folder, { recursive: true })
  return {
    async *list() {
      for await (const entry of await opendir(blobs, { recursive: true })) {
        if (!entry.isFile()) continue
        const file = join(entry.parentPath, entry.name)
        const { size, mtimeMs } = await stat(file)
        yield { key: relative(blobs, file), bytes: size, writtenAt: mtimeMs }
      }
    },
    async put(key, body) {
      const draft = join(drafts, randomUUID())
      const file = join(blobs, key)
      try {
        await pipeline(body, createWriteStream(draft, { flush: true }))
        await mkdir(dirname(file), { recursive: true })
        await rename(draft, file)
      } finally {
        await rm(draft, { force: true })
      }
    },
    async get(key) {
      try {
        return (await open(join(blobs, key))).createReadStream()
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
        throw error
      }
    },
    async delete(key) {
      await rm(join(blobs, key), { force: true })
      // This fails while the folder still has other files, which is fine.
      await rmdir(dirname(join(blobs, key))).catch(() => {})
    },
  }
}
