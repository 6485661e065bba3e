import * as fc from 'fast-check'
import { createElement } from 'react'
import { describe, expect, test } from 'vitest'
import { forTerminal } from '../../foundation/text/own-codes.ts'
import { coloured, type Style } from '../../foundation/text/theme.ts'
import { widthOf } from '../../foundation/text/width.ts'
import { createFeed, type FeedScope } from '../../sdk/watch/feed.ts'
import { update } from '../../sdk/watch/state.ts'
import { colouredLines, ink, screenLines as shown } from '../../test/fixtures/dashboard-screen.ts'
import { NOW, names, node, picture, watching } from '../../test/fixtures/watched-testnet.ts'
import { applyInput } from '../input/apply-input.ts'
import { bindingsOf } from '../keys.ts'
import { press } from '../model/press.ts'
import { type DashboardState, initialState } from '../model/state.ts'
import { MIN_SCREEN } from '../model/window.ts'
import { toneProps } from '../theme.ts'

const keys = (state: DashboardState, ...pressed: readonly string[]): DashboardState =>
  pressed.reduce((now, key) => press(now, key, 10).state, state)

const experiment = {
  name: 'cut',
  testnet: 'net',
  phase: 'inject',
  message: '',
  startedAt: NOW,
  over: false,
  faults: [{ name: 'halves', state: 'active', until: NOW + 7_500, targets: 3, sides: [2, 1] }],
  verdict: [],
  timeline: [],
}

