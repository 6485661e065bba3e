// What a light node uses while it follows a chain, as a process and in the page. The long run takes an hour.
import { readdir, readFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import type { NodeRow } from '../../sdk/model/node-rows.ts'
import { commandLine, realNodes, testnetYaml } from '../local/command-line.ts'
import { type Chromium, type Page, requireChromium, startChromium } from '../support/chromium.ts'
import { scrape } from '../support/metrics.ts'
import { printedAddress, visitorOf } from '../web/visitor.ts'
import { cpuSeconds, memory } from './process-usage.ts'
import type { Bench, Row } from './row.ts'

const minutesOf = { short: 2, long: 60 }
const MIB = 1_048_576

const followedYaml = `${testnetYaml('followed', { miner: 2 }, '{ blockInterval: 2s }')}    - { name: light, role: light }\n`

interface Usage {
  readonly height: number
  readonly cpuSeconds: number
  readonly bytes: number
  readonly anonymousMiB: number
}

export const following: Bench = async ({ long, say }) => {
  const minutes = long ? minutesOf.long : minutesOf.short
  await using cleanup = new AsyncDisposableStack()
  const cli = cleanup.adopt(commandLine(realNodes), ({ remove }) => remove())
  await cli.up(followedYaml)
  const open = cleanup.adopt(cli.start(['open', '--no-browser', '--port', '0']), ({ child }) => void child.kill())
  const chromium = cleanup.adopt(await startChromium(requireChromium()), ({ close }) => close())
  const page = await chromium.open((await printedAddress(open)).href)
  // Behind another tab the page is not painted.
  await (await chromium.open('data:,')).look({ width: 390 })
  const light = (JSON.parse((await cli.run('nodes', '-o', 'json')).stdout) as NodeRow[]).find(
    ({ role }) => role === 'light',
  )!
  const measure = async () => ({ page: await ofPage(chromium, page), process: await ofProcess(light) })
  const first = await measure()
  let last = first
  for (let minute = 1; minute <= minutes; minute++) {
    await delay(60_000)
    last = await measure()
    say(`minute ${minute}: ${JSON.stringify(last)}`)
  }
  return (['process', 'page'] as const).flatMap(column =>
    rowsOf(first[column], last[column], minutes).map(row => ({ ...row, column })),
  )
}

const rowsOf = (first: Usage, last: Usage, minutes: number): Row[] => [
  { name: `blocks followed in ${minutes} minutes`, value: last.height - first.height, unit: '' },
  { name: 'processor time', value: last.cpuSeconds - first.cpuSeconds, unit: 's' },
  { name: 'sent and received', value: (last.bytes - first.bytes) / MIB, unit: 'MiB' },
  { name: 'anonymous memory at the start', value: first.anonymousMiB, unit: 'MiB' },
  { name: 'anonymous memory at the end', value: last.anonymousMiB, unit: 'MiB' },
]

async function ofProcess({ pid, url }: NodeRow): Promise<Usage> {
  const read = await scrape(url)
  const bytes = (direction: string): number => read('trellis_node_protocol_bytes_total', { direction })
  const { head } = (await (await fetch(`${url}/status`)).json()) as { head: { height: number } }
  return { height: head.height, bytes: bytes('in') + bytes('out'), ...(await ofPid(pid!)) }
}

/**
 * Returns the usage of the whole tab, whose process is the one with a worker. Binary messages count as traffic, because
 * only the connections to nodes have them.
 */
async function ofPage(chromium: Chromium, page: Page): Promise<Usage> {
  const [, height] = await visitorOf(() => page).shows('#light', /Head ([1-9]\d*)/)
  for (const pid of await chromium.pids())
    if (await hasWorker(pid)) return { height: Number(height), bytes: page.binaryBytes(), ...(await ofPid(pid)) }
  throw new Error('no process of Chromium has a worker')
}

const ofPid = async (pid: number) => ({
  cpuSeconds: await cpuSeconds(pid),
  anonymousMiB: (await memory(pid)).anonymous,
})

async function hasWorker(pid: number): Promise<boolean> {
  // Processes and threads may end meanwhile.
  const threads = await readdir(`/proc/${pid}/task`).catch(() => [])
  const names = await Promise.all(threads.map(id => readFile(`/proc/${pid}/task/${id}/comm`, 'utf8').catch(() => '')))
  return names.some(name => name.startsWith('DedicatedWorker'))
}
