// The kind Preset, and the merging of presets into the Testnet that names them (docs/guides/write-a-preset.md). A
// preset is a YAML file with the settings of a client or a service. sdk/presets.ts reads the files.

import { z } from 'zod'
import { required } from '../../foundation/required.ts'
import { type Variations, withPresetVariations } from '../experiment/variations.ts'
import { formatPath, type Path, type Problem, type RuleViolation } from '../parsing/errors.ts'
import { valueAt } from '../parsing/explain.ts'
import { documentHeader, objectName } from '../parsing/metadata.ts'
import type { Kind, Resolution } from '../parsing/parse.ts'
import { isPresetFile } from '../testnet/protocols.ts'
import { execSettings } from './exec.ts'
import { addMethodLists, type MethodLists } from './methods.ts'

type Fields = Readonly<Record<string, unknown>>

/** The parts of a preset are checked only in the Testnet that uses it, because the Testnet may complete them. */
const presetSchema = z.strictObject({
  ...documentHeader('Preset', objectName(63, 'besu')),
  spec: z.strictObject({
    chain: z.looseObject({}).default({}),
    client: z.looseObject({}).default({}),
    service: z.looseObject({}).optional(),
    variations: z.looseObject({}).default({}),
  }),
})
export const presetKind: Kind<z.infer<typeof presetSchema>> = { kind: 'Preset', schema: presetSchema }

/**
 * The fields of one preset. A preset may build on others, so a client has a list of layers, of which later ones win.
 */
export interface PresetLayer {
  readonly chain: Fields
  readonly client: Fields
  readonly service?: Fields | undefined
  readonly variations: Fields
  /** True for a layer that `withShortPeriods` has added, because the Testnet has `chain.periods: short`. */
  readonly isShort?: true
  /** Returns the violation with its place in the preset's file. */
  problem(violation: RuleViolation): Problem
}
/**
 * Returns the layers of the preset that `from` names, with those that it builds on first. Returns a message and a fix
 * if there is no such preset.
 */
export type PresetReader = (from: string) => PresetLayer[] | Pick<RuleViolation, 'message' | 'fix'>

/**
 * Returns the preset file that a `client` names, the field that names it, and its other fields. Returns undefined if it
 * names none.
 */
export function splitClient(client: unknown): { from: string; field: Path; rest: Fields } | undefined {
  if (isPresetFile(client)) return { from: client, field: [], rest: {} }
  if (!isFields(client)) return undefined
  const without = (name: string): Fields => Object.fromEntries(Object.entries(client).filter(([key]) => key !== name))
  if (isPresetFile(client.preset)) return { from: client.preset, field: ['preset'], rest: without('preset') }
  return typeof client.from === 'string' ? { from: client.from, field: ['from'], rest: without('from') } : undefined
}

/** Merges the presets of the clients and services into a Testnet as it is written. The Testnet's own fields win. */
export function resolvePresets(written: object, read: PresetReader): Resolution {
  const ofClients = resolveClients(written, read)
  const spec = valueAt(ofClients.plain, ['spec'])
  if (!isFields(spec) || !Array.isArray(spec.services)) return ofClients
  const violations = [...ofClients.violations]
  const uses = new Map<unknown, { readonly service: Fields; readonly layers: PresetLayer[] }>()
  const services = spec.services.map((whole: unknown, index) => {
    if (!isFields(whole) || typeof whole.from !== 'string') return whole
    const { from, ...service } = whole
    const layers = read(from)
    const preset = Array.isArray(layers) ? required(layers.at(-1), 'preset', from).service : undefined
    if (Array.isArray(layers)) uses.set(index, { service, layers })
    const why = Array.isArray(layers)
      ? { message: 'describes no `service`', fix: 'name the preset of a service' }
      : layers
    if (!preset) violations.push({ path: ['spec', 'services', index, 'from'], ...why })
    return override(preset ?? {}, service)
  })
  return {
    plain: { ...(ofClients.plain as object), spec: { ...spec, services } },
    violations,
    problem(violation) {
      const [, part, index, ...path] = violation.path
      const use = part === 'services' ? uses.get(index) : undefined
      if (!use) return ofClients.problem(violation)
      return inPreset({ ...violation, path: ['spec', 'service', ...path] }, 1, { service: use.service }, use.layers)
    },
  }
}

