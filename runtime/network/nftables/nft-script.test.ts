import { expect, test } from 'vitest'
import { active, peer, rowOf } from '../../../test/fixtures/chaos/agent-rows.ts'
import type { ActiveRow } from '../parts.ts'
import { noNumbers, planKernel } from '../plan.ts'
import { compileNft, emptyTable } from './nft-script.ts'

const compile = (rows: readonly ActiveRow[], existing = emptyTable, now = 1_000) =>
  compileNft(planKernel(rows, noNumbers), existing, now)

test('a cut in both directions, IPv4 and IPv6', () => {
  const classes = (['in', 'out'] as const).map(direction => ({
    direction,
    link: { drop: true },
    peers: [peer('10.0.0.2'), peer('FD00::2')],
  }))
  const row = { id: 'cut', endsAt: 1, classes }
  expect(compile([active(row, 6_000.7)]).full).toMatchInlineSnapshot(`
    "add table inet trellis
    add chain inet trellis in { type filter hook prerouting priority raw; policy accept; }
    add chain inet trellis out { type filter hook postrouting priority filter; policy accept; }
    add map inet trellis met1_4 { type ipv4_addr : counter; flags timeout; }
    add map inet trellis met1_6 { type ipv6_addr : counter; flags timeout; }
    add map inet trellis met2_4 { type ipv4_addr : counter; flags timeout; }
    add map inet trellis met2_6 { type ipv6_addr : counter; flags timeout; }
    add counter inet trellis met1_10.0.0.2
    add counter inet trellis met1_fd00__2
    add counter inet trellis met2_10.0.0.2
    add counter inet trellis met2_fd00__2
    flush chain inet trellis in
    flush chain inet trellis out
    add rule inet trellis in icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit, nd-neighbor-advert } return
    add rule inet trellis in counter name ip saddr map @met1_4 comment "run/cut"
    add rule inet trellis in counter name ip6 saddr map @met1_6 comment "run/cut"
    add rule inet trellis in ip saddr @met1_4 drop
    add rule inet trellis in ip6 saddr @met1_6 drop
    add rule inet trellis out icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit, nd-neighbor-advert } return
    add rule inet trellis out counter name ip daddr map @met2_4 comment "run/cut"
    add rule inet trellis out counter name ip6 daddr map @met2_6 comment "run/cut"
    add rule inet trellis out ip daddr @met2_4 drop
    add rule inet trellis out ip6 daddr @met2_6 drop
    flush map inet trellis met1_4
    add element inet trellis met1_4 { 10.0.0.2 timeout 5000ms : met1_10.0.0.2 }
    flush map inet trellis met1_6
    add element inet trellis met1_6 { fd00::2 timeout 5000ms : met1_fd00__2 }
    flush map inet trellis met2_4
    add element inet trellis met2_4 { 10.0.0.2 timeout 5000ms : met2_10.0.0.2 }
    flush map inet trellis met2_6
    add element inet trellis met2_6 { fd00::2 timeout 5000ms : met2_fd00__2 }
    "
  `)
})

test('rules that wait for a second count, drop and lose nothing before it', () => {
  const rows = [rowOf('cut', 'in', { drop: true }, '10.0.0.2'), rowOf('lossy', 'in', { loss: 0.5 }, '10.0.0.3')]
  const { structure } = compile(rows.map(row => ({ ...active(row, 6_000), startsAt: 1_700_000_000_000 })))
  const acting = structure.split('\n').filter(line => line.includes(' ip saddr '))
  expect(acting).toHaveLength(4)
  for (const rule of acting) expect(rule).toMatch(/ meta time >= 1700000000 (counter|drop|numgen)/)
})

