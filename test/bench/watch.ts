// The CPU time of `trellis watch` on 50 nodes in a real terminal, beside that of an older build on the same nodes.
// The nodes are those of test/fixtures/many-nodes.ts, which make two blocks a second, so nearly every row changes in every frame.
import { resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { ManyNodes } from '../watch/many-nodes.ts'
import { type Size, TmuxScreen } from '../watch/tmux.ts'
import { cpuSeconds } from './process-usage.ts'
import { against, type Bench, type Row } from './row.ts'
import { checkoutOf } from './versus/builds.ts'

/** In this commit, Ink only printed lines that our own code had laid out. */
const OLD_COMMIT = 'c404069c'
const NODES = 50
const sizes: readonly Size[] = [
  { columns: 80, rows: 24 },
  { columns: 160, rows: 50 },
]

export const watchBench: Bench = async ({ long, say }) => {
  const checkouts = { old: await checkoutOf(OLD_COMMIT), current: resolve(import.meta.dirname, '../..') }
  const rows: Row[] = []
  for (const size of sizes) {
    say(`${size.columns}x${size.rows}`)
    rows.push(...(await compareWatch(checkouts, size, long ? 180 : 60)))
  }
  return rows
}

/** Runs the dashboards of both checkouts at the same time, so that they get the same data and the same machine. */
async function compareWatch(
  checkouts: { readonly old: string; readonly current: string },
  size: Size,
  seconds: number,
): Promise<Row[]> {
  await using cleanup = new AsyncDisposableStack()
  const { root } = cleanup.adopt(temporaryRoot(), ({ remove }) => remove())
  cleanup.adopt(await ManyNodes.start(root, 'watched', NODES), nodes => nodes.stop())
  const env = { TRELLIS_HOME: root, TERM: 'xterm-256color', NO_COLOR: '' }

  const measure = async (checkout: string) => {
    const command = `${process.execPath} --min-semi-space-size=16 ${checkout}/dist/trellis.js watch`
    const screen = cleanup.adopt(await TmuxScreen.start(command, env, size), each => each.close())
    await screen.shows(/● live[\s\S]*❯ boot-0/)
    const pid = await screen.program()
    const starting = await cpuSeconds(pid)
    await delay(seconds * 1_000)
    return { starting, watching: (await cpuSeconds(pid)) - starting }
  }
  const [old, current] = await Promise.all([measure(checkouts.old), measure(checkouts.current)])

  const subject = `CPU time of \`watch\` on ${NODES} nodes at ${size.columns}x${size.rows}`
  const common = { unit: 's', aim: '<= 1.2 x', note: `the floor is commit ${OLD_COMMIT}` }
  return [
    against(old.starting, { name: `${subject}, until it shows them`, value: current.starting, ...common }),
    against(old.watching, { name: `${subject}, in the next ${seconds} s`, value: current.watching, ...common }),
  ]
}
