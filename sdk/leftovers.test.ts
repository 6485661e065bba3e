import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { draftOf, temporaryFolder } from '../local/state/temporary.ts'
import { removeLeftovers } from './leftovers.ts'

let home = ''
let work = ''
beforeEach(() => {
  const folder = mkdtempSync(join(tmpdir(), 'leftovers-'))
  home = join(folder, 'home')
  work = join(folder, 'work')
  mkdirSync(work)
  vi.stubEnv('TRELLIS_HOME', home)
  return () => {
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  }
})

/** Starts a process that has a temporary folder and a draft, and returns the function that kills it. */
async function startOwner() {
  const program = `
    import { writeFileSync } from 'node:fs'
    import { draftOf, temporaryFolder } from '${import.meta.resolve('../local/state/temporary.ts')}'
    writeFileSync(temporaryFolder('logs', '.').path + '/nodes.log', 'lines')
    writeFileSync(draftOf('saved.tgz').path, 'half')
    console.log('created')
    process.stdin.resume()`
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { cwd: work })
  onTestFinished(() => void child.kill())
  await once(child.stdout, 'data')
  return async () => {
    child.kill('SIGKILL')
    await once(child, 'exit')
  }
}

function changeNotes(change: (note: { owner: object }) => object) {
  for (const name of readdirSync(home)) {
    const file = join(home, name)
    writeFileSync(file, JSON.stringify(change(JSON.parse(readFileSync(file, 'utf8')))))
  }
}

test('leaves neither the thing nor its note after an orderly end', () => {
  {
    using folder = temporaryFolder('logs', work)
    using draft = draftOf(join(folder.path, 'file'))
    writeFileSync(draft.path, '')
    expect(readdirSync(home)).toHaveLength(2)
  }
  expect([readdirSync(work), readdirSync(home)]).toEqual([[], []])
})

test('removes the things of a process only after it was killed, and nothing with a similar name', async () => {
  const foreign = ['saved.tgz.4711', 'trellis-logs-0123456789ab']
  for (const name of foreign) writeFileSync(join(work, name), 'mine')
  const kill = await startOwner()
  await removeLeftovers()
  expect(readdirSync(work)).toHaveLength(4)
  await kill()
  expect(await removeLeftovers()).toEqual([])
  expect([readdirSync(work), readdirSync(home)]).toEqual([foreign, []])
})

test('does not take another process with the same pid for the owner', async () => {
  await (await startOwner())()
  changeNotes(note => ({ ...note, owner: { ...note.owner, pid: process.pid } }))
  await removeLeftovers()
  expect(readdirSync(work)).toEqual([])
})

test.for([
  ['of another machine', () => ({ machine: 'another' })],
  ['of a newer release', () => ({ version: 2 })],
  ['with a path that is not temporary', () => ({ thing: { kind: 'path', path: work } })],
] as const)('leaves a note %s alone', async ([, change]) => {
  await (await startOwner())()
  changeNotes(note => ({ ...note, ...change() }))
  await removeLeftovers()
  expect([readdirSync(work).length, readdirSync(home).length]).toEqual([2, 2])
})

test('gives a temporary folder although the state root cannot be written', () => {
  writeFileSync(home, '')
  temporaryFolder('logs', work).remove()
  expect(readdirSync(work)).toEqual([])
})

test('works for a user whose home folder cannot be found, as in a container with any user id', () => {
  const program = `
    import { homedir } from 'node:os'
    import { throws } from 'node:assert'
    import { removeLeftovers, temporaryFolder } from '${import.meta.resolve('./leftovers.ts')}'
    throws(homedir)
    temporaryFolder('logs', '.').remove()
    console.log(await removeLeftovers())`
  // Only root could become such a user, but a path that is too long has the same effect.
  const env = { HOME: '/home'.repeat(2_000) }
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program], { cwd: work, env })
  expect([output.toString(), readdirSync(work)]).toEqual(['[]\n', []])
})
