// `npm run install-cli [-- --project DIR]` makes the package from this clone, and installs it for the user or into a project
// (docs/start/install.md).
import { accessSync, constants, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { $, ProcessOutput } from 'zx'
import { shellLine } from '../foundation/text/command-line.ts'
import { findInPath } from '../sdk/shell-line.ts'
import { writePackage } from './package.ts'
import { printProgress } from './progress-lines.ts'

const root = join(import.meta.dirname, '..')
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }
const ARCHIVE = `trellis-${version}.tgz`
const QUIET = ['--no-audit', '--no-fund', '--loglevel=error', '--prefer-offline']
/** npm would damage the node_modules of a project that has one of these files. */
const otherManagers = { 'pnpm-lock.yaml': 'pnpm', 'yarn.lock': 'yarn', 'bun.lock': 'bun' }

const run = $({ quiet: true, stdio: ['ignore', 'pipe', 'pipe'] })

let step = ''
function begin(next: string): void {
  step = next
  console.error(`trellis: ${step} ...`)
}

/** Returns whether the user may write to the folder, or create it. */
function isWritable(folder: string): boolean {
  if (!existsSync(folder)) return isWritable(dirname(folder))
  try {
    accessSync(folder, constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** Writes the package into the folder, and returns its path. */
async function writeArchive(folder: string, namesClone: boolean): Promise<string> {
  begin('building the package')
  const archive = join(folder, ARCHIVE)
  await writePackage(archive, { namesClone })
  return archive
}

async function tryCommand(command: string): Promise<void> {
  begin('starting it once')
  await run`${command} --version`
}

/** Installs into npm's global folder, or below ~/.local if that is not the user's. Returns what to tell the user. */
async function installForUser(): Promise<string> {
  const global = (await run`npm prefix --global`).stdout.trim()
  const isOwn = ['bin', 'lib/node_modules'].every(folder => isWritable(join(global, folder)))
  const prefix = isOwn ? global : join(homedir(), '.local')
  const folder = mkdtempSync(join(tmpdir(), 'trellis-install-'))
  try {
    const archive = await writeArchive(folder, true)
    begin(`installing it in ${prefix}`)
    await run`npm install --global --prefix ${prefix} --ignore-scripts ${QUIET} ${archive}`
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
  const command = join(prefix, 'bin/trellis')
  await tryCommand(command)
  const path = `Your shell does not find it yet. Run this line, and add it to your shell's profile:

    export PATH=${shellLine(dirname(command))}:"$PATH"
`
  return [
    `Installed Trellis ${version} as ${command}.`,
    ...(findInPath('trellis', process.env) === command ? [] : [path]),
    'Next: `trellis demo`, or `trellis check` to see what this machine can do.',
    `To remove it: ${shellLine('npm', 'uninstall', '--global', '--prefix', prefix, 'trellis')}`,
  ].join('\n')
}

/**
 * Adds the package to a project. The archive stays there, because its package.json names it. Returns what to tell the
 * user.
 */
async function installInProject(project: string): Promise<string> {
  if (project === root) throw new Error('--project names the clone itself; name the folder of your own project')
  mkdirSync(project, { recursive: true })
  await writeArchive(project, false)
  const [, manager] = Object.entries(otherManagers).find(([file]) => existsSync(join(project, file))) ?? []
  if (manager) return `The project uses ${manager}. In ${project}, run: ${manager} add -D ./${ARCHIVE}`
  begin(`installing it in ${project}`)
  await run({ cwd: project })`npm install --prefix ${project} --save-dev ${QUIET} ./${ARCHIVE}`
  await tryCommand(join(project, 'node_modules/.bin/trellis'))
  return `Installed Trellis ${version} in ${project}. Keep the file ${ARCHIVE} there, because package.json names it.
Next, in that folder: \`npx trellis demo\`, or \`import { start } from 'trellis'\`.`
}

try {
  const { project } = parseArgs({ options: { project: { type: 'string' } } }).values
  printProgress(() => step)
  // npm runs scripts in the clone, and names the folder in which the user typed the command.
  const installing = project ? installInProject(resolve(process.env.INIT_CWD ?? '', project)) : installForUser()
  console.log(await installing)
} catch (error) {
  const reason = (error instanceof ProcessOutput && error.stderr.trim()) || (error as Error).message
  console.error(`✗ Trellis was not installed: ${reason}\nUsage: npm run install-cli [-- --project DIR]`)
  process.exitCode = 3
}
