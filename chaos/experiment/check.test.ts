import { expect, test } from 'vitest'
import { InputError } from '../../api/parsing/errors.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { checkAgainst } from './check.ts'
import { experimentKind } from './document.ts'

const nodes = ['miner-0', 'miner-1', 'miner-2', 'load-0'].map(name => ({
  name,
  group: name.split('-')[0]!,
  role: name.split('-')[0]!,
  region: 'eu',
}))

const document = (faults: string, more = ''): string => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: {name: cut}
spec:
  testnet: quick
  faults:
    - ${faults}
${more}`

/** Problems of the document by itself or, if it has none, with the testnet's nodes. */
function problemsOf(text: string): string[] {
  try {
    const [parsed] = parseDocuments(text, 'f.yaml', [experimentKind])
    return checkAgainst(parsed!.value, 'quick', nodes).map(violation => {
      const { path, message, fix } = parsed!.problem(violation)
      return `${path}: ${message}; ${fix}`
    })
  } catch (error) {
    if (!(error instanceof InputError)) throw error
    return error.problems.map(({ path, message, fix }) => `${path}: ${message}; ${fix}`)
  }
}

test.each([
  ['{name: a, duration: 20s, partition: {shape: halves}}'],
  [
    '{name: a, at: 5s, duration: 20s, select: {roles: [miner], count: 2}, latency: {delay: 100ms, jitter: 10ms, correlation: 25%}}',
  ],
  ['{name: a, duration: 20s, partition: {shape: groups, groups: [[miner], [load]], direction: in}}'],
  ['{name: a, duration: 20s, select: {percent: 50%}, kill: {}}'],
  ['{name: a, duration: 20s, kill: {stagger: 5s}}'],
  ['{name: a, duration: 20s, clock: {behind: 1500ms}}'],
  ['{name: a, duration: 20s, powerLoss: {stagger: 1s}}'],
  ['{name: a, duration: 20s, cpu: {limit: 50m}}'],
  ['{name: a, duration: 20s, disk: {delay: 100ms, errors: 50%}}'],
  ['{name: a, duration: 20s, disk: {damage: {file: "**/*.log", how: truncate, at: 90%}}}'],
  ['{name: a, duration: 20s, select: {roles: [validator]}, kill: {}}'],
  ['{name: a, replace: {args: [], keep: true}}'],
  ['{name: a, upgrade: {height: 9}}\n    - {name: b, when: {after: a}, duration: 9s, kill: {}}'],
  ['{name: a, replace: {command: x}}\n    - {name: b, at: 5s, duration: 20s, pause: {}}'],
  ['{name: a, duration: 20s, bandwidth: {rate: 1Mbit/s}}\n    - {name: b, duration: 20s, loss: {percent: 5%}}'],
])('accepts %s', faults => expect(problemsOf(document(faults))).toEqual([]))

test.each([
  ['{name: a, duration: 20s}', 'does not say what `a` does'],
  ['{name: a, duration: 20s, kill: {}, pause: {}}', 'cannot be combined with `kill`'],
  ['{name: a, duration: 25h, kill: {}}', 'must be at most 24h'],
  ['{name: a, at: 20h, duration: 5h, kill: {}}', 'the run allows 24h'],
  [
    '{name: a, duration: 20s, kill: {}}\n    - {name: a, duration: 1s, pause: {}}',
    '`a` is already the name of spec.faults[0]',
  ],
  ['{name: a, duration: 20s, partition: {shape: groups}}', 'needs its sides'],
  [
    '{name: a, duration: 20s, partition: {shape: halves, groups: [[miner], [load]]}}',
    'does not apply to shape `halves`',
  ],
  [
    '{name: a, duration: 20s, partition: {shape: groups, groups: [[miner], [load, miner]]}}',
    'group `miner` is already on side 1',
  ],
  ['{name: a, duration: 20s, partition: {shape: bridge, direction: in}}', 'needs exactly two sides'],
  ['{name: a, duration: 20s, partition: {shape: halfs}}', 'did you mean `halves`?'],
  ['{name: a, duration: 20s, select: {groups: [miners]}, kill: {}}', 'did you mean `miner`?'],
  [
    '{name: a, duration: 20s, select: {names: [miner-7]}, kill: {}}',
    'spec.faults[0].select.names[0]: the testnet has no name `miner-7`',
  ],
  ['{name: a, duration: 20s, select: {regions: [mars]}, kill: {}}', 'it has eu'],
  ['{name: a, duration: 20s, select: {roles: [load], groups: [miner]}, kill: {}}', 'no node matches all its criteria'],
  ['{name: a, duration: 20s, select: {count: 1}, partition: {shape: halves}}', '1 node is too few for shape `halves`'],
  ['{name: a, duration: 20s, select: {count: 1, percent: 20%}, kill: {}}', 'cannot be combined with `count`'],
  ['{name: a, duration: 20, kill: {}}', 'write `20s` for seconds'],
  [
    '{name: a, duration: 20s, bandwidth: {rate: 250mbps}}',
    'expected a rate, got "250mbps"; write `250Mbit/s` for megabits or `250MB/s` for megabytes',
  ],
  ['{name: a, duration: 20s, latency: {delay: 50m}}', '"50m" must be at most 60s; write `50ms` for milliseconds'],
  ['{name: a, duration: 1s, kill: {stagger: 2h}}', 'must be at most 1h'],
  ['{name: a, duration: 23h, kill: {stagger: 50m}}', 'with 4 targets the fault ends 91800s after the start'],
  ['{name: a, duration: 1s, replace: {command: x, keep: true}}', 'replace.keep: cannot be combined with a duration'],
  ['{name: a, upgrade: {command: x}}', 'does not say where the nodes halt'],
  ['{name: a, duration: 9s, upgrade: {height: 9}}', 'does not apply to an upgrade'],
  ['{name: a, upgrade: {height: 9, vote: reject}}', 'applies only to a `plan`'],
  ['{name: a, upgrade: {height: 9, args: [], backWithin: 9s}}', 'applies only to nodes that restart by themselves'],
  [
    '{name: a, duration: 9s, kill: {}}\n    - {name: b, when: {after: a}, upgrade: {args: []}}',
    'names no upgrade above',
  ],
  [
    '{name: a, upgrade: {plan: v2, args: []}}\n    - {name: b, when: {after: a}, upgrade: {args: []}}',
    'changes its build',
  ],
  [
    '{name: a, upgrade: {plan: v2}}\n    - {name: b, when: {after: a}, upgrade: {plan: v2}}',
    'is already proposed by a fault above',
  ],
  ['{name: a, duration: 1s, replace: {}}', 'does not name the other build'],
  [
    '{name: a, replace: {command: x}}\n    - {name: b, duration: 9s, replace: {command: y}}',
    'while `a` changes its build',
  ],
  [
    '{name: a, at: 5s, duration: 9s, replace: {command: x}}\n    - {name: b, duration: 9s, pause: {}}',
    'while `a` changes its build',
  ],
  ['{name: a, duration: 1s, clock: {}}', 'does not say how far the clock is off'],
  ['{name: a, duration: 1s, clock: {ahead: 1s, behind: 1s}}', 'a clock cannot be ahead and behind'],
  ['{name: a, duration: 1s, clock: {ahead: 25h}}', 'must be at most 24h'],
  ['{name: a, run: {command: [curl, "{miner-0.api}"]}}', 'run.command[1]: `{miner-0.api}` would not be replaced'],
  ['{name: a, run: {command: [echo hi]}}', 'or `[sh, -c, "echo hi"]`'],
  ['{name: a, duration: 1s, cpu: {limit: 50}}', '50 must be at most 8; write `50m`'],
  ['{name: a, duration: 1s, powerLoss: }', 'got nothing; write `powerLoss: {}`'],
  ['{name: a, duration: 1s, kill: {}, select: {pick: leader}}', '`; choose one of them'],
  ['{name: a, powerLoss: {}}', 'needs a duration'],
  ['{name: a, duration: 1s, disk: {full: false}}', 'does not say what is wrong with the disk'],
  ['{name: a, duration: 1s, disk: {full: true, damage: {file: a, how: flip}}}', 'cannot be combined with `full`'],
  ['{name: a, duration: 1s, disk: {damage: {file: a/../../b, how: flip}}}', "below the node's data folder"],
  ['{name: a, duration: 1s, disk: {damage: {file: /etc/b, how: flip}}}', "below the node's data folder"],
  ['{name: a, duration: 20s, explode: {}}', 'has no field `explode`'],
  ['{name: a, duration: 20s, latency: {delay: 50ms, reordering: 60%}}', 'must be at most 50%'],
])('refuses %s: %s', (faults, expected) => expect(problemsOf(document(faults)).join('\n')).toContain(expected))

