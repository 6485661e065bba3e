// A partition of real nodes and its heal, seen live in the dashboard that started it.
// @module-tag full
// @module-tag judging
import { join, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { ListedRuns } from '../../local/state/runs.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { cutsFile, RealTestnet } from './real-testnet.ts'
import { TmuxScreen, tmuxMissing } from './tmux.ts'

const missing = tmuxMissing()
if (missing) console.log(`skipped, a partition in the dashboard: ${missing}`)
const program = resolve(import.meta.dirname, '../../dist/trellis.js')

test.skipIf(missing)('starts a partition of real nodes and shows it and its heal', async () => {
  const { root, remove } = temporaryRoot()
  let testnet: RealTestnet | undefined
  let screen: TmuxScreen | undefined
  try {
    testnet = await RealTestnet.up(root, 'real')
    const file = testnet.file('cut.yaml', cutsFile('another', [{ name: 'split', atSeconds: 0, forSeconds: 10 }]))
    const env = { TRELLIS_HOME: root, TERM: 'xterm-256color', NO_COLOR: '' }
    // The cursor is in the middle of a line, as when the prompt appears after the command was typed.
    const command = `printf 'typed ahead '; ${process.execPath} ${program} watch real`
    screen = await TmuxScreen.start(command, env, { columns: 110, rows: 32 })
    await screen.shows(/^ trellis this machine › real +● live[\s\S]*4\/4 ready[\s\S]*── one chain/)
    await screen.type(`:run ${file}`)
    await screen.shows(/run \S+cut\.yaml on real\?/)
    await screen.keys('y')
    await screen.shows(/── experiments 1[\s\S]*halves/)
    await screen.keys('Escape')

    const isCut =
      /2 chains after height \d+, in the partition split[\s\S]* █+ +2 on[\s\S]* ▓+ +2 on[\s\S]*▲ split active, \d+ s left, cuts 2 from 2/
    const cut = await screen.until('two sides, the same in the band and in the table', text => {
      const inTable = ({ name, branch }: Member) => new RegExp(` ${name} .* ${branch} +\\w{8} `).test(text)
      return isCut.test(text) && bandOf(text).every(inTable)
    })
    expect(
      bandOf(cut)
        .map(({ name }) => name)
        .sort(),
    ).toEqual(['boot-0', 'miner-0', 'miner-1', 'miner-2'])

    await screen.shows(/ included +[\d.]+\/s .* inclusion p99 +[≥\d]/s)
    await screen.shows(/── one chain/)
    await screen.shows(/ halves \w+ .*x shows the findings/)
    // A busy machine makes the run inconclusive, and the dashboard must show that as well.
    const result = new ListedRuns(join(root, 'real')).read().ended.at(-1)?.readVerdict()?.result
    expect(result).toBeOneOf(['passed', 'inconclusive'])
    await screen.keys('x')
    await screen.shows(new RegExp(`halves +. ${result}.*── findings.*Safety: ● No fork.*── timeline`, 's'))
    await screen.shows(/split begins[\s\S]*split ends[\s\S]*the faults are over/)
  } finally {
    await screen?.close()
    await testnet?.down()
    remove()
  }
})

interface Member {
  readonly name: string
  readonly branch: string
}

/** The nodes that the band of a screen lists, each with its branch. */
function bandOf(text: string): Member[] {
  const sides = [...text.matchAll(/^ (\w{4}) [█▓]+ .*at +\d+ {2}(.*)$/gm)]
  return sides.flatMap(([, branch = '', names = '']) =>
    names
      .trim()
      .split(' ')
      .map(name => ({ name, branch })),
  )
}
