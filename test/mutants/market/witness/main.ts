// `node test/mutants/market/witness/main.ts` shows each bug without Trellis, and tests the sound module.
// The log of the tests tells what the bugs are, so it is printed only if one fails.
import { cp, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { $ } from 'zx'
import { runGo } from '../../../../foundation/programs/go-tool.ts'
import { BUILD_FLAGS, writeMarketSources } from '../../../clients/marketd.ts'
import { marketBugs } from '../bugs.ts'

await using folder = await mkdtempDisposable(join(tmpdir(), 'trellis-market-'))
await writeMarketSources(folder.path)
await cp(import.meta.dirname, folder.path, { recursive: true })
await runGo(folder.path, 'test', '-c', '-vet=off', ...BUILD_FLAGS, '-o', 'witnesses', '.')
const { stdout: log } = await $({ cwd: folder.path, quiet: true })`./witnesses -test.v -test.timeout 1h`

const passed = (test: string): boolean => log.includes(`--- PASS: ${test} `)
const results = [
  ...marketBugs.map(({ name, symptom }) => ({ name, isProved: passed(`TestBugs/${name}/${symptom}`) })),
  { name: 'the sound module', isProved: passed('TestSoundModule') },
]
for (const { name, isProved } of results) console.log(`${name}: ${isProved ? 'proved' : 'has no witness'}`)
if (!results.every(({ isProved }) => isProved)) process.exitCode = 1