test('refuses a fault that ends after the run, a wrong schedule and another testnet', () => {
  const fault = '{name: a, at: 5s, duration: 20s, kill: {}}'
  expect(problemsOf(document(fault, '  duration: 10s\n'))[0]).toBe(
    'spec.faults[0].duration: the fault ends 25s after the start, but the run allows 10s; end it within 10s or raise spec.duration',
  )
  expect(problemsOf(document(fault, '  schedule: {cron: 99 3 * * *}\n'))[0]).toBe(
    'spec.schedule.cron: `99 3 * * *` is not a cron expression: Invalid value for minute: 99; write minute, hour, day of month, month and day of week, for example `30 3 * * *`',
  )
  expect(problemsOf(document(fault, '  schedule: {cron: 0 3 * * *, timeZone: Mars}\n'))[0]).toContain(
    '`Mars` is not a known time zone',
  )
  const long = document(fault, '  repeat: 3\n').replace('name: cut', `name: ${'c'.repeat(45)}`)
  expect(problemsOf(long)[0]).toContain('metadata.name: has 45 characters')
  expect(problemsOf(document(fault).replace('testnet: quick', 'testnet: slow'))[0]).toContain(
    '`slow` is not the selected testnet',
  )
})

test('refuses a testnet with more nodes than a record holds, before the run', () => {
  const [parsed] = parseDocuments(document('{name: a, duration: 1s, pause: {}}'), 'f.yaml', [experimentKind])
  const many = Array.from({ length: 1_201 }, (_, index) => ({ ...nodes[0]!, name: `miner-${index}` }))
  expect(checkAgainst(parsed!.value, 'quick', many)).toMatchObject([
    { message: 'the testnet has 1201 nodes, and the record of a run holds 1200' },
  ])
})

