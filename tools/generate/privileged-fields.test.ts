import { expect, test } from 'vitest'
import { z } from 'zod'
import { harmlessFields, imageFields, privilegedFields } from '../../chaos/experiment/privileges.ts'
import { experimentSpecSchema } from '../../chaos/experiment/schema.ts'
import { privilegedFieldsInCel, textFields } from './privileged-fields.ts'

test('every field of an experiment is classified, and every entry names a field', () => {
  expect(() => privilegedFieldsInCel()).not.toThrow()
  const fields = textFields(experimentSpecSchema)
  const entries = [...harmlessFields, ...imageFields, ...privilegedFields]
  expect(entries.filter(entry => !fields.some(field => `${field}.`.startsWith(`${entry}.`)))).toEqual([])
})

test.each([
  ['a text', z.string()],
  ['a list of texts', z.array(z.string())],
  ['a map with keys of any name', z.record(z.string(), z.int())],
  ['a number or a text', z.union([z.int(), z.string()])],
  ['any value', z.unknown()],
])('a new field that is %s has to be classified', (_, field) => {
  const schema = experimentSpecSchema.extend({ hook: field.describe('New.') })
  expect(() => privilegedFieldsInCel(schema)).toThrow(/run a program: hook$/)
})
