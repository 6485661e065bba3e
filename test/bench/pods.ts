// The same verdict on one machine and in pods: the library of experiments twice over on four chains, and a sample of planted bugs.
// Rows are named CHAIN/EXPERIMENT. It starts a cluster of two machines, and runs each experiment in both worlds at the same time.
import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { buildSync } from 'esbuild'
import { parse } from 'yaml'
import type { Verdict } from '../../api/results/verdict.ts'
import { clients } from '../../clients/families/presets.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'
import { down, up } from '../cluster/cluster.ts'
import { asEnvironment, notOurMachinesWith } from '../cluster/given.ts'
import { prepared } from '../cluster/preparation.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { bugs } from '../mutants/bugs.ts'
import { experimentOf, testnetOf } from '../mutants/trial.ts'
import type { Bench, BenchOptions, Row } from './row.ts'

const root = join(import.meta.dirname, '../..')
const library = join(root, 'examples/chaos')
const NAME = 'worlds'
/** The sample has one bug for each finding that depends on the life cycle of processes or on the links. */
const SAMPLE = ['panics-at-shutdown', 'loses-final-blocks', 'hangs-once', 'refuses-deep-reorg', 'commits-with-half']

interface Document {
  readonly spec: Record<string, unknown>
}

interface Subject {
  readonly name: string
  /** Returns the spec of its Testnet, after it has written its scripts and loaded its image. */
  readonly spec: (cli: CommandLine, say: BenchOptions['say']) => Promise<object>
  readonly experiments: readonly (readonly [name: string, document: Document])[]
  /** A planted bug leaves its testnet broken, so it runs once. */
  readonly isPlanted?: true
}

const validators = [{ name: 'validator', role: 'validator', count: 4 }]
const nodeImage = async (): Promise<string> => (await import('../cluster/under-test.ts')).given.nodeImage

const withClient =
  (client: 'cometbft' | 'btcd', protocol: string): Subject['spec'] =>
  async (_, say) => {
    const { program, module } = clients[client]
    const found = await goProgram(program, module, say)
    const image = `trellis.test/${client}:built`
    if ('missing' in found) throw new Error(found.missing)
    await (await import('../cluster/client-image.ts')).loadClient(found, program, image)
    return { image, chain: { protocol, blockInterval: '1s' }, groups: validators }
  }

/** Copies a script to where the Testnet's file is, and returns the words that run it. */
const script = (cli: CommandLine, path: string): string[] => {
  const { outputFiles } = buildSync({
    entryPoints: [join(root, path)],
    bundle: true,
    format: 'esm',
    platform: 'node',
    write: false,
  })
  return ['{node}', `./${cli.file(basename(path).replace(/\.\w+$/, '.mjs'), outputFiles[0]!.text)}`]
}

const execChain: Subject['spec'] = async cli => {
  const [chain, watch, send] = ['chain', 'watch', 'send'].map(name => script(cli, `examples/clients/exec/${name}.mjs`))
  const exec = {
    command: [...chain!, '{name}', '{genesis}', '{host}', '{port.p2p}', '{port.api}', '{peers}'],
    watch: [...watch!, 'http://{host}:{port.api}'],
    submit: [...send!, 'http://{host}:{port.api}', '{transaction}'],
  }
  const groups = validators.map(group => ({ ...group, client: { exec } }))
  return {
    image: await nodeImage(),
    chain: { protocol: 'exec', blockInterval: '1s', promises: { finality: 'none' } },
    groups,
  }
}

/** The chain of test/mutants, with Node.js in the place of curl, which the image lacks. */
const planted =
  (bug: string): Subject['spec'] =>
  async cli => {
    const { spec } = testnetOf({ style: bugs[bug]!.style, bug, isDirect: true }) as {
      spec: { groups: { client: { env: object; exec: { command: string[]; keep: string[] } } }[] }
    }
    const ask = [...script(cli, 'test/mutants/ask.ts'), 'http://{host}:{port.api}']
    const groups = spec.groups.map(({ client: { env, exec }, ...group }) => {
      const command = [...script(cli, 'test/mutants/chain/main.ts'), ...exec.command.slice(2)]
      return {
        ...group,
        client: { env, exec: { command, watch: ask, submit: [...ask, '{transaction}'], keep: exec.keep } },
      }
    })
    return { ...spec, image: await nodeImage(), groups }
  }

function subjects(): Subject[] {
  const experiments = readdirSync(library)
    .filter(file => file.endsWith('.yaml'))
    .map(file => [basename(file, '.yaml'), parse(readFileSync(join(library, file), 'utf8'))] as const)
  const own = {
    chain: { blockInterval: '1s', finality: { checkpointInterval: 4 } },
    groups: [{ name: 'boot', role: 'bootstrap' }, ...validators],
  }
  return [
    { name: 'trellis', spec: async () => own, experiments },
    { name: 'cometbft', spec: withClient('cometbft', 'cometbft'), experiments },
    { name: 'btcd', spec: withClient('btcd', 'bitcoin'), experiments },
    { name: 'exec', spec: execChain, experiments },
    ...SAMPLE.map((bug): Subject => {
      const [experiment] = bugs[bug]!.caught
      const document = experimentOf({ style: bugs[bug]!.style, experiment, bug }) as Document
      // The experiment's own checks are removed, because they need a program of this machine.
      const { heal: _, ...spec } = document.spec
      return { name: bug, spec: planted(bug), experiments: [[experiment, { ...document, spec }]], isPlanted: true }
    }),
  ]
}

