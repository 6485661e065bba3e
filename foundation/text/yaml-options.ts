// The options with which Trellis writes YAML that holds a user's values.
import type { ScalarTag, SchemaOptions } from 'yaml'
import { typedDigits } from '../json/typed-number.ts'

const typedNumberTag: ScalarTag = {
  tag: 'tag:yaml.org,2002:float',
  default: true,
  identify: value => typedDigits(value) !== undefined,
  resolve: text => text,
  stringify: ({ value }) => String(typedDigits(value)),
}

/**
 * With these, a typed number is written as its digits. A text gets quotes also if only YAML 1.1 would take it for
 * something else, such as `no` or `1_000`, because kubectl and many clients read that version.
 */
export const exactYaml = {
  customTags: tags => [typedNumberTag, ...tags],
  compat: 'yaml-1.1',
} as const satisfies SchemaOptions
