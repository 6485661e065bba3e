// Draws a random variant of the testnet for each run of a search. The *variations* in the file and in its preset list
// the settings that may differ. Simulated runs may get a smaller copy. A *keeper* is a node that has all old blocks.

import { testnetKind } from '../../api/check/testnet.ts'
import { blockKeepers } from '../../api/client/state-sync.ts'
import {
  hasAlternatives,
  isBuiltInVariation,
  type Variations,
  type VariedValue,
  withPresetVariations,
} from '../../api/experiment/variations.ts'
import { type Assignment, valuesOf, variedFields, withValues } from '../../api/experiment/vary.ts'
import { formatPath } from '../../api/parsing/errors.ts'
import { didYouMean } from '../../api/parsing/explain.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { WrittenTestnet } from '../../chaos/explore/candidate.ts'
import type { Levels } from '../../chaos/explore/combinations.ts'
import { reducedValues } from '../../chaos/explore/reduce.ts'
import { drawTestnet, resized, withAlternative, withSnapshotNode } from '../../chaos/explore/variations.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { required } from '../../foundation/required.ts'
import { presetVariations } from '../../testnet/experiments/preset-variations.ts'
import { UsageError } from '../errors.ts'
import { checkWritten } from './check.ts'
import type { ExploreSettings, SearchedTestnet } from './settings.ts'

/** A value may be valid only together with certain others, so it is refused only after this many draws. */
const ATTEMPTS = 30

interface TestnetTerms {
  /** Makes the testnet small instead of drawing its size. The varied fields keep their drawn values. */
  readonly reduce?: boolean
  /** Draws only the varied fields. */
  readonly isAsWritten?: boolean | undefined
  /** Draws nothing that could rule out a fault: no other validators or weights, and no node that lacks old blocks. */
  readonly needsAllFaults?: boolean | undefined
  /** Leaves one validator in the first group, if the size may vary. */
  readonly hasOneValidator?: boolean | undefined
  /** Adds a late node that starts from a snapshot, if the variations allow both. No other node then does. */
  readonly hasSnapshotNode?: boolean | undefined
}

export interface DrawnTestnet {
  readonly variant: WrittenTestnet
  readonly values: Readonly<Record<string, VariedValue>>
  readonly levels: Levels
  readonly isReduced: boolean
}

/**
 * Returns a function that draws one value for each varied field, and then the other variations.
 * @throws UsageError when a field, a value or a variation of the file is not valid
 */
export function testnetsFor(
  searched: SearchedTestnet,
  { asWritten, limits, from }: ExploreSettings,
): (chance: Chance, terms?: TestnetTerms) => DrawnTestnet {
  const { written } = searched
  const ownVariations = searched.variations.get(written.metadata.name) ?? {}
  // A saved chain has its validators, and the user's limits may hold only for the testnet as it is written.
  const variations =
    asWritten || limits !== undefined || from !== undefined ? {} : variationsOf(searched, ownVariations)
  const fields = variedFields(ownVariations)
  const drawAll = (chance: Chance): Assignment[] => fields.map(values => chance.pick(values))
  for (const [index, values] of fields.entries())
    for (const assignment of values)
      assertSometimesValid(formatPath(assignment.path), (chance, isFirst) =>
        withValues(testnetKind, written, isFirst ? [assignment] : drawAll(chance).with(index, assignment)),
      )
  const reduction = Object.entries(reducedValues(written))
    .filter(([name]) => !fields.flat().some(({ field }) => field === name))
    .map(([field, value]): Assignment => ({ field, value, path: [] }))
  const writtenKeepers = blockKeepers(searched.testnet.spec)
  /** Some node must keep the blocks that a lagging node needs, unless no node in the file does either. */
  const hasKeepers = (spec: Testnet['spec']): boolean =>
    writtenKeepers?.length === 0 || blockKeepers(spec)?.length !== 0
  const keepsAllBlocks = (spec: Testnet['spec']): boolean => (writtenKeepers ? hasKeepers(spec) : !blockKeepers(spec))
  return (chance, { reduce = false, isAsWritten, needsAllFaults, hasOneValidator, hasSnapshotNode } = {}) => {
    const isReduced = reduce && !hasOneValidator && reduction.length > 0
    const chosen = drawAll(chance)
    const assignments = [...chosen, ...(isReduced ? reduction : [])]
    const varied = withValues(testnetKind, written, assignments)
    const hasSize = assignments.some(({ field }) => field.endsWith('.count'))
    const base = 'value' in varied ? varied.value : written
    const sole = hasOneValidator && variations.size && !hasSize ? resized(base.spec, 1) : undefined
    const joined = hasSnapshotNode && variations.lateNode && variations.sync ? withSnapshotNode(base.spec) : undefined
    const late = joined && isValid({ ...base, spec: joined.spec }, hasKeepers) ? joined : undefined
    const open = {
      ...variations,
      ...((hasSize || sole) && { size: false }),
      ...(needsAllFaults && { size: false, weights: false }),
      ...(late && { sync: false }),
    }
    const { testnet, values, levels } = drawTestnet(
      { ...base, spec: (sole ?? late ?? base).spec },
      isAsWritten ? {} : open,
      chance,
      drawn => isValid(drawn, needsAllFaults ? keepsAllBlocks : hasKeepers),
    )
    return {
      variant: testnet,
      values: {
        ...(sole && { size: sole.value }),
        ...(late && { sync: late.value }),
        ...values,
        ...valuesOf(assignments),
      },
      levels: { ...levels, ...Object.fromEntries(chosen.map(({ field, value }) => [field, `${value}`])) },
      isReduced,
    }
  }
}

