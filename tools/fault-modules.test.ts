import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { faultKinds, searchKinds } from '../chaos/faults/table.ts'

// Holds a rule of ADR 16 that imports cannot show.

const root = join(import.meta.dirname, '..')
const read = (file: string): string => readFileSync(join(root, file), 'utf8')
const sourcesIn = (folders: string): string[] =>
  globSync(`${folders}/**/*.{ts,tsx}`, { cwd: root }).filter(file => !/\.test\.tsx?$|library\/spec\.ts$/.test(file))

const KIND = `(?:${[...new Set([...faultKinds, ...searchKinds])].join('|')})`
const asksForKind = new RegExp(
  [
    String.raw`action\??\.kind [!=]== '${KIND}'`,
    String.raw`(?:switch |includes|has)\([\w.]*action\.kind\)`,
    String.raw`searchKindOf\(\w+\) [!=]==`,
    String.raw`'${KIND}' in \w*(?:fault|action|written)`,
    String.raw`\b(?:fault|written|action)\??\.${KIND}\b(?!\()`,
    String.raw`faults\.\w+\(\(\{[^}]*\b${KIND}\b`,
    String.raw`\[(?:'${KIND}', )+'${KIND}'\]\.includes`,
  ].join('|'),
)

test.each([
  "fault.action.kind === 'kill'",
  'switch (fault.action.kind) {',
  "'kill' in fault",
  'fault.kill?.how',
  'spec.faults.some(({ replace }) => replace)',
  "['wipe', 'damage'].includes(kind)",
])('%s counts as asking for the kind of a fault', line => {
  expect(line).toMatch(asksForKind)
})

test('only the modules of faults ask for the kind of a fault; other code asks for traits', () => {
  const files = sourcesIn('{api,chaos,cli,local,operator,sdk,sim,testnet,tui,web}')
  const lines = files
    .filter(file => !file.startsWith('chaos/faults/'))
    .flatMap(file =>
      read(file)
        .split('\n')
        .map(line => `${file}: ${line.trim()}`),
    )
  expect(lines.filter(line => asksForKind.test(line))).toEqual([])
})

/** Each stands for an event in the life of a chain, or for its ordinary use. One fault causes it, and the judge and the search must know of it. */
const lifeTraits = ['changesValidators', 'advancesTime', 'isOrdinaryLoad']

test('at least two faults set each trait', () => {
  const all = [...read('chaos/model/traits.ts').matchAll(/^ {2}readonly (\w+)\?/gm)].map(([, name = '']) => name)
  const traits = all.filter(name => !lifeTraits.includes(name))
  const declared = (source: string): string => /^( +)traits: .*\n(\1[ }].*\n)*/m.exec(source)?.[0] ?? ''
  // A module sets `oneProcess` through `onOneProcess`.
  const modules = sourcesIn('chaos/faults')
    .map(read)
    .map(source => declared(source) + (source.includes('onOneProcess: ') ? 'oneProcess' : ''))
  expect(traits).toContain('process')
  expect(traits.filter(name => modules.filter(text => new RegExp(`\\b${name}\\b`).test(text)).length < 2)).toEqual([])
})
