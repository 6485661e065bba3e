// Builds the images of the other architecture. QEMU runs its programs, but only in a user namespace, so this machine stays as it is.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { imageArchitecture } from '../../tools/images/image-archive.ts'
import type { BuiltImage } from '../../tools/images.ts'
import { cachedPackages } from './cached-packages.ts'

const [arch, processor] = process.arch === 'x64' ? ['arm64', 'aarch64'] : ['x64', 'x86_64']
export const otherArchitecture = imageArchitecture(arch)

const FORMATS = '/proc/sys/fs/binfmt_misc'
const REGISTER = `mount -t binfmt_misc none ${FORMATS} && printf %s "$0" > ${FORMATS}/register && exec "$@"`

/** Runs tools/images.ts with these options. It needs root and Linux 6.7. @throws Error with the output of the build */
export async function buildForeignImages(...options: string[]): Promise<Record<string, BuiltImage>> {
  const qemu = await cachedPackages(['qemu-user-static'], console.error)
  if ('missing' in qemu) throw new Error(qemu.missing)
  const format = readFileSync(join(qemu.folder, `usr/lib/binfmt.d/qemu-${processor}.conf`), 'utf8').trim()
  const rule = format.replace(':/usr/', `:${qemu.folder}/usr/`)
  const build = ['sh', '-c', REGISTER, rule, process.execPath, 'tools/images.ts', '--arch', arch, ...options]
  const child = spawn('unshare', ['--user', '--mount', 'sh', '-c', 'echo >&3; read line; exec "$@"', 'sh', ...build], {
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  })
  const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')])
  await Promise.race([once(child.stdio[3]!, 'data'), ended])
  // The images have files of other users.
  for (const map of ['uid_map', 'gid_map']) writeFileSync(`/proc/${child.pid}/${map}`, `0 0 ${2 ** 32 - 1}`)
  child.stdin.end('\n')
  const [stdout, stderr, [code]] = await ended
  if (code !== 0) throw new Error(stderr)
  return JSON.parse(stdout)
}
