// The types of the validation rules that a Kubernetes API server enforces, and functions that write parts of them. The
// rules are CEL (https://kubernetes.io/docs/reference/using-api/cel/), and go into the custom resource definitions. An
// API server refuses a rule whose cost it cannot bound. A rule cannot read a field that has several types, such as
// `client`, so an admission policy checks those fields.
import { producerRoles } from '../../testnet/roles.ts'

/** A validation rule of a custom resource definition. */
export interface Rule {
  /** The path of the value that the rule calls `self`, such as `spec` or `spec.groups[]`. */
  readonly path: string
  readonly rule: string
  readonly message: string
  /** The field that the message is about, relative to `path`, such as `.weight`. */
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

/** A rule of an admission policy, which can read all of `object`. Both fields are CEL. */
export interface PolicyValidation {
  readonly expression: string
  readonly messageExpression: string
}

/** All that the API server checks of one kind, such as Testnet, besides the schema. */
export interface KindRules {
  readonly rules: readonly Rule[]
  /** The rules that read a field with several forms. */
  readonly validations?: readonly PolicyValidation[]
  /**
   * The paths of the objects and lists of objects that a rule refuses in a cluster. The definition omits their fields.
   */
  readonly localFields?: readonly string[]
  /**
   * Whether the API server leaves the defaults to the parser, apart from those of fields that a rule reads without
   * `has`.
   */
  readonly omitsDefaults?: boolean
  /**
   * The key fields of each list, by its path. A list of texts has none. The API server refuses duplicates in these
   * lists, and server-side apply can own single items.
   */
  readonly listKeys: Readonly<Record<string, readonly string[]>>
}
