// Rules between fields as an API server can judge them: CEL (https://kubernetes.io/docs/reference/using-api/cel/) in the
// custom resource definitions. Each repeats a rule of the check functions in this folder, which are complete. An API server
// refuses rules whose cost it cannot bound, so the operator alone checks rules that need three nested lists.
import { producerRoles } from '../roles.ts'

export interface Rule {
  /** Where `self` is: `spec`, `spec.groups[]`. */
  readonly path: string
  readonly rule: string
  readonly message: string
  /** The field that the message is about, relative to `path`: `.weight`. */
  readonly fieldPath?: string
}

/** Returns CEL that is true when the field and its parents are present. */
export const isGiven = (object: string, field: string): string => {
  const names = field.split('.')
  return names.map((_, index) => `has(${object}.${names.slice(0, index + 1).join('.')})`).join(' && ')
}

/** Returns CEL that is true when the group produces blocks. An API server stores the role as it was written. */
export const isProducerInCel = (group: string): string =>
  `(${producerRoles.map(role => `${group}.role == '${role}'`).join(' || ')})`

export interface KindRules {
  readonly rules: readonly Rule[]
  /** The fix for each list that was removed, by its path. An API server would silently drop a field that it does not know. */
  readonly formerFields?: ReadonlyMap<string, string>
  /**
   * Key fields of list items, none for a list of texts: duplicates are refused, and server-side apply can own single items.
   */
  readonly listKeys: Readonly<Record<string, readonly string[]>>
}