test.each([
  ['figure: lags, during: a, atMost: 1', 'did you mean `lag`?'],
  ['figure: lag, atMost: 1', 'spec.limits[0].during: is missing; write for example `faults`'],
  ['figure: lag, during: recover, atMost: 1', 'has no fault `recover`; did you mean `recovery`?'],
  [
    'figure: memory, during: a',
    'spec.limits[0]: the limit on `memory` has no bound; write for example `atMost: 300MiB`',
  ],
  ['figure: memory, during: a, atLeast: 1GiB', 'spec.limits[0].atLeast: does not apply to `memory`'],
  ['figure: memory, during: a, atMost: 300', 'no node is so small; write `300MiB`'],
  ['figure: finality, during: a, atLeast: 1', 'write for example `is: advances`'],
  ['figure: longestPause, during: a, atMost: 5', 'atMost: expected a duration, got 5; write `5s` for seconds'],
  ['figure: lag, during: a, atMost: 5s', 'spec.limits[0].atMost: expected a number, got "5s"'],
  ['figure: transactionRate, during: a, atLeast: 0.5', 'or a decimal in quotes, got 0.5'],
  ['figure: longestPause, during: a, atLeast: 1m, atMost: 30s', 'because `atLeast` is above `atMost`'],
  ['figure: reorgDepth, during: a, atMost: 2x', 'atMost: cannot be relative for `reorgDepth`'],
  ['figure: blockRate, during: a, atLeast: 0x', 'the factor must be above 0'],
  ['figure: blockRate, during: a, atLeast: 2x, atMost: 1.5x', 'because `atLeast` is above `atMost`'],
  ['figure: blockRate, during: a, select: {groups: [miner]}, atLeast: 5%', 'is a figure of the whole chain'],
  ['figure: lag, during: a, atMost: 1}, {figure: lag, during: a, atMost: 2', '`spec.limits[0]` already limits it'],
  [
    'figure: lag, during: a, select: {groups: [minr]}, atMost: 1',
    'spec.limits[0].select.groups[0]: the testnet has no group',
  ],
  ['figure: lag, during: a, select: {groups: [load], roles: [miner]}, atMost: 1', 'no node matches'],
])('refuses the limit %s', (limit, problem) =>
  expect(problemsOf(document('{name: a, duration: 20s, kill: {}}', `  limits: [{${limit}}]`))).toEqual([
    expect.stringContaining(problem),
  ]),
)