/**
 * Merges the preset of each group into its `client`, and the presets' `chain` and `variations` into the spec. The
 * result's `problem` traces a violation back to the preset file that wrote the field.
 */
function resolveClients(written: object, read: PresetReader): Resolution {
  const testnet = withAttachedDefaults(written)
  const [ownChain = {}, groups] = ['chain', 'groups'].map(field => valueAt(testnet, ['spec', field]))
  const unchanged = { plain: testnet, violations: [], problem: () => undefined }
  if (!Array.isArray(groups) || !isFields(ownChain)) return unchanged
  const violations: RuleViolation[] = []
  const mayWrite = valueAt(testnet, ['spec', 'compose']) !== undefined
  const uses = groups.flatMap((group: unknown, index) => {
    const own = splitClient(valueAt(group, ['client']))
    if (!own) return []
    const whole = read(own.from)
    const path = ['spec', 'groups', index, 'client', ...own.field]
    const used = Array.isArray(whole) && listsNodes(group) ? whole.map(it => readingPart(it, mayWrite)) : whole
    const layers = Array.isArray(used) && ownChain.periods === 'short' ? withShortPeriods(used) : used
    if ('from' in own.rest || (own.field[0] === 'from' && 'preset' in own.rest))
      violations.push({ path, message: 'a client has either `preset` or `from`', fix: 'remove one of them' })
    if (!Array.isArray(layers)) violations.push({ path, ...layers })
    return Array.isArray(layers)
      ? [{ index, path, layers, from: own.from, client: own.rest, chain: chainOf(layers) }]
      : []
  })
  if (uses.length === 0) return { ...unchanged, violations }

  // The presets have applied their short periods, so `chain.periods` is removed.
  const isShortened = uses.some(({ layers }) => layers.some(({ isShort }) => isShort))
  const { periods: __, ...withoutPeriods } = ownChain
  const chain = override(...uses.map(use => use.chain), isShortened ? withoutPeriods : ownChain)
  for (const use of uses) violations.push(...checkChain(use.chain, ownChain, chain, use.path))
  const resolved = groups.map((group: Fields, index) => {
    const use = uses.find(each => each.index === index)
    return use
      ? { ...group, client: [...use.layers.map(({ client }) => client), use.client].reduce(overrideClient) }
      : group
  })
  const { chain: _, ...spec } = valueAt(testnet, ['spec']) as Fields
  const { variations: ownVariations = {} } = spec
  // The variations of a preset apply only if all groups use it, because another client would not understand them.
  const isOneClient = uses.length === groups.length && new Set(uses.map(({ from }) => from)).size === 1
  const offered = uses.flatMap(use => use.layers.map(layer => layer.variations))
  const ofPreset = Object.entries(Object.assign({}, ...offered)).filter(
    ([name, entry]) => entry !== false && (isOneClient || valueAt(ownVariations, [name]) === false),
  )
  const variations = isFields(ownVariations)
    ? withPresetVariations(ownVariations as Variations, Object.fromEntries(ofPreset) as Variations, {
        chain: ownChain,
        groups,
      })
    : ownVariations
  return {
    plain: { ...testnet, spec: { chain, ...spec, groups: resolved, ...(ofPreset.length > 0 && { variations }) } },
    violations,
    problem(violation) {
      const [, part, index, field] = violation.path
      if (part === 'chain' || part === 'variations')
        return inPreset(
          violation,
          1,
          { chain: ownChain, variations: ownVariations },
          uses.flatMap(use => use.layers),
        )
      const use = part === 'groups' && field === 'client' ? uses.find(each => each.index === index) : undefined
      return use && inPreset(violation, 3, { client: use.client }, use.layers)
    },
  }
}

/**
 * Applies `chain.periods: short`. A preset offers short periods as an alternative named `short` in one of its
 * variations. Each such alternative with a calendar becomes a further layer, which also turns that variation off.
 */
