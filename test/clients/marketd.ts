// Builds the Cosmos example chain with the module of test/mutants/market, once per machine. Only benchmarks use it.
import { createHash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { $ } from 'zx'
import { createOnce } from '../../foundation/exclusively.ts'
import { goVersion } from '../../foundation/programs/build-cache.ts'
import { cacheFolder, toolPrefix } from '../../foundation/programs/cache-folder.ts'
import { type FoundTool, runGo } from '../../foundation/programs/go-tool.ts'
import { pythonWith } from '../support/python-library.ts'

const PROGRAM = 'marketd'
const exampleFolder = join(import.meta.dirname, '../../examples/cosmos/exampled')
const marketFolder = join(import.meta.dirname, '../mutants/market')
/** What the build adds to the example. */
const marketParts = ['market.go', 'x', 'bugs', 'proto']

/** Several times the duration of a cold build, as the machine may be busy. */
const MAX_BUILD_MS = 45 * 60_000
/** They are those of `exampled`, so that both builds share Go's cache. */
export const BUILD_FLAGS = ['-trimpath', '-ldflags', '-s -w -checklinkname=0']

/** The market follows this entry in the example's list of modules. */
const LAST_MODULE = 'configurator.TxModule(),'

/** The Go modules whose .proto files ours import, each with the folder of those files. */
const protoImports = [
  ['github.com/cosmos/cosmos-sdk', 'proto'],
  ['github.com/cosmos/cosmos-proto', 'proto'],
  ['github.com/cosmos/gogoproto', '.'],
  ['github.com/grpc-ecosystem/grpc-gateway', 'third_party/googleapis'],
] as const

const protoPlugins = [
  'github.com/cosmos/gogoproto/protoc-gen-gocosmos',
  'github.com/grpc-ecosystem/grpc-gateway/protoc-gen-grpc-gateway',
]

/** Returns the program from the cache, or built now. `missing` says why there is none. Calls `log` before a build. */
export async function marketProgram(log: (line: string) => void): Promise<FoundTool> {
  const go = await goVersion()
  if (go === null) return { missing: `there is no Go to build ${PROGRAM}`, fix: 'install Go (https://go.dev/dl)' }
  const folder = join(cacheFolder(), toolPrefix(PROGRAM, hashOfSources()) + go)
  const problem = await createOnce(folder, MAX_BUILD_MS, async partial => {
    log(
      `building ${PROGRAM} with ${go}, once for this machine: a minute after exampled, and otherwise 5 minutes or more`,
    )
    const sources = join(partial, 'sources')
    await mkdir(sources, { recursive: true })
    await writeMarketSources(sources)
    await runGo(sources, 'build', ...BUILD_FLAGS, '-o', join(partial, PROGRAM), '.')
    await rm(sources, { recursive: true })
  })
  return problem ? { missing: `${PROGRAM} could not be built: ${problem}` } : { program: join(folder, PROGRAM) }
}

function hashOfSources(): string {
  const files = [
    ...globSync('**/{*.go,go.*}', { cwd: exampleFolder }).map(file => join(exampleFolder, file)),
    ...globSync('**/*.{go,proto}', { cwd: marketFolder, exclude: ['witness'] }).map(file => join(marketFolder, file)),
  ]
  const hash = createHash('sha256')
  for (const file of files.sort()) hash.update(readFileSync(file))
  return hash.digest('hex').slice(0, 8)
}

/** Fills an empty folder with a Go module: the example, the market, and the code of its .proto files. */
export async function writeMarketSources(folder: string): Promise<void> {
  await cp(exampleFolder, folder, { recursive: true })
  for (const part of marketParts) await cp(join(marketFolder, part), join(folder, part), { recursive: true })
  const appFile = join(folder, 'app.go')
  const app = await readFile(appFile, 'utf8')
  if (!app.includes(LAST_MODULE))
    throw new Error(
      `app.go of ${exampleFolder} no longer has "${LAST_MODULE}"; change LAST_MODULE in ${import.meta.filename}`,
    )
  await writeFile(appFile, app.replace(LAST_MODULE, `${LAST_MODULE} withMarket,`))
  await generateProtobufCode(folder)
}

async function generateProtobufCode(folder: string): Promise<void> {
  const python = await pythonWith('grpcio-tools')
  if ('missing' in python) throw new Error(`protoc needs Python: ${python.missing}`)
  // The example's go.mod decides the versions of the plugins. With -mod=mod, Go adds the modules that only they import.
  await runGo(folder, 'build', '-mod=mod', ...BUILD_FLAGS, '-o', 'plugins/', ...protoPlugins)
  const includes = ['-Iproto']
  for (const [module, path] of protoImports) {
    const { Dir }: { Dir: string } = JSON.parse(await runGo(folder, 'mod', 'download', '-json', module))
    includes.push(`-I${join(Dir, path)}`)
  }
  const outputs = [
    '--plugin=plugins/protoc-gen-gocosmos',
    '--plugin=plugins/protoc-gen-grpc-gateway',
    '--gocosmos_out=plugins=grpc:.',
    '--grpc-gateway_out=.',
  ]
  // The plugins take one protobuf package at a time.
  for (const pattern of ['proto/bazaar/market/v1/*', 'proto/bazaar/market/module/v1/*']) {
    const files = globSync(pattern, { cwd: folder })
    await $({ cwd: folder, quiet: true })`${python.program} -m grpc_tools.protoc ${includes} ${outputs} ${files}`
  }
  // They write into the folder of the import path.
  await cp(join(folder, 'example.org/exampled'), folder, { recursive: true })
}
