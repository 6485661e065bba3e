// Lays out a page of the reference: a whole example, the few fields that most files need, and then all fields by subject.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { packageFolder } from '../../foundation/package-folder.ts'
import { type Field, fieldSection, hasOwnHeading } from './field-lists.ts'

export interface FieldPageLayout {
  /** A file of the repository, and the sentence that introduces it. */
  readonly example: { readonly file: string; readonly introduction: string }
  /** The paths of the fields that most files need, such as `groups[].count`. */
  readonly commonFields: readonly string[]
  /** The names of the top-level fields, by the heading of their subject. */
  readonly subjects: Readonly<Record<string, readonly string[]>>
}

/** The subject of the fields that the layout does not name, so that a new field is never missing from its page. */
const OTHER_SUBJECT = 'Other fields'

/**
 * Returns the Markdown of a page below its introduction. `fields` are the top-level fields.
 * @throws Error if the layout names a field that does not exist
 */
export function fieldPage(fields: readonly Field[], { example, commonFields, subjects }: FieldPageLayout): string {
  const bySubject = groupBySubject(fields, subjects)
  const indexRows = bySubject.map(([subject, members]) => {
    const links = members.map(({ path }) => linkTo(path, path))
    return `| [${subject}](#${anchorOf(subject)}) | ${links.join(', ')} |`
  })
  const sections = bySubject.map(([subject, members]) =>
    [`## ${subject}`, ...members.map(field => fieldSection(field))].join('\n\n'),
  )
  return `## A small example

${example.introduction}

<!-- from ${example.file} -->
\`\`\`yaml
${readWithoutHeader(example.file)}
\`\`\`

## The fields that most files need

| field | value | meaning |
|---|---|---|
${commonFields.map(path => commonFieldRow(fields, path)).join('\n')}

## All fields by subject

| subject | fields |
|---|---|
${indexRows.join('\n')}

${sections.join('\n\n')}`
}

/** Returns a YAML file without the comment at its top, which has the commands that run it. */
const readWithoutHeader = (file: string): string =>
  readFileSync(join(packageFolder(), file), 'utf8')
    .replace(/^(#.*\n)+/, '')
    .trimEnd()

function groupBySubject(fields: readonly Field[], subjects: FieldPageLayout['subjects']): [string, Field[]][] {
  const named = Object.entries(subjects).map(([subject, names]): [string, Field[]] => [
    subject,
    names.map(name => findField(fields, name).field),
  ])
  const others = fields.filter(field => !named.some(([, members]) => members.includes(field)))
  return others.length > 0 ? [...named, [OTHER_SUBJECT, others]] : named
}

function commonFieldRow(fields: readonly Field[], path: string): string {
  const { field, heading } = findField(fields, path)
  const [firstSentence] = field.text.split(/(?<=\.) (?=[A-Z`])/)
  return `| ${linkTo(path, heading)} | ${field.value} | ${firstSentence} |`
}

/** Returns a field, and the heading under which the page describes it. */
function findField(fields: readonly Field[], path: string, headingAbove?: string): { field: Field; heading: string } {
  const field = fields.find(each => [`${each.path}.`, `${each.path}[].`].some(start => `${path}.`.startsWith(start)))
  if (!field) throw new Error(`tools/generate/reference-pages.ts names the field ${path}, which does not exist`)
  const heading = headingAbove === undefined || hasOwnHeading(field) ? field.path : headingAbove
  return field.path === path ? { field, heading } : findField(field.children, path, heading)
}

const linkTo = (path: string, heading: string): string => `[\`${path}\`](#${anchorOf(heading)})`

/** Returns the anchor that GitHub gives to a heading of ASCII characters. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-')
