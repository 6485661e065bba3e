import { expect, test } from 'vitest'
import { z } from 'zod'
import { toDocumentedSchema } from './documented.ts'
import { fieldsOf } from './field-lists.ts'
import { type FieldPageLayout, fieldPage } from './field-page.ts'

const sixFields = Object.fromEntries([...'abcdef'].map(name => [name, z.int().describe(`Field ${name}.`)]))
const group = z.strictObject({
  count: z.int().default(1).describe('Number of nodes. It may change.'),
  pod: z.strictObject(sixFields).describe('The pod.'),
})
const schema = z.strictObject({
  ttl: z.string().optional().describe('Its life.'),
  groups: z.array(group).describe('The nodes.'),
})
const fields = fieldsOf(toDocumentedSchema(schema, 'Kind', 'openapi-3.0'), '')

const pageWith = (layout: Partial<FieldPageLayout>): string =>
  fieldPage(fields, {
    example: { file: 'examples/clients/cometbft.yaml', introduction: 'An example:' },
    commonFields: [],
    subjects: { 'The nodes': ['groups'] },
    ...layout,
  })

test('a common field has the first sentence of its description, and links to the heading that it stands under', () => {
  const page = pageWith({ commonFields: ['groups[].count', 'groups[].pod.a'] })
  expect(page).toContain('| [`groups[].count`](#groups) | integer | Number of nodes. |')
  expect(page).toContain('| [`groups[].pod.a`](#groupspod) | integer, required | Field a. |')
})

test('a field that no subject names comes last', () => {
  const headings = pageWith({}).match(/^#+ .*/gm)
  expect(headings?.slice(3)).toEqual(['## The nodes', '### groups', '#### groups[].pod', '## Other fields', '### ttl'])
})

test.each<Partial<FieldPageLayout>>([{ commonFields: ['groups[].gone'] }, { subjects: { Old: ['gone'] } }])(
  'a layout that names a missing field is refused: %j',
  layout => expect(() => pageWith(layout)).toThrow(/gone, which does not exist/),
)
