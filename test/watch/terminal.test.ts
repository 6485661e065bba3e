// `trellis watch` and the terminal around it: Ctrl-Z and `fg`, pasted files, a terminal that goes away or says no size.
// @module-tag full
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { identityOf } from '../../local/state/process-identity.ts'
import { memory } from '../bench/process-usage.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { ManyNodes } from './many-nodes.ts'
import { TmuxScreen, tmuxMissing } from './tmux.ts'

const missing = tmuxMissing()
if (missing) console.log(`skipped, the dashboard and its terminal: ${missing}`)
const trellis = resolve(import.meta.dirname, '../../bin/trellis')

const { root, remove } = temporaryRoot()
let nodes: ManyNodes
const screens: TmuxScreen[] = []
beforeAll(async () => {
  if (!missing) nodes = await ManyNodes.start(root, 'quick', 12)
})
afterEach(async () => {
  for (const screen of screens.splice(0)) await screen.close()
})
afterAll(async () => {
  await nodes?.stop()
  remove()
})

async function watch(command = `${trellis} watch; echo ended with $?`): Promise<TmuxScreen> {
  const env = { TRELLIS_HOME: root, TERM: 'xterm-256color', NO_COLOR: '' }
  const screen = await TmuxScreen.start(command, env, { columns: 100, rows: 30 })
  screens.push(screen)
  await screen.shows(dashboard)
  return screen
}
const dashboard = /^ trellis .*● live\n[\s\S]*❯ boot-0[\s\S]*q quit/m
const onScreen = { alternate: true, cursor: false }
const shell = { alternate: false, cursor: true }
const becomes = (screen: TmuxScreen, modes: typeof shell): Promise<void> =>
  vi.waitFor(async () => expect(await screen.modes()).toEqual(modes), { timeout: 30_000 })

describe.skipIf(missing)('stopped and continued', () => {
  test('Ctrl-Z gives the shell a terminal as it was, and fg the dashboard in the new size', async () => {
    const screen = await watch()
    await becomes(screen, onScreen)
    await screen.keys('C-z')
    await screen.shows(/Stopped.*\n\$/)
    await becomes(screen, shell)
    // It is typed into a terminal that echoes, and nothing is drawn over it.
    await screen.type('echo $((40 + 2)); stty -a | grep -c " echo .* icanon\\| icanon .* echo "')
    await screen.shows(/\$ echo \$\(\(40 \+ 2\)\)[\s\S]*\n42\n[\s\S]*\$/)
    await screen.resize({ columns: 140, rows: 40 })
    await screen.type('clear; fg')
    const back = await screen.shows(dashboard)
    expect(back.split('\n')[0]).toHaveLength(139)
    await becomes(screen, onScreen)
    await screen.keys('j')
    await screen.shows(/❯ miner-0/)
    await screen.keys('q')
    await screen.shows(/\$/)
    await becomes(screen, shell)
  })

  test('stops and continues by signals, and draws over the output of other programs', async () => {
    const screen = await watch()
    const pid = await screen.program()
    process.kill(pid, 'SIGTSTP')
    await screen.shows(/Stopped/)
    await becomes(screen, shell)
    // In the background it does not touch the terminal.
    process.kill(pid, 'SIGCONT')
    await screen.type('clear; echo $((40 + 2))')
    // Perhaps with a word of the shell about the job.
    await screen.shows(/^42\n(.*\n)?\$/)
    await becomes(screen, shell)
    await screen.type('fg')
    await screen.shows(dashboard)
    const tty = (await screen.tmux('display-message', '-p', '#{pane_tty}')).trim()
    writeFileSync(tty, '\u001b[2J\u001b[?25h\u001b[Hanother program')
    await screen.shows(/another program/)
    process.kill(pid, 'SIGCONT')
    await screen.until('the dashboard alone', text => dashboard.test(text) && !text.includes('another program'))
    await becomes(screen, onScreen)
    await screen.keys('j')
    await screen.shows(/❯ miner-0/)
  })

  test('ignores Ctrl-Z when no shell could continue it', async () => {
    const screen = await watch(`exec ${trellis} watch`)
    await screen.keys('C-z')
    // Keys that are read together with ctrl-z are taken for pasted text.
    await vi.waitUntil(
      async () => {
        await screen.keys('j')
        return /❯ miner-/.test(await screen.text())
      },
      { timeout: 90_000, interval: 500 },
    )
  })
})

