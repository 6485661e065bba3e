// dependency-cruiser keeps cycles out of the .ts files, but it reads neither .tsx nor C. These tests do that for web/ and native/,
// and also allow no cycle between their folders.
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')
const read = (path: string): string => readFileSync(join(root, path), 'utf8')

type Edge = readonly [from: string, to: string]

/** Returns an edge from each file to each file that it names. The first group of `reference` is a relative path. */
function edgesOf(files: string, reference: RegExp): Edge[] {
  return globSync(files, { cwd: root, exclude: ['**/*.test.ts'] }).flatMap(file =>
    [...read(file).matchAll(reference)].map(([, path = '']): Edge => [file, join(dirname(file), path)]),
  )
}

/** Returns the edges that lie on a cycle or between two cycles. `unitOf` says which files count as one. */
function cyclicEdges(edges: readonly Edge[], unitOf: (file: string) => string): string[] {
  let left = edges.filter(([from, to]) => unitOf(from) !== unitOf(to))
  for (let count = -1; count !== left.length;) {
    count = left.length
    const sources = new Set(left.map(([from]) => unitOf(from)))
    const targets = new Set(left.map(([, to]) => unitOf(to)))
    left = left.filter(([from, to]) => targets.has(unitOf(from)) && sources.has(unitOf(to)))
  }
  return left.map(([from, to]) => `${from} -> ${to}`)
}

/** A C file and its header are one module. */
const moduleOf = (file: string): string => file.replace(/\.[ch]$/, '')

test('finds a cycle between modules, and one between folders', () => {
  const edges: Edge[] = [
    ['main.c', 'a/x.h'],
    ['a/x.c', 'b/y.h'],
    ['b/y.c', 'a/z.h'],
  ]
  expect(cyclicEdges(edges, moduleOf)).toEqual([])
  expect(cyclicEdges(edges, dirname)).toEqual(['a/x.c -> b/y.h', 'b/y.c -> a/z.h'])
  expect(cyclicEdges([...edges, ['a/z.c', 'a/x.h']], moduleOf)).toHaveLength(3)
})

describe.each([
  ['web/', edgesOf('web/**/*.{ts,tsx}', /(?:from |import ?\(?)'(\.[^']+)'/g)],
  ['native/', edgesOf('native/**/*.[ch]', /^#include "([^"]+)"/gm)],
])('%s', (_, edges) => {
  test('has no cycle between files', () => {
    expect(edges.length).toBeGreaterThan(20)
    expect(cyclicEdges(edges, moduleOf)).toEqual([])
  })

  test('has no cycle between folders', () => {
    expect(cyclicEdges(edges, dirname)).toEqual([])
  })
})

// The compiler refuses a call without a declaration. So if this holds, the includes show all calls between files.
test('a header in native/ declares only the functions of its own C file', () => {
  for (const header of globSync('native/**/*.h', { cwd: root }))
    for (const [, name] of read(header).matchAll(/^(?!static|typedef|extern)\w[\w *]*?(\w+)\(.*\);$/gm))
      expect(read(`${moduleOf(header)}.c`), header).toMatch(new RegExp(`^\\w.*\\b${name}\\(.*\\) \\{`, 'm'))
})