test('loss, delay and rate, IPv4 and IPv6', () => {
  const rows = [
    active(rowOf('loss', 'in', { loss: 0.25 }, '10.0.0.2'), 6_000),
    active(rowOf('lossy', 'out', { loss: 0.01, delayMs: 50 }, '10.0.0.2', 'fd00::2'), 6_000),
    active(rowOf('slow', 'out', { rate: 1_000 }, '10.0.0.2', '10.0.0.3'), 4_000),
  ]
  expect(compile(rows).full).toMatchInlineSnapshot(`
    "add table inet trellis
    add chain inet trellis in { type filter hook prerouting priority raw; policy accept; }
    add chain inet trellis out { type filter hook postrouting priority filter; policy accept; }
    add map inet trellis met1_4 { type ipv4_addr : counter; flags timeout; }
    add map inet trellis lost1_4 { type ipv4_addr : counter; flags timeout; }
    add map inet trellis met2_4 { type ipv4_addr : counter; flags timeout; }
    add map inet trellis met2_6 { type ipv6_addr : counter; flags timeout; }
    add map inet trellis lost2_4 { type ipv4_addr : counter; flags timeout; }
    add map inet trellis lost2_6 { type ipv6_addr : counter; flags timeout; }
    add map inet trellis met3_4 { type ipv4_addr : counter; flags timeout; }
    add map inet trellis s0_4 { type ipv4_addr : classid; flags timeout; }
    add map inet trellis s0_6 { type ipv6_addr : classid; flags timeout; }
    add map inet trellis s1_4 { type ipv4_addr : classid; flags timeout; }
    add counter inet trellis met1_10.0.0.2
    add counter inet trellis lost1_10.0.0.2
    add counter inet trellis met2_10.0.0.2
    add counter inet trellis met2_fd00__2
    add counter inet trellis lost2_10.0.0.2
    add counter inet trellis lost2_fd00__2
    add counter inet trellis met3_10.0.0.2
    add counter inet trellis met3_10.0.0.3
    flush chain inet trellis in
    flush chain inet trellis out
    add rule inet trellis in icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit, nd-neighbor-advert } return
    add rule inet trellis in counter name ip saddr map @met1_4 comment "run/loss"
    add rule inet trellis in numgen random mod 1000000 < 250000 counter name ip saddr map @lost1_4 drop
    add rule inet trellis out icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit, nd-neighbor-advert } return
    add rule inet trellis out counter name ip daddr map @met2_4 comment "run/lossy"
    add rule inet trellis out counter name ip6 daddr map @met2_6 comment "run/lossy"
    add rule inet trellis out numgen random mod 1000000 < 10000 counter name ip daddr map @lost2_4 meta priority set 7e11:fffe return
    add rule inet trellis out numgen random mod 1000000 < 10000 counter name ip6 daddr map @lost2_6 meta priority set 7e11:fffe return
    add rule inet trellis out counter name ip daddr map @met3_4 comment "run/slow"
    add rule inet trellis out meta priority set ip daddr map @s0_4 return
    add rule inet trellis out meta priority set ip6 daddr map @s0_6 return
    add rule inet trellis out meta priority set ip daddr map @s1_4 return
    flush map inet trellis met1_4
    add element inet trellis met1_4 { 10.0.0.2 timeout 5000ms : met1_10.0.0.2 }
    flush map inet trellis lost1_4
    add element inet trellis lost1_4 { 10.0.0.2 timeout 5000ms : lost1_10.0.0.2 }
    flush map inet trellis met2_4
    add element inet trellis met2_4 { 10.0.0.2 timeout 5000ms : met2_10.0.0.2 }
    flush map inet trellis met2_6
    add element inet trellis met2_6 { fd00::2 timeout 5000ms : met2_fd00__2 }
    flush map inet trellis lost2_4
    add element inet trellis lost2_4 { 10.0.0.2 timeout 5000ms : lost2_10.0.0.2 }
    flush map inet trellis lost2_6
    add element inet trellis lost2_6 { fd00::2 timeout 5000ms : lost2_fd00__2 }
    flush map inet trellis met3_4
    add element inet trellis met3_4 { 10.0.0.2 timeout 3000ms : met3_10.0.0.2, 10.0.0.3 timeout 3000ms : met3_10.0.0.3 }
    flush map inet trellis s0_4
    add element inet trellis s0_4 { 10.0.0.2 timeout 3000ms : 7e11:1, 10.0.0.3 timeout 3000ms : 7e11:3 }
    flush map inet trellis s0_6
    add element inet trellis s0_6 { fd00::2 timeout 5000ms : 7e11:2 }
    flush map inet trellis s1_4
    add element inet trellis s1_4 { 10.0.0.2 timeout 5000ms : 7e11:2 }
    "
  `)
})

