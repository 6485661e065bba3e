// Reads what the user passes to the library, by the same rules as the files of the command.

import { join } from 'node:path'
import { z } from 'zod'
import { formatPath, InputError, type Problem } from '../../api/parsing/errors.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { checkPlain, type ParsedDocument } from '../../api/parsing/parse.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import { duration } from '../../api/values/units.ts'
import { parseResources, type Resource } from '../../chaos/experiment/resources.ts'
import { writeTypedNumbers } from '../../foundation/json/typed-number.ts'
import { type ExperimentFile, experimentPath, readDocuments, readExperimentFile, refuse } from '../documents.ts'
import type { HostInput } from '../library/protocol.ts'
import { testnetKindIn } from '../presets.ts'

const text = z.string().optional()
export const withinSchema = duration({ min: '100ms', max: '24h' })
export const hostSettingsSchema = z.strictObject({
  cluster: z.union([z.boolean(), z.strictObject({ context: text, namespace: text, kubeconfig: text })]).optional(),
  simulated: z.union([z.boolean(), z.strictObject({ seed: z.string().min(1) })]).optional(),
  name: text,
  keep: z.enum(['never', 'on-failure', 'always']).optional(),
  within: withinSchema.optional(),
  from: text,
})

/** Checks the arguments of a call, because JavaScript callers have no type checker. @throws InputError */
export function checkArguments<T>(call: string, schema: z.ZodType<T>, value: unknown): T {
  const checked = checkPlain({ kind: call, schema }, value)
  if ('value' in checked) return checked.value
  throw new InputError(
    checked.violations.map(({ path, message, fix }) => ({ file: call, path: formatPath(path), message, fix })),
  )
}

interface ReadInput {
  /** Paths are relative to this file. For an object, it is a made-up name in the working directory. */
  readonly file: string
  readonly documents: readonly ParsedDocument<Resource>[]
}

/** Parses a file, or an object in which `apiVersion` and `kind` may be left out. @throws InputError, UsageError */
export function readHostInput(input: HostInput, kind: Resource['kind']): ReadInput {
  if (typeof input === 'string') return { file: input, documents: readDocuments(input) }
  const file = join(process.cwd(), `(${kind} object)`)
  // An object has no line numbers, but the preset files that it uses do.
  const unplaced = ({ line, column, ...problem }: Problem): Problem =>
    problem.file === kind || line === undefined || column === undefined ? problem : { ...problem, line, column }
  try {
    const documents = parseResources(
      testnetsIn<object>(input)
        .map(each => JSON.stringify({ apiVersion: API_VERSION, kind, ...each }, writeTypedNumbers))
        .join('\n---\n'),
      kind,
      testnetKindIn(file),
    ).map((document): ParsedDocument<Resource> => ({ ...document, problem: each => unplaced(document.problem(each)) }))
    return { file, documents }
  } catch (error) {
    throw error instanceof InputError ? new InputError(error.problems.map(unplaced)) : error
  }
}

/** Parses an experiment that must be a single run. An object may leave out its own name and that of the testnet. */
export function readSingleRun(input: HostInput, testnet: string): { file: string; experiment: ExperimentFile } {
  const complete = ({ spec, ...rest }: { spec?: object }) => ({
    metadata: { name: 'experiment' },
    ...rest,
    spec: { testnet, ...spec },
  })
  const { file, documents } = readHostInput(
    typeof input === 'string' ? experimentPath(input) : complete(input),
    'ChaosExperiment',
  )
  const experiment = readExperimentFile(file, documents)
  const series = (['variations', 'repeat', 'schedule'] as const).filter(field => experiment.parsed.value.spec[field])
  const fix = 'remove it and write a loop in your test, or use `trellis chaos run`'
  refuse(
    experiment.parsed,
    series.map(field => ({ path: ['spec', field], atKey: true, message: 'makes several runs', fix })),
  )
  return { file, experiment }
}
