import { expect, test } from 'vitest'
import { primitiveRows } from './kernel.ts'
import { type MachineFacts, machineRows } from './machine.ts'
import { isFit } from './row.ts'
import { tracerRows, whyNoTracing } from './tracer.ts'

const facts: MachineFacts = {
  node: '26.10.0',
  cores: 4,
  freeBytes: 8 * 1024 ** 3,
  diskBytes: 50 * 1024 ** 3,
  folder: '/home/a/state',
  folderProblem: undefined,
  addresses: 250,
  programProblem: undefined,
}
const notOk = (change: Partial<MachineFacts>) =>
  machineRows({ ...facts, ...change }).filter(({ state }) => state !== 'ok')

test('a machine that is fit', () => {
  expect(notOk({})).toEqual([])
  expect(isFit(machineRows(facts))).toBe(true)
})

test.each<[Partial<MachineFacts>, string, string, boolean]>([
  [{ cores: 1 }, 'cores', 'without', true],
  [{ freeBytes: 300_000_000 }, 'memory', 'missing', false],
  [{ diskBytes: 1_000 }, 'disk', 'missing', false],
  [{ folderProblem: 'EACCES' }, 'state folder', 'missing', false],
  [{ addresses: 'no free range' }, 'addresses', 'missing', false],
  [{ programProblem: 'node.js is missing' }, 'program', 'missing', false],
])('%j', (change, name, state, fit) => {
  expect(notOk(change)).toMatchObject([{ name, state, fix: expect.stringMatching(/\S/) }])
  expect(isFit(machineRows({ ...facts, ...change }))).toBe(fit)
})

test('a missing kernel primitive is no failure, and its row says what needs it', () => {
  const rows = primitiveRows([
    { name: 'timed-sets', present: true },
    { name: 'netem', present: false, reason: 'qdisc kind is unknown' },
    { name: 'netem-jitter', present: true, reason: 'qdisc kind is unknown' },
  ])
  expect(rows).toMatchObject([
    { state: 'ok' },
    { state: 'without', found: 'qdisc kind is unknown', fix: expect.stringContaining('latency') },
    { state: 'ok', found: 'Trellis makes jitter itself, so the kernel need not' },
  ])
  expect(isFit(rows)).toBe(true)
})

test('a tracer that does not run limits its faults, each with the reason and the fix', () => {
  const rows = tracerRows(whyNoTracing({ TRELLIS_NATIVE_PROGRAM: '/no/such/program' }))
  expect(rows.map(({ name }) => name)).toEqual(['powerLoss', 'disk faults', 'clock faults'])
  for (const row of rows)
    expect(row).toMatchObject({
      state: 'without',
      found: expect.stringMatching(/^needs .*(ENOENT|x86-64)/),
      fix: expect.stringMatching(/install Trellis again|such a machine/),
    })
})