function withShortPeriods(layers: readonly PresetLayer[]): PresetLayer[] {
  const offered = new Map(
    layers.flatMap(layer => Object.entries(layer.variations).map(([name, entry]) => [name, { entry, layer }] as const)),
  )
  const short = [...offered].flatMap(([name, { entry, layer }]): PresetLayer[] => {
    const [chain, client = {}] = ['chain', 'client'].map(field => valueAt(entry, ['oneOf', 'short', field]))
    if (!isFields(chain) || !chain.calendar || !isFields(client)) return []
    const problem = ({ path: [, ...path], ...violation }: RuleViolation): Problem =>
      layer.problem({ ...violation, path: ['spec', 'variations', name, 'oneOf', 'short', ...path] })
    return [{ chain, client, variations: { [name]: false }, isShort: true, problem }]
  })
  return [...layers, ...short]
}

const listsNodes = (group: unknown): boolean => ['nodes', 'containers', 'pods'].some(field => valueAt(group, [field]))

/** Adds the defaults of a testnet whose nodes already run: each group's `count`, and `chain.protocol: exec`. */
function withAttachedDefaults(testnet: object): object {
  const spec = valueAt(testnet, ['spec'])
  if (!isFields(spec) || !Array.isArray(spec.groups) || !spec.groups.some(listsNodes)) return testnet
  const groups = spec.groups.map(group =>
    Array.isArray(group?.nodes) ? { count: group.nodes.length || 1, ...group } : group,
  )
  return { ...testnet, spec: override({ chain: { protocol: 'exec' } }, { ...spec, groups }) }
}

/**
 * Returns only the part of a preset that says how to read a node. Only the testnet's own file may let Trellis write to
 * a node that already runs.
 */
function readingPart({ chain: { finality, promises }, client, problem }: PresetLayer, mayWrite: boolean): PresetLayer {
  const withoutUndefined = (fields: Fields) =>
    Object.fromEntries(Object.entries(fields).filter(([, it]) => it !== undefined))
  const { api, status, watch, produce, submit, lookup, read } = isFields(client.exec) ? client.exec : ({} as Fields)
  const url = isFields(api) && typeof api.url === 'string' ? api.url.replace(/^https?:\/\/[^/]*/, '{url}') : undefined
  // A preset that changes the validator set knows the validators by names that it has given them, so
  // `api.head.validators` is dropped.
  const changesSet = isFields(client.exec) && client.exec.validators !== undefined
  const head =
    isFields(api) && isFields(api.head)
      ? withoutUndefined({ ...api.head, ...(changesSet && { validators: undefined }) })
      : undefined
  const exec = withoutUndefined({
    api: isFields(api) ? withoutUndefined({ ...api, url, head, startingBlocks: undefined }) : api,
    status,
    watch,
  })
  // `submit` is kept only if it is a request. A command would need the preset's own programs and files.
  if (mayWrite && isFields(submit)) Object.assign(exec, withoutUndefined({ submit, lookup, read }))
  // With `produce`, Trellis itself draws the producer of each block. The preset's promise `blocks: lottery` describes
  // that draw, so it does not hold for nodes that somebody else runs.
  const isOurs = produce !== undefined && isFields(promises) && promises.blocks === 'lottery'
  // `freshReads` is a promise about the preset's `exec.read`, so it is dropped without that request.
  const kept = isFields(promises)
    ? withoutUndefined({
        ...promises,
        ...(!exec.read && { freshReads: undefined }),
        ...(isOurs && { blocks: 'unknown' }),
      })
    : promises
  return { chain: withoutUndefined({ finality, promises: kept }), client: { exec }, variations: {}, problem }
}

/**
 * Merges the layers, of which later ones win. Objects are merged field by field, `null` removes a field, and any other
 * value replaces it.
 */
const override = (...layers: readonly Fields[]): Fields => layers.reduce(overrideWith)

function overrideWith(below: Fields, above: Fields): Fields {
  const fields = Object.entries({ ...below, ...above }).flatMap(([field, value]) => {
    if (!Object.hasOwn(below, field) || !Object.hasOwn(above, field)) return [[field, value]]
    if (value === null) return []
    const old = below[field]
    return [[field, isFields(old) && isFields(value) ? overrideWith(old, value) : value]]
  })
  return Object.fromEntries(fields)
}

