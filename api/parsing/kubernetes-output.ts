// Finds the documents for Trellis in what `kubectl get` and `helm template` print. Pure.
import type { Path } from './errors.ts'
import { didYouMean } from './explain.ts'
import { API_VERSION } from './metadata.ts'

type Fields = Readonly<Record<string, unknown>>

const OWN_KINDS = ['Testnet', 'ChaosExperiment', 'Preset']
const OWN_GROUP = API_VERSION.replace(/\/.*/, '')

/** The API server and controllers add these fields to `metadata`. */
const SERVER_FIELDS = new Set([
  'creationTimestamp',
  'deletionGracePeriodSeconds',
  'deletionTimestamp',
  'finalizers',
  'generateName',
  'generation',
  'managedFields',
  'ownerReferences',
  'resourceVersion',
  'selfLink',
  'uid',
])
/** `kubectl apply` keeps a copy of the whole object in this annotation. */
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration'

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Returns the items of a `List` with their paths, or else the document itself. */
export function itemsOfList(data: unknown): { readonly path: Path; readonly data: unknown }[] {
  if (!isFields(data) || !String(data.kind).endsWith('List') || !Array.isArray(data.items)) return [{ path: [], data }]
  return data.items.map((item, index) => ({ path: ['items', index], data: item }))
}

/**
 * Returns the kind of an object of another API. One whose kind or API group resembles that of Trellis is no such
 * object, so that a misspelling is refused and not skipped.
 */
export function foreignKindOf(data: unknown): string | undefined {
  if (!isFields(data)) return undefined
  const { apiVersion, kind } = data
  if (typeof apiVersion !== 'string' || typeof kind !== 'string' || !/^[A-Z]\w{0,62}$/.test(kind)) return undefined
  const group = apiVersion.replace(/\/.*/s, '')
  const isOwnGroup = /^trellis\b/i.test(group) || didYouMean(group, [OWN_GROUP]) !== undefined
  return isOwnGroup || didYouMean(kind, OWN_KINDS) ? undefined : kind
}

/** Returns an object without its `status` and the metadata that a cluster has added. */
export function withoutServerFields(object: Fields): Fields {
  const { status, ...withoutStatus } = object
  const document = isFields(status) ? withoutStatus : object
  if (!isFields(document.metadata)) return document
  const metadata = Object.fromEntries(Object.entries(document.metadata).filter(([name]) => !SERVER_FIELDS.has(name)))
  if (isFields(metadata.annotations) && LAST_APPLIED in metadata.annotations) {
    const { [LAST_APPLIED]: _, ...annotations } = metadata.annotations
    metadata.annotations = annotations
  }
  return { ...document, metadata }
}