export const podsBench: Bench = async options => {
  const chosen = subjects()
    .map(each => ({
      ...each,
      experiments: each.experiments.filter(([name]) => options.only.test(`${each.name}/${name}`)),
    }))
    .filter(({ experiments }) => experiments.length > 0)
  if (chosen.length === 0) return []
  if (notOurMachinesWith(process.env) === undefined) return await compareAll(chosen, options)
  const state = process.env.TRELLIS_CLUSTER_STATE ?? `${cacheFolder()}/cluster-bench`
  try {
    // The code in test/cluster reads the cluster's address from the environment.
    Object.assign(
      process.env,
      asEnvironment(await prepared(await up({ state, nodes: 2, log: options.say }), options.say)),
    )
    return await compareAll(chosen, options)
  } finally {
    await down(state)
  }
}

async function compareAll(chosen: readonly Subject[], options: BenchOptions): Promise<Row[]> {
  await (await import('../cluster/chart.ts')).installed()
  const pairs: Pair[] = []
  for (const subject of chosen) pairs.push(...(await compare(subject, options)))
  const isSame = ({ results: [here, inPods] }: Pair): boolean => here === inPods && here !== NO_VERDICT
  const judged = pairs.filter(({ results }) => results.some(result => result !== UNFIT))
  return [
    ...[...Map.groupBy(judged, ({ name }) => name)].flatMap(([name, own]) =>
      [
        ...['one machine', 'pods'].map((column, world) => ({
          column,
          text: own.map(it => it.results[world]).join(', '),
        })),
        { column: 'same', text: own.every(isSame) ? 'yes' : '**no**' },
      ].map(cell => ({ name, value: own.filter(isSame).length, unit: '', ...cell })),
    ),
    {
      name: 'results that are the same',
      value: judged.filter(isSame).length,
      unit: `of ${judged.length}`,
      aim: 'all',
      note: `${pairs.length - judged.length} more runs did not fit their chain in either world`,
    },
  ]
}

const UNFIT = 'does not fit'
const NO_VERDICT = 'no verdict'

interface Pair {
  readonly name: string
  /** These are the results on one machine and in pods. A failure includes its finding. */
  readonly results: readonly string[]
}

async function compare(subject: Subject, { trials = 2, say }: BenchOptions): Promise<Pair[]> {
  const space = await (await import('../cluster/testnets.ts')).TestNamespace.create(`worlds-${subject.name}`)
  const cli = commandLine(realNodes)
  const places = [[], ['-n', space.name]]
  try {
    const header = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: NAME } }
    const testnet = cli.file('testnet.yaml', JSON.stringify({ ...header, spec: await subject.spec(cli, say) }))
    const start = async (): Promise<void> => {
      const starts = await Promise.all(
        places.map(place => cli.run('up', testnet, ...(place.length > 0 ? place : ['--detach']))),
      )
      for (const { code, stderr } of starts) if (code !== 0) say(`${subject.name} did not start: ${stderr}`)
    }
    await start()
    const pairs: Pair[] = []
    for (let round = 0; round < (subject.isPlanted ? 1 : trials); round++)
      for (const [experiment, document] of subject.experiments) {
        // A failure may leave the nodes unable to start.
        if (pairs.at(-1)?.results.some(result => result.startsWith('failed'))) {
          await Promise.all(places.map(place => cli.run('down', NAME, ...place)))
          await start()
        }
        const name = `${subject.name}/${experiment}`
        const file = cli.file(
          'experiment.yaml',
          JSON.stringify({ ...document, spec: { ...document.spec, testnet: NAME } }),
        )
        const runs = places.map(async (place, world) => {
          const report = cli.file(`verdict-${world}.json`, '')
          const flags = ['--report-json', report, ...place, ...(place.length > 0 ? ['--replace'] : [])]
          const { stdout, stderr } = await cli.run('chaos', 'run', file, ...flags)
          const { result, reason, cause } = JSON.parse(cli.read(report) || '{}') as Partial<Verdict>
          say(`${name}, ${world === 0 ? 'one machine' : 'pods'}: ${result ? `${result}: ${reason}` : stdout + stderr}`)
          if (!result) return / does not fit /.test(stdout + stderr) ? UNFIT : NO_VERDICT
          return result === 'failed' ? `failed (${cause?.finding})` : result
        })
        pairs.push({ name, results: await Promise.all(runs) })
      }
    return pairs
  } finally {
    await Promise.all([cli.remove(), space.remove()])
  }
}