describe('a testnet at 80x24', () => {
  test('shows its height beside any conditions', () => {
    const shownWith = (finalizing: boolean): string => {
      const { report, ...more } = picture([names(3)])
      const parts = ['Provisioned', 'Connected', 'Converged'].map(name => ({
        name,
        holds: true,
        code: 'x',
        reason: 'x',
      }))
      const last = ['Finalizing', 'Ready'].map(name => ({ name, holds: finalizing, code: 'x', reason: 'x' }))
      return shown(watching({ ...more, report: { ...report, conditions: [...parts, ...last] } }))[1]!
    }
    expect(shownWith(true)).toContain('● Ready  3/3 ready · height 100 · final 92')
    expect(shownWith(false)).toMatch(/^ ▲ not finalizing {2}3\/3 ready · height 100/)
  })

  test('shows the figures of the workload with the faults, or in one line where they do not fit', () => {
    const calm = { hasFault: false, sent: 20, included: 20, errors: 0, inclusion: { medianMs: 500, p99Ms: 900 } }
    const inclusion = { medianMs: 500, p99Ms: 2_000, isP99Open: true }
    const traffic = {
      intervalMs: 2_000,
      intervals: [calm, { ...calm, hasFault: true, included: 0, errors: 5, inclusion }],
    }
    const state = watching({ ...picture([names(3)]), experiments: [{ ...experiment, traffic }] })
    expect(shown(state)).toEqual(
      expect.arrayContaining([
        ' included            0/s █▁ max 10/s',
        ' inclusion p99   ≥ 2.0 s ▄█ max 2.0 s',
        ' faults                   ━',
      ]),
    )
    expect(shown(state, 80, 18)).toContain(' included 0/s  errors 2.5/s  inclusion p99 ≥ 2.0 s')
  })

  test('one chain', () => {
    const lines = shown(watching(picture([names(3)])))
    expect(lines).toHaveLength(24)
    expect(lines[0]).toMatch(/^ trellis this machine › net +● live$/)
    expect(lines[1]).toContain('● Provisioned ● Converged  3/3 ready · height 100 · final 92')
    expect(lines[2]).toMatch(/^── one chain ─+$/)
    expect(lines[3]).toMatch(/^ trunk █+ 3 on aaaaaaaa at 100 {2}miner-0 miner-1 miner-2$/)
    expect(lines[4]).toContain('height spread ▁ none')
    expect(lines[7]).toMatch(/^❯ miner-0 +● ready +100 +0 +trunk +aaaaaaaa/)
    expect(lines.at(-1)).toContain('? help')
  })
  test('a partition: the sides, the fault with its countdown, each node with its branch', () => {
    const text = shown(watching(picture([['miner-0', 'miner-1'], ['miner-2']], [experiment]))).join('\n')
    expect(text).toContain('▲ not converged: 2 heads')
    expect(text).toContain('── 2 chains after height 94, in the partition halves ─')
    expect(text).toMatch(/ 1f00 █+ +2 on aaaaaaaa at 100 +miner-0 miner-1\n 2f00 ▓+ +1 on bbbbbbbb at {2}99 {2}miner-2/)
    expect(text).toContain('▲ halves active, 8 s left, cuts 2 from 1')
    expect(text).toMatch(/miner-2 .* 2f00 +bbbbbbbb/)
  })
  test('a fault that may end early has no countdown', () => {
    const faults = experiment.faults.map(fault => ({ ...fault, mayEndEarly: true }))
    const limited = { ...experiment, faults }
    const text = shown(watching(picture([['miner-0', 'miner-1'], ['miner-2']], [limited]))).join('\n')
    expect(text).toContain('▲ halves active, cuts 2 from 1')
  })
  test('asks for the cause of two chains only when no experiment explains them', () => {
    const titleWith = (...experiments: (typeof experiment)[]): string =>
      shown(watching(picture([['a'], ['b']], experiments))).find(text => text.includes('2 chains'))!
    expect(titleWith()).toContain('2 chains after height 94: a partition, or a fork')
    expect(titleWith({ ...experiment, faults: [{ ...experiment.faults[0]!, state: 'over' }] })).toContain(
      'not healed yet',
    )
  })
  test('one cut is one event', () => {
    const pairs = ['a', 'b', 'c'].flatMap(left => ['x', 'y', 'z'].map(right => [left, right] as const))
    const ends = pairs.flatMap(([left, right]) => [[left, right] as const, [right, left] as const])
    const lost = { kind: 'peer', change: 'disconnected', peer: '', direction: 'inbound', reason: 'dead link' } as const
    const state = ends.reduce(
      (before, [node, name], index) =>
        update(before, { kind: 'node-event', testnet: 'net', node, event: { ...lost, name, at: NOW + 400 * index } }),
      watching(picture([names(3)])),
    )
    expect(shown(state).filter(text => text.includes('lost'))).toEqual([
      expect.stringMatching(/ 6 nodes lost 9 links: dead link$/),
    ])
  })
  test('the verdict stays after the run', () => {
    const timeline = [{ at: NOW - 90_000, text: 'failed' }]
    const over = { ...experiment, over: true, phase: 'Failed', message: 'two heads at the end', timeline }
    expect(shown(watching(picture([names(3)], [over]))).join('\n')).toMatch(
      /✗ cut failed 90s ago; x shows the findings\n +two heads at the end/,
    )
  })
  test('a lost source: the last picture, dimmed, with its age and the reason', () => {
    const state = update(watching(picture([names(3)])), { kind: 'lost', at: NOW + 1_000, reason: 'it is gone' })
    const text = shown(state, 80, 24, NOW + 40_000)
    expect(text[0]).toMatch(/▲ 40s old$/)
    expect(text.at(-1)).toContain('it is gone; retrying')
    const content = colouredLines(state, 80, 24, NOW + 40_000).slice(1, -1)
    // The only other style is that of the row under the cursor.
    const styled = content.filter(line => !line.includes('❯')).join()
    expect(new Set(styled.match(/\[\d+(;\d+)*m/g))).toEqual(new Set(['[2m', '[22m']))
  })
})

test('the help page lists the keys, without those that --readonly disables', () => {
  const help = shown(keys(watching(picture([names(1)])), '?'), 80, 30).join('\n')
  expect(help).toContain('ctrl-d')
  expect(help).toMatch(/q +quit/)
  const safe = update(initialState('', true, 'net'), { kind: 'testnet', picture: picture([names(1)]) })
  expect(shown(keys(safe, '?'), 80, 30).join('\n')).not.toContain('ctrl-d')
})

describe('80x24 has room for', () => {
  const state = watching(picture([names(3)]))
  const text = (of: DashboardState): string => shown(of).join('\n')

  test('every key on the help page', () => {
    const page = text(keys(state, '?'))
    for (const { help } of bindingsOf('testnet', false)) expect(page).toContain(help)
  })
  test('the summary of an experiment, and the question that starts it', () => {
    const summary = 'Two halves that cannot hear each other, and a long explanation of what comes of that in the end.'
    const entries = [{ name: 'halves', file: '/halves.yaml', faults: 'split 20s, another 30s', summary }]
    const library = update(keys(state, 'r'), { kind: 'library', entries })
    expect(text(library)).toMatch(/❯ halves +Two halves that cannot hear each other.*… +split 20s/)
    const long = { ...entries[0]!, name: 'h'.repeat(80) }
    const asked = keys(update(library, { kind: 'library', entries: [long] }), 'enter')
    expect(text(asked)).toMatch(/run h+… y yes, any other key no$/m)
  })
  test('the end of a long prompt', () => {
    expect(text(keys(state, ':', ...`run /${'long/'.repeat(30)}a.yaml`))).toMatch(/^ :…[long/]+a\.yaml▏$/m)
  })
  test('complete findings, and the last entries of the timeline', () => {
    const finding =
      'No halt (broken promise): the chain halted at height 9 for 17.2 s, although all nodes were healthy and connected'
    const verdict = ['Safety', 'passed: No fork: none', 'Liveness', 'passed: No crash: none', `failed: ${finding}`]
    const timeline = Array.from({ length: 40 }, (_, at) => ({ at, text: `entry ${at}` }))
    const over = { ...experiment, over: true, phase: 'failed', verdict, timeline }
    const page = text(keys(watching(picture([names(3)], [over])), 'x'))
    expect(page.replaceAll(/\s+/g, ' ')).toContain(`Liveness: ● No crash ✗ ${finding} Safety: ● No fork`)
    expect(page).toContain('entry 39')
  })
  test('the nodes of each side', () => {
    const [first, ...others] = names(16)
    const odd = others.filter((_, index) => index % 2 === 0)
    const cut = text(watching(picture([others.filter(name => !odd.includes(name)), ['load-0', first!, ...odd]])))
    expect(cut).toMatch(/ 1f00 .* miner-2,4,6,8,10,12,14$/m)
    expect(cut).toMatch(/ 2f00 .* {2}load-0 miner-0\.\.1,3,/m)
  })
})

test('peers are shown at their own current height', () => {
  const peer = { id: 'p', name: 'miner-1', address: '', direction: 'inbound', score: 0, latencyMs: 5 } as const
  const peers = [{ ...peer, connectedAt: NOW, head: { hash: 'a', height: 3 } }]
  const opened = keys(watching(picture([names(3)])), 'enter')
  const detail = { at: NOW, node: 'miner-0', peers, peersError: '', log: [] }
  expect(shown(update(opened, { kind: 'detail', detail })).join('\n')).toMatch(/miner-1 .* 5 ms +100 /)
})

test('a text scrolled to its end scrolls back with the next key', () => {
  const size = { columns: 80, rows: 24 }
  const typed = (of: DashboardState, ...pressed: readonly string[]): DashboardState =>
    pressed.reduce((now, name) => applyInput(now, { kind: 'keys', names: [name] }, size).state, of)
  const end = typed(watching(picture([names(3)])), 'd', 'G')
  expect(shown(end)).not.toEqual(shown(typed(end, 'k')))
  expect(shown(typed(end, 'k', 'j'))).toEqual(shown(end))
})

test.each([14, 15, 24, 41])('a screen of %d rows shows the cursor wherever it is, beside many branches', rows => {
  const sides = Array.from({ length: 6 }, (_, side) => names(60).filter((_, index) => index % 6 === side))
  const faults = [...experiment.faults, ...experiment.faults]
  const state = watching(picture(sides, [{ ...experiment, faults }]))
  for (const pressed of [[], ['pagedown', 'pagedown'], ['G']])
    expect(shown(keys(state, ...pressed), 60, rows).join('\n')).toMatch(/^❯ miner-/m)
})

test('a list of a thousand nodes shows the rows around the cursor', () => {
  const lines = shown(keys(watching(picture([names(1_000)])), 'G'), 100, 30)
  expect(lines.some(text => text.startsWith('❯ miner-999'))).toBe(true)
  expect(lines.filter(text => text.includes('miner-')).length).toBeLessThan(30)
})

test('without a testnet the screen says how to start one', () => {
  const state = update(initialState('this machine', false, undefined), {
    kind: 'testnets',
    at: NOW,
    reports: [],
    note: '',
  })
  expect(shown(state).join('\n')).toContain('trellis up FILE')
})

describe('hostile text', () => {
  const withLog = (...log: string[]): DashboardState => {
    const detail = { at: NOW, node: 'miner-0', peers: [], peersError: '', log }
    return update(keys(watching(picture([names(1)])), 'l'), { kind: 'detail', detail })
  }
  test.each([
    ['\u001b[2Jred', ' red'],
    ['\u001b[31mred', ' red'],
    ['\u001b]8;;http://a\u0007link', ' link'],
    ['a\u009b2Jb\u202ec', ' ab c'],
    ['a\nb\tc', ' a b c'],
    ['東京'.repeat(20), ` ${'東京'.repeat(14)}東…`],
    ['x'.repeat(1_000_000), ` ${'x'.repeat(58)}…`],
  ])('in a log cannot break the frame: %#', (text, expected) =>
    expect(colouredLines(withLog(text, 'next'), 60).slice(3, 5)).toEqual([expected, ' next']),
  )
  test('in a name reaches no view', () => {
    const name = 'a\u001b]0;title\u0007\u001b[41m\nb'
    const state = watching(picture([[name]], [{ ...experiment, name, message: name }]))
    for (const pressed of [[], ['enter'], ['d'], ['x'], ['ctrl-d']]) {
      const text = colouredLines(keys(state, ...pressed)).join('\n')
      expect(text).toContain('a b')
      expect(text).not.toContain('\u001b]')
      expect(text).not.toContain('\u001b[41m')
    }
  })
})

test('the row under the cursor is reversed across the whole width', () => {
  const row = colouredLines(watching(picture([names(3)]))).find(line => line.includes('❯'))
  expect(row?.split('\u001b')).toEqual(['', expect.stringMatching(/^\[7m❯ miner-0 .{70}$/), '[27m'])
})

test('every line fits, and their number is that of the rows, for any size, view and names', () =>
  fc.assert(
    fc.property(
      fc.integer({ min: MIN_SCREEN.columns, max: 220 }),
      fc.integer({ min: MIN_SCREEN.rows, max: 70 }),
      fc.array(fc.string({ unit: 'grapheme', minLength: 1, maxLength: 70 }), { minLength: 1, maxLength: 40 }),
      fc.array(fc.constantFrom('j', 'enter', 'd', 'l', 'x', 'r', 'b', '?', 'esc', 's', '/', ':', 'G'), {
        maxLength: 6,
      }),
      fc.integer({ min: 1, max: 6 }),
      (columns, rows, all, pressed, chains) => {
        const parts = Array.from({ length: Math.min(chains, all.length) }, (_, part) =>
          all.filter((_, index) => index % chains === part),
        )
        const base = picture(parts, [experiment])
        const odd = {
          ...base,
          nodes: base.nodes.map(each => node(each.name, { region: each.name, reason: each.name })),
        }
        const lines = shown(keys(watching(odd), ...pressed), columns, rows)
        expect(lines).toHaveLength(rows)
        for (const text of lines) expect(widthOf(text), text).toBeLessThanOrEqual(columns)
      },
    ),
    { numRuns: 60 },
  ))

test('a window that is too small says so', () => {
  expect(shown(watching(picture([names(3)])), 40, 10)[0]).toBe('40x10 is too small')
})

describe('several testnets', () => {
  /** `net` is open, and a partition has split `hub`. */
  function watchingBoth(isHubLost = false): DashboardState {
    let state = initialState('this machine', false, 'net')
    const counts = { sent: 9, arrived: 6, refunded: 1, pending: 2, isStale: false }
    const faults = [{ ...experiment.faults[0]!, testnet: 'hub' }]
    const run = { ...experiment, faults, routes: [{ bridge: 'way', from: 'hub', to: 'net', ...counts }] }
    const follow = ({ testnet, emit }: FeedScope): void => {
      const own = picture(testnet === 'net' ? [names(2)] : [names(2), ['last']], [run])
      emit({ kind: 'testnet', picture: { ...own, linked: ['net', 'hub'] } })
      if (isHubLost && testnet === 'hub') emit({ kind: 'lost', at: NOW, reason: 'gone' })
    }
    createFeed({ follow, peers: async () => [], log: async () => [], logEveryMs: 1 }, event => {
      state = update(state, event)
    }).setFocus({ testnet: 'net', node: undefined, blocks: 0 })
    return state
  }

  test('each has its own heads and faults, above the transfers', () => {
    const lines = shown(watchingBoth()).map(text => text.replace(/[ ─]+/g, ' ').trim())
    expect(lines.slice(4, 11)).toEqual([
      'hub ▲ split in 2 3/3 100 92 halves',
      'net ● running 2/2 100 92',
      'BRIDGE SENT ARRIVED REFUNDED PENDING',
      'way: hub → net 9 6 1 2',
      '▲ cut: inject',
      '▲ halves active, 8 s left, cuts 2 from 1 nodes of hub',
      'net: one chain',
    ])
  })

  test('one that is lost does not put the open one out of date', () => {
    expect(shown(watchingBoth(true)).join()).toMatch(/● live.*hub +✗ unreachable/)
  })

  test('tab goes round, also past one that does not answer', () => {
    expect(keys(watchingBoth(), 'tab')).toMatchObject({ testnet: 'hub', picture: undefined })
    expect(keys(watchingBoth(), 'tab', 'tab').testnet).toBe('net')
    expect(keys(watchingBoth(), 'tab', 'esc').linked).toEqual([])
  })

  test('a short screen says how many rows it leaves out', () => {
    expect(shown(watchingBoth(), MIN_SCREEN.columns, 17)[2]).toContain('1 more')
  })
})

test.each(Object.keys(toneProps) as Style[])('the tone %s has the colour that the other commands use', tone => {
  const [opening] = forTerminal(coloured(tone, 'text')).split('text')
  expect(ink.renderToString(createElement(ink.Text, toneProps[tone], 'text'))).toContain(`${opening}text`)
})
