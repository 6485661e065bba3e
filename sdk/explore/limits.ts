// Reads the limits and checks that the user sets for every run of a search.

import { dirname } from 'node:path'
import { withWrittenRules } from '../../api/check/written.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { type Kind, type ParsedDocument, parseDocuments } from '../../api/parsing/parse.ts'
import { checkLimits } from '../../chaos/experiment/check-limits.ts'
import { experimentKind } from '../../chaos/experiment/document.ts'
import { checkAbilities } from '../../chaos/experiment/obstacles.ts'
import { type ChaosExperiment, experimentSchema, experimentSpecSchema } from '../../chaos/experiment/schema.ts'
import type { WrittenExperiment } from '../../chaos/explore/candidate.ts'
import { limitsFor } from '../../chaos/model/limits.ts'
import { writeTypedNumbers } from '../../foundation/json/typed-number.ts'
import { chosenWorld } from '../../testnet/experiments/abilities.ts'
import { plannedFacts } from '../../testnet/experiments/facts.ts'
import { experimentOn } from '../../testnet/experiments/heal-time.ts'
import { refuse } from '../documents.ts'
import { UsageError } from '../errors.ts'
import { readInput } from '../input-file.ts'
import type { HostInput } from '../library/protocol.ts'
import { withPrograms } from '../local/programs.ts'
import { testnetKindIn } from '../presets.ts'
import type { CommonSettings, SearchedTestnet } from './settings.ts'

/** The limits are written as an experiment that need not name a testnet or have faults. */
const limitsKind: Kind<unknown> = withWrittenRules<object>({
  kind: experimentKind.kind,
  schema: experimentSchema.extend({ spec: experimentSpecSchema.partial({ testnet: true, faults: true }) }),
})

/** Reads the limits from the file of an experiment, or from the fields of its spec. @throws InputError, UsageError */
export function readLimits(
  input: HostInput | undefined,
  { testnet, folder }: SearchedTestnet,
  { simulated, cluster }: CommonSettings,
): { readonly spec: Partial<WrittenExperiment['spec']>; readonly folder: string } {
  if (input === undefined) return { spec: {}, folder }
  const header = { apiVersion: API_VERSION, kind: limitsKind.kind, metadata: { name: 'limits' } }
  const [file, text] =
    typeof input === 'string'
      ? [input, readInput(input)]
      : ['limits', JSON.stringify({ ...header, spec: input }, writeTypedNumbers)]
  const found = parseDocuments(text, file, [limitsKind, testnetKindIn(file)]).find(
    ({ kind }) => kind === limitsKind.kind,
  )
  if (!found) throw new UsageError(`${file} contains no ChaosExperiment`, 'give --limits a file with one')
  const parsed = found as ParsedDocument<ChaosExperiment>
  const { spec } = parsed.value
  refuse(parsed, [
    ...checkLimits(spec),
    ...(spec.expect === 'apart'
      ? [{ path: ['spec', 'expect'], message: 'a search demands that the network heals', fix: 'remove it' }]
      : []),
    ...(spec.variations
      ? [
          {
            path: ['spec', 'variations'],
            atKey: true,
            message: 'does not apply to a search',
            fix: 'vary the Testnet in its own `spec.variations`',
          },
        ]
      : []),
  ])
  const { steadyState, checks, workload, heal, injector } = (parsed.plain as WrittenExperiment).spec
  const limits = spec.limits && limitsFor(spec.limits, [])
  const alone = { ...parsed.value, spec: { ...spec, faults: [], schedule: undefined, repeat: undefined } }
  const world = chosenWorld({ cluster, simulated })
  refuse(
    parsed,
    checkAbilities({ experiment: experimentOn(alone, testnet), compiled: [], testnet: plannedFacts(testnet, world) }),
  )
  if (world === 'local') withPrograms(alone, testnet, file, process.env)
  return {
    spec: JSON.parse(JSON.stringify({ steadyState, limits, checks, workload, heal, injector })),
    folder: dirname(file),
  }
}
