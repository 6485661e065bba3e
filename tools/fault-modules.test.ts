import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { faultKinds, searchKinds } from '../chaos/faults/table.ts'

// Holds the rules of ADR 60. The linter cannot: it does not know the kinds, and its parser cannot tell imports of types from others.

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

/** Returns what the file loads at run time: files of ours by their path, and other modules by their name. */
const importsOf = (file: string): string[] =>
  [...read(file).matchAll(/^(?:import|export) (?!type )[^'=]*from '([^']+)'/gm)].map(([, name]) =>
    name!.startsWith('.') ? join(dirname(file), name!) : name!,
  )

/** Returns each module that the files load, with one chain of imports that leads to it. Throws at a cycle. */
function loadedBy(files: readonly string[]): Map<string, string> {
  const chains = new Map<string, string>()
  const visit = (name: string, above: readonly string[]): void => {
    const chain = [...above, name]
    if (above.includes(name)) throw new Error(`a cycle of imports: ${chain.join(' -> ')}`)
    if (chains.has(name)) return
    if (name.endsWith('.ts')) for (const next of importsOf(name)) visit(next, chain)
    chains.set(name, chain.join(' -> '))
  }
  for (const file of files) visit(file, [])
  return chains
}

test('chaos/ has no cycle of imports at run time', () => {
  expect(() => loadedBy(sourcesIn('chaos'))).not.toThrow()
})

test('the faults load no module of Node, so the judge, the search and the page can use their table', () => {
  const chains = loadedBy(['chaos/faults/table.ts'])
  expect(chains.has('chaos/faults/twins/act.ts')).toBe(true)
  expect([...chains].flatMap(([name, chain]) => (name.startsWith('node:') ? chain : []))).toEqual([])
})
