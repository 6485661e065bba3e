// The files that a program of this machine needs in an otherwise empty image. The Dockerfile copies this module
// without others.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { machine } from 'node:os'
import { basename, dirname, join } from 'node:path'

/**
 * Tells whether a library is glibc's dynamic loader. We start it by its path, because the kernel would look for it in
 * the client's image.
 */
export const isLoader = (library: string): boolean => basename(library).startsWith('ld-')

/** Returns the libraries and the loader of a program that is linked with glibc, and nothing for any other. */
export function linkedLibraries(program: string): string[] {
  // With this variable the loader lists the libraries instead of running the
  // program: `libmnl.so.0 => /lib/... (0x...)`.
  const { stdout } = spawnSync(program, ['--version'], { env: { LD_TRACE_LOADED_OBJECTS: '1' }, encoding: 'utf8' })
  return stdout?.match(/(?<=\s)\/\S+(?= \(0x| =>)/g) ?? []
}

/**
 * Returns a map from the path of each library in an image to its path on this machine. This machine may find a library
 * through /etc/ld.so.cache, which the image lacks. So the libraries go beside the C library, where the loader always
 * looks.
 */
export function placeLibraries(libraries: readonly string[]): Map<string, string> {
  const libc = libraries.find(library => basename(library).startsWith('libc.so'))
  const place = (library: string) => (libc && !isLoader(library) ? join(dirname(libc), basename(library)) : library)
  return new Map(libraries.map(library => [place(library), library]))
}

/**
 * Returns the files that an image needs to apply link rules: the programs, their libraries, and tc's tables of delay
 * distributions. The map leads from the path in the image to the path on this machine. Returns undefined if one of the
 * programs is not installed.
 */
export function kernelToolFiles(): Map<string, string> | undefined {
  const tables = [`/usr/lib/${machine()}-linux-gnu/tc`, '/usr/lib/tc', '/usr/lib64/tc'].filter(existsSync)
  const files = new Map(tables.map(path => [path, path]))
  for (const name of ['nft', 'tc', 'ip', 'nsenter', 'unshare']) {
    const program = ['/usr/sbin', '/sbin', '/usr/bin', '/bin'].map(path => join(path, name)).find(existsSync)
    if (program === undefined) return undefined
    files.set(`/usr/sbin/${name}`, program)
    for (const [path, from] of placeLibraries(linkedLibraries(program))) files.set(path, from)
  }
  return files
}
