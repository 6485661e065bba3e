// A *specimen* is an archive of what a release has stored or documented. Never make one again: the tests would then
// open the data of a later release. Add new archives for each release instead (docs/reference/stored-formats.md).
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, renameSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'

const checksums = {
  'c404069c-data': '767f102827c1656b2c79794ab93d22c79da5a383613552aa6122a5c8d820b2a6',
  'f27f74ee2-data': '1f8112d0a59d7d69f290806e5bab256429eaa14d0c2786eda4350b4558a66c11',
  'f27f74ee2-documented': '8964734798fa15255e557cc42b8f49e2a0a3a07cfbb49460e04bd0fada0ca42e',
}
export type Specimen = keyof typeof checksums

/** Returns a command line whose folder has the files of the specimen, and whose runs and testnets are those in it. */
export function unpackSpecimen(name: Specimen, env: NodeJS.ProcessEnv = {}): CommandLine {
  const archive = join(import.meta.dirname, '../fixtures/stored', `${name}.tar.gz`)
  if (hash('sha256', readFileSync(archive)) !== checksums[name])
    throw new Error(`${archive} has changed; restore it, and add an upgrade step if its data no longer opens`)
  const cli = commandLine({ ...realNodes, TRELLIS_RUNS: 'runs', ...env })
  execFileSync('tar', ['-xzf', archive, '-C', cli.folder])
  if (existsSync(join(cli.folder, 'home'))) renameSync(join(cli.folder, 'home'), cli.home)
  return cli
}

/** Returns the checksum of each file below the folder, by its path. */
export function checksumsIn(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(file =>
    statSync(join(folder, file)).isFile(),
  )
  return Object.fromEntries(files.map(file => [file, hash('sha256', readFileSync(join(folder, file)))]))
}