/**
 * Merges the settings of a client over those of its preset. `args`, `settingsFiles`, `exec.keep` and the lists of
 * methods are appended instead of replaced. Otherwise a testnet that keeps a log would drop the signing state that its
 * preset keeps, and one that closes a method would open all others.
 */
export function overrideClient(below: Fields, above: Fields): Fields {
  const [args, settingsFiles, keep] = [['args'], ['settingsFiles'], ['exec', 'keep']].map(path => {
    const lists = [below, above].map(layer => valueAt(layer, path))
    return lists.every(Array.isArray) ? lists.flat() : undefined
  })
  const methods = methodListsOf(below, above)
  return override(below, above, {
    ...(args && { args }),
    ...(settingsFiles && { settingsFiles }),
    ...(isFields(below.exec) && isFields(above.exec) && { exec: { ...(keep && { keep }), ...methods } }),
  })
}

const methodListsSchema = execSettings.pick({ closedMethods: true, closedInPods: true, openMethods: true }).strip()

/** Returns the lists of methods of both layers together. An invalid list stays as it is, for the schema to report. */
function methodListsOf(below: Fields, above: Fields): MethodLists {
  // An empty field is `null`, which would remove the preset's list.
  const written = ({ exec }: Fields) => Object.entries(isFields(exec) ? exec : {}).filter(([, value]) => value !== null)
  const [lower, upper] = [below, above].map(
    layer => methodListsSchema.safeParse(Object.fromEntries(written(layer))).data,
  )
  return lower && upper ? addMethodLists(lower, upper) : {}
}

/** Returns the merged `chain` of a preset's layers, with the default of its `protocol`. */
function chainOf(layers: readonly PresetLayer[]): Fields {
  const chain = override(...layers.map(layer => layer.chain))
  return { protocol: chain.execution === undefined ? 'exec' : 'trellis', ...chain }
}

/**
 * Checks that the presets agree on the chain. The Testnet's file decides where they differ, but it cannot give a preset
 * another protocol.
 */
function checkChain(ofPreset: Fields, own: Fields, merged: Fields, path: Path): RuleViolation[] {
  if (own.protocol !== undefined && own.protocol !== ofPreset.protocol)
    return [
      {
        path: ['spec', 'chain', 'protocol'],
        message: `the preset has \`protocol: ${ofPreset.protocol}\``,
        fix: 'remove this line',
      },
    ]
  const differences = (at: Path, value: unknown): RuleViolation[] => {
    if (valueAt(own, at) === null) return []
    if (isFields(value)) return Object.entries(value).flatMap(([field, each]) => differences([...at, field], each))
    const [its, other] = [value, valueAt(merged, at)].map(each => JSON.stringify(each))
    if (valueAt(own, at) !== undefined || its === other) return []
    const field = formatPath(['chain', ...at])
    return [
      {
        path,
        message: `its \`${field}\` is ${its}, and that of another preset is ${other}`,
        fix: `set \`spec.${field}\``,
      },
    ]
  }
  return differences([], ofPreset)
}

/**
 * Returns the violation as a problem in the preset that wrote the field. That is the last layer which has the longest
 * part of its path. Returns undefined if the Testnet itself wrote the field.
 * @param skipped The number of parts at the start of the path that the preset does not have.
 */
function inPreset(
  violation: RuleViolation,
  skipped: number,
  own: Fields,
  layers: readonly PresetLayer[],
): Problem | undefined {
  const path = violation.path.slice(skipped)
  const depthIn = (parts: object): number =>
    path.findLastIndex((_, end) => valueAt(parts, path.slice(0, end + 1)) !== undefined)
  const deepest = Math.max(...layers.map(depthIn))
  if (depthIn(own) >= deepest) return undefined
  const message = violation.message.replace(formatPath(violation.path.slice(0, skipped)), 'spec')
  const source = required(
    layers.findLast(layer => depthIn(layer) === deepest),
    'the preset with the field',
  )
  return source.problem({ ...violation, message, path: ['spec', ...path] })
}

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