function isValid(testnet: WrittenTestnet, accepts: (spec: Testnet['spec']) => boolean = () => true): boolean {
  const checked = checkWritten(testnet)
  return 'value' in checked && accepts(checked.value.spec)
}

/** Merges the file's variations with those of its preset. @throws UsageError if one of the file's is invalid */
function variationsOf({ testnet: { spec }, written }: SearchedTestnet, ownVariations: Variations): Variations {
  const ofPreset = presetVariations(spec)
  const variations = withPresetVariations(ownVariations, ofPreset, written.spec)
  for (const [name, entry] of Object.entries(variations)) {
    const place = `spec.variations.${name}`
    if (entry === false && !isBuiltInVariation(name))
      throw new UsageError(
        `${place}: the preset has no such variation`,
        didYouMean(
          name,
          Object.keys({ ...ofPreset, ...variations }).filter(each => each !== name),
        ) ?? 'remove it',
        'invalid-input',
      )
    if (!Object.hasOwn(ownVariations, name) || !hasAlternatives(entry)) continue
    for (const [key, alternative] of Object.entries(entry.oneOf))
      assertSometimesValid(`${place}.oneOf.${key}`, (chance, isFirst) => {
        const others = drawTestnet(written, isFirst ? {} : { ...variations, [name]: false }, chance, isValid).testnet
        return { value: { ...others, spec: withAlternative(others.spec, alternative, entry.nodes) } }
      })
  }
  // A preset does not know what another testnet needs of this one, such as old blocks or an index.
  return written.others
    ? Object.fromEntries(Object.entries(variations).filter(([name]) => name in ownVariations))
    : variations
}

/**
 * Checks that a varied value gives a valid testnet in at least one draw. `draw` returns a testnet with the value: first
 * with that value alone, and then with others.
 * @throws UsageError
 */
function assertSometimesValid(
  what: string,
  draw: (chance: Chance, isFirst: boolean) => ReturnType<typeof withValues<WrittenTestnet>>,
): void {
  const violationAt = (attempt: number) => {
    const drawn = draw(new Chance(`${attempt}`), attempt === 0)
    const checked = 'value' in drawn ? checkWritten(drawn.value) : drawn
    return 'violations' in checked ? checked.violations[0] : undefined
  }
  if (!Array(ATTEMPTS).keys().every(violationAt)) return
  const { path, message, fix } = required(violationAt(0), 'the violation of the first draw')
  throw new UsageError(
    `${what}: ${path[1] !== 'variations' ? `${formatPath(path)}: ` : ''}${message}`,
    fix,
    'invalid-input',
  )
}
