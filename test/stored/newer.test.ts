// What a newer release has stored is refused with its cause, and stays as it is.
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { callCommand } from '../local/call-command.ts'
import { checksumsIn, unpackSpecimen } from './specimens.ts'

const cli = unpackSpecimen('f27f74ee2-data')
afterAll(() => cli.remove())

const header = { version: 99, writtenBy: { release: '9.0.0', build: 'f00d' } }
const REFUSAL = /was written by a newer Trellis \(release 9\.0\.0, build f00d\).*; upgrade Trellis to open it/
const RUN = 'runs/20270109-234209-cut'
const JOURNAL_ONLY = 'runs/20270109-234147-cut'

function makeNewer(path: string): void {
  const file = join(cli.folder, path)
  const fields = JSON.stringify(header).slice(1, -1)
  const text = readFileSync(file, 'utf8')
  const hasVersion = /^(.{0,40}|\{\s*)"version":/.test(text)
  writeFileSync(file, hasVersion ? text.replace(/"version": ?\d+/, fields) : text.replace('{', `{${fields},`))
}

for (const file of [`${RUN}/journal.jsonl`, `${RUN}/verdict.json`, `${JOURNAL_ONLY}/journal.jsonl`]) makeNewer(file)
for (const file of ['record.json', 'shard-1.json', 'found/search.json', '../state/tiny/testnet.json']) makeNewer(file)
execFileSync('tar', ['-xzf', 'saved.tgz'], { cwd: cli.folder })
makeNewer('manifest.json')
execFileSync('tar', ['-czf', 'saved.tgz', 'manifest.json', 'nodes'], { cwd: cli.folder })

const everything = () => checksumsIn(dirname(cli.folder))
const before = everything()

test.each([
  'up tiny.yaml --detach',
  'up --from saved.tgz --name other --detach',
  'down tiny',
  'down',
  'status tiny',
  'save tiny again.tgz',
  'chaos run cut.yaml',
  `chaos judge ${RUN}`,
  `chaos judge ${JOURNAL_ONLY}`,
  'chaos judge record.json',
  'chaos judge runs/20270109-234241-cut --record record.json',
  'chaos judge runs/20270109-234241-cut --report-json shard-1.json',
  'chaos merge shard-1.json shard-2.json',
  'chaos run suite --on tiny.yaml --simulated --seed 1 --shard 1/2 --rerun shard-1.json',
  'explore tiny.yaml --simulated --out found --resume',
  'explore tiny.yaml --simulated --out found',
])('`%s` is refused', async line => {
  const words = line.split(' ')
  // A search first looks for the simulator, which is a program of the build.
  const { code, stderr } = await (words[0] === 'explore' ? cli.run(...words) : callCommand(cli, ...words))
  expect([code, stderr]).toEqual([3, expect.stringMatching(REFUSAL)])
  expect(stderr).not.toContain('damaged')
  expect(everything()).toEqual(before)
})

test('`status` names the testnet', async () => {
  expect((await callCommand(cli, 'status')).stderr).toMatch(new RegExp(`tiny/testnet.json ${REFUSAL.source}`))
})

test('`chaos list` has the run with its result', async () => {
  const { stdout } = await callCommand(cli, 'chaos', 'list')
  expect(stdout).toMatch(new RegExp(`^20270109-234209-cut .* Failed .*${REFUSAL.source}`, 'm'))
})

test.each([
  [RUN, 'Failed: the chain forked'],
  [JOURNAL_ONLY, 'Passed: '],
])('`chaos report` shows the stored verdict and report of %s', async (folder, sentence) => {
  const page = `${sentence[0]}.html`
  const { code, stdout, stderr } = await callCommand(cli, 'chaos', 'report', folder, '--report', page)
  expect([code, stdout, stderr]).toEqual([0, expect.stringContaining(sentence), expect.stringMatching(REFUSAL)])
  expect(cli.read(page)).toBe(cli.read(`${folder}/report.html`))
})

test("`up` refuses a node's data before it changes the testnet's folder", async () => {
  const own = unpackSpecimen('f27f74ee2-data')
  const file = join(own.home, 'tiny/nodes/miner-1/data/.trellis-host/version.json')
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, JSON.stringify(header))
  const kept = checksumsIn(own.home)
  const { code, stderr } = await callCommand(own, 'up', 'tiny.yaml', '--detach')
  const left = checksumsIn(own.home)
  await own.remove()
  expect([code, stderr, left]).toEqual([3, expect.stringMatching(REFUSAL), kept])
})
