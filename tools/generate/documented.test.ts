import { expect, expectTypeOf, test } from 'vitest'
import { z } from 'zod'
import type { ClientName, ClientSettings, PresetFile } from '../../api/testnet/protocols.ts'
import type { Reference } from '../../api/testnet/references.ts'
import type { testnetSchema } from '../../api/testnet/testnet.ts'
import { bytes, duration } from '../../api/values/units.ts'
import type { experimentSchema } from '../../chaos/experiment/schema.ts'
import type { ExperimentDocument, TestnetDocument } from '../../sdk/library/spec.ts'
import { toDocumentedSchema } from './documented.ts'

test('fields without a description are refused by their paths, also in lists', () => {
  const item = z.strictObject({ known: z.int().describe('Known.'), bare: duration().optional() })
  const schema = z.strictObject({ list: z.array(item).describe('A list.'), flag: z.boolean() })
  expect(() => toDocumentedSchema(schema, 'Kind', 'draft-7')).toThrow(/: Kind\.list\[\]\.bare, Kind\.flag$/)
})

test.each<[z.ZodType, string]>([
  [z.int().min(2).max(100).default(4), 'Default: `4`. From 2 to 100.'],
  [z.int().min(0), 'At least 0.'],
  [z.boolean().default(false), 'Default: `false`.'],
  [duration({ min: '1s', max: '1h' }).default('60s'), 'Default: `60s`. A duration, from `1s` to `1h`.'],
  [bytes().optional(), 'A size, such as `512` or `64KiB`.'],
  [z.array(z.int()).max(8).default([]), 'At most 8 items.'],
  [z.string().max(63), 'At most 63 characters.'],
])('a description gets the default and the limits of its schema (%#)', (field, added) => {
  const { properties } = toDocumentedSchema(z.strictObject({ field: field.describe('Meaning.') }), 'Kind', 'draft-7')
  expect(properties?.field?.description).toBe(`Meaning. ${added}`)
})

/**
 * Makes all fields required, so that a missing one is an error. zod's input types of `client` and `place` are wider,
 * and zod gets the text of a reference.
 */
type Complete<T> = T extends Reference
  ? string
  : T extends object
    ? string extends keyof T
      ? Record<string, Complete<T[string & keyof T]>>
      : { [Key in keyof T]-?: Key extends 'client' | 'place' ? true : Complete<Exclude<T[Key], undefined>> }
    : T

// The type checker runs this test.
test('the generated types are those that the parser accepts', () => {
  type TestnetInput = Complete<z.input<typeof testnetSchema>>
  expectTypeOf<Complete<TestnetDocument>>().toExtend<TestnetInput>()
  expectTypeOf<TestnetInput>().toExtend<Complete<TestnetDocument>>()

  type ExperimentInput = Complete<z.input<typeof experimentSchema>>
  expectTypeOf<Complete<ExperimentDocument>>().toExtend<ExperimentInput>()
  expectTypeOf<ExperimentInput>().toExtend<Complete<ExperimentDocument>>()

  type Client = Complete<NonNullable<TestnetDocument['spec']['groups'][number]['client']>>
  expectTypeOf<Client>().toExtend<Complete<ClientName | PresetFile | ClientSettings>>()
  expectTypeOf<Complete<ClientName | PresetFile | ClientSettings>>().toExtend<Client>()
})