test('each part counts the packets that it acts on: first drops, then each loss, then delays', () => {
  const rows = [
    active(rowOf('slow', 'out', { delayMs: 5 }, '10.0.0.2'), 6_000),
    active(rowOf('lossy', 'out', { loss: 0.5 }, '10.0.0.2'), 6_000),
    active(rowOf('cut', 'out', { drop: true }, '10.0.0.2'), 6_000),
    active(rowOf('gone', 'out', { loss: 1 }, '10.0.0.2'), 6_000),
  ]
  const acts = compile(rows)
    .structure.split('\n')
    .flatMap(
      line =>
        / trellis out (.*?)(?:counter name )?ip daddr (?:map )?@(\w+)_4 ?(drop)?/
          .exec(line)
          ?.slice(1)
          .join(' ')
          .trim() ?? [],
    )
  expect(acts).toEqual([
    'met3',
    'met4',
    'met3 drop',
    'lost4',
    'met2',
    'numgen random mod 1000000 < 500000  lost2',
    'met1',
    'meta priority set  s0',
  ])
})

test('removes old objects of the table, and none that are still needed', () => {
  const { full, content } = compile([active(rowOf('cut', 'in', { drop: true }, '10.0.0.2'), 6_000)], {
    maps: new Set(['met1_4', 's0_6']),
    counters: new Set(['met1_10.0.0.2', 'met1_10.0.0.9', 'met7_10.0.0.2']),
  })
  expect(full.split('\n').filter(line => line.startsWith('delete'))).toEqual([
    'delete map inet trellis s0_6',
    'delete counter inet trellis met7_10.0.0.2',
  ])
  // The counters of a peer that has left the part stay.
  expect(content).toEqual({ maps: new Set(['met1_4']), counters: new Set(['met1_10.0.0.2', 'met1_10.0.0.9']) })
})

test.each([
  [6_000.9, ' { 10.0.0.2 timeout 5000ms : met1_10.0.0.2 }'],
  [1_020, ' { 10.0.0.2 timeout 20ms : met1_10.0.0.2 }'],
  [1_019.9, undefined],
  [900, undefined],
])('a lease until %d at 1000: no member outlives it, and none is for ever', (end, expected) => {
  const { members } = compile([active(rowOf('cut', 'in', { drop: true }, '10.0.0.2'), end)])
  const [flush, add] = members.trim().split('\n')
  expect(flush).toBe('flush map inet trellis met1_4')
  expect(add?.replace('add element inet trellis met1_4', '')).toBe(expected)
})

test('a renewal changes members only', () => {
  const rows = (end: number) => [active(rowOf('slow', 'out', { rate: 1_000 }, '10.0.0.2'), end)]
  expect(compile(rows(9_000)).structure).toBe(compile(rows(6_000)).structure)
  expect(compile(rows(9_000)).members).not.toBe(compile(rows(6_000)).members)
})

test('text of a row cannot add commands to the script', () => {
  const row = rowOf(
    'a"; flush ruleset; #'.repeat(20),
    'out',
    { drop: true },
    '10.0.0.2',
    '10.0.0.3 timeout 9d }; flush ruleset',
  )
  const { full } = compile([active(row, 6_000)])
  expect(full).not.toMatch(/flush ruleset|9d/)
  expect(Math.max(...[...full.matchAll(/comment "([^"]*)"/g)].map(([, text]) => text?.length ?? 0))).toBeLessThan(128)
})