describe.skipIf(missing)('a pasted file', () => {
  /** Quits, starts an experiment, aborts, stops; with keys, an end mark, and what only looks like the beginning of one. */
  const dangerous = 'q\rr\ry\n:quit\n\u0003\u0004y\u001a\u001b[A\u001b[201~q\u001b[20\u0000\u009b2J'

  test.each([
    ['marked', true, [], /was ignored/, 'x', /no experiment has run yet/],
    ['unmarked', false, [], /was ignored/, 'x', /no experiment has run yet/],
    // ctrl-u clears the line.
    ['into a command', true, [':'], /^ :…/m, 'C-u', /^ :▏/m],
  ])('%s: it does nothing, and costs little', async (_name, marked, before, begun, key, effect) => {
    const screen = await watch()
    await screen.keys(...before)
    const pid = await screen.program()
    const { resident } = await memory(pid)
    await screen.paste(`${dangerous.repeat(100_000)}q`, { marked })
    await screen.shows(begun)
    // Keys that come while it is still pasted belong to it.
    await vi.waitUntil(
      async () => {
        for (const each of [...before, key]) await screen.keys(each)
        return effect.test(await screen.text())
      },
      { timeout: 90_000, interval: 200 },
    )
    expect((await memory(pid)).resident - resident).toBeLessThan(60)
    await screen.keys('Escape')
    await screen.shows(/● live\n[\s\S]*❯ (boot-0|quick) [\s\S]*q quit/)
    expect(await screen.program()).toBe(pid)
  })
})

describe.skipIf(missing)('a terminal', () => {
  test.each([
    ['that is closed', ''],
    ['that ends without a signal', 'setsid -w'],
  ])('%s ends it', async (_name, prefix) => {
    const file = join(root, 'pid')
    const command = `echo $$ > ${file}; exec ${trellis} watch`
    // Its input and output are the terminal, in any session.
    const screen = await watch(`${prefix} sh -c '${command}' < $(tty) > $(tty)`)
    const pid = Number(readFileSync(file, 'utf8'))
    expect(identityOf(pid)).toBeDefined()
    await screen.close()
    await vi.waitUntil(() => identityOf(pid) === undefined, { timeout: 30_000 })
  })

  test('of 20x5 shows the size that is needed, and only quitting works', async () => {
    const screen = await watch()
    await screen.resize({ columns: 20, rows: 5 })
    await screen.shows(/^20x5 is too small\nneeds 60x14; q quits\n/)
    await screen.keys('r', 'Enter', 'x')
    await screen.resize({ columns: 100, rows: 30 })
    await screen.shows(dashboard)
    await screen.resize({ columns: 20, rows: 5 })
    await screen.shows(/too small/)
    await screen.keys('q')
    await screen.shows(/ended with 0/)
  })

  test('that reports no size leaves no files open', async () => {
    const screen = await watch(`stty rows 0 cols 0; ${trellis} watch`)
    const pid = await screen.program()
    // Not sockets: it opens one more for each node whenever two of its requests overlap.
    const open = (): number =>
      readdirSync(`/proc/${pid}/fd`).filter(
        fd => statSync(`/proc/${pid}/fd/${fd}`, { throwIfNoEntry: false })?.isSocket() === false,
      ).length
    const heightOf = (text: string): number => Number(/height (\d+)/.exec(text)?.[1])
    const height = heightOf(await screen.text())
    await screen.until('two blocks', text => heightOf(text) > height + 2)
    const before = open()
    await screen.until('twelve more blocks', text => heightOf(text) > height + 12)
    expect(open()).toBeLessThan(before + 10)
  })
})
