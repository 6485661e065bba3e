// Installs programs that must be on the machine, from Debian packages.
import { existsSync } from 'node:fs'
import { canInstall, install } from './debian-packages.ts'

/** Maps the path of each program to the Debian package that contains it. */
export type Programs = Readonly<Record<string, string>>

// Debian's /bin and /sbin are links into /usr on some machines, and separate folders on others.
const present = (path: string): boolean =>
  existsSync(path) || existsSync(path.replace('/usr/sbin/', '/usr/bin/')) || existsSync(path.replace('/usr', ''))

/** Installs missing packages. Throws an error with their names when it cannot. */
export async function installPrograms(programs: Programs, log: (line: string) => void): Promise<void> {
  const missing = Object.entries(programs).flatMap(([program, name]) => (present(program) ? [] : [name]))
  if (missing.length === 0) return
  const line = `apt-get install ${missing.join(' ')}`
  if (!canInstall()) throw new Error(`missing on this machine: ${missing.join(', ')}; on Debian, as root: ${line}`)
  log(line)
  await install(missing)
}
