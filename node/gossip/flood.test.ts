import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { endless } from '../../test/fixtures/endless.ts'
import type { ValidationResult } from '../port/stack.ts'
import { Flood } from './flood.ts'

test('sends a new message once to all peers that do not have it', () => {
  const flood = new Flood()
  expect(flood.repeats('m', 'a')).toBe(false)
  expect(flood.begin('m', 'a')).toBe(true)
  expect(flood.repeats('m', 'b'), 'while it is judged').toBe(true)
  expect(flood.judged('m', 'accept')).toEqual(new Set(['a', 'b']))
  expect(flood.repeats('m', 'c')).toBe(true)
  expect(flood.publish('m'), 'what went round is not sent again').toBeNull()
})

test.each(['ignore', 'reject'] as const)('after %s it is not forwarded, unless this node publishes it', verdict => {
  const flood = new Flood()
  flood.begin('m', 'a')
  expect(flood.judged('m', verdict)).toBeNull()
  expect(flood.repeats('m', 'b')).toBe(true)
  expect(flood.publish('m')).toEqual(new Set())
  expect(flood.publish('m')).toBeNull()
})

test('publishing a message during its validation sends it at once, and not again with the verdict', () => {
  const flood = new Flood()
  flood.begin('m', 'a')
  expect(flood.publish('m')).toEqual(new Set(['a']))
  expect(flood.judged('m', 'accept')).toBeNull()
  expect(flood.publish('m')).toBeNull()
})

test('a message that no peer could take may be published again', () => {
  const flood = new Flood()
  flood.publish('m')
  flood.unsent('m')
  expect(flood.publish('m')).toEqual(new Set())
})

test('in any network a message stops circulating, and reaches all nodes connected through those that accept it', async () => {
  const network = fc.integer({ min: 2, max: 12 }).chain(count =>
    fc.record({
      count: fc.constant(count),
      links: fc.uniqueArray(fc.tuple(fc.nat(count - 1), fc.nat(count - 1)), {
        selector: ([a, b]) => `${Math.min(a, b)} ${Math.max(a, b)}`,
        maxLength: 40,
      }),
      verdicts: fc.array(fc.constantFrom<ValidationResult>('accept', 'accept', 'accept', 'ignore', 'reject'), {
        minLength: count,
        maxLength: count,
      }),
      /** Which of the waiting steps is next: any order of arrival. */
      order: endless(fc.nat(1_000)),
    }),
  )
  await fc.assert(
    fc.property(network, ({ count, links, verdicts, order }) => {
      const nodes = Array.from({ length: count }, () => new Flood())
      const peers = nodes.map((_, i) => [...new Set(links.flatMap(([a, b]) => (a === i ? [b] : b === i ? [a] : [])))])
      const neighbours = peers.map((all, i) => all.filter(peer => peer !== i))
      const judgements = nodes.map(() => 0)
      const sent = new Set<string>()
      const steps: (() => void)[] = []
      const send = (from: number, holders: ReadonlySet<string> | null) => {
        if (holders === null) return
        for (const to of neighbours[from]!.filter(peer => !holders.has(String(peer)))) {
          const hop = `${from} ${to}`
          expect(sent.has(hop), `${hop} carries it twice`).toBe(false)
          sent.add(hop)
          steps.push(() => arrive(to, from))
        }
      }
      const arrive = (node: number, from: number) => {
        const flood = nodes[node]!
        if (flood.repeats('m', String(from))) return
        expect(flood.begin('m', String(from))).toBe(true)
        judgements[node]!++
        steps.push(() => send(node, flood.judged('m', verdicts[node]!)))
      }
      send(0, nodes[0]!.publish('m'))
      while (steps.length > 0) steps.splice(order.next().value % steps.length, 1)[0]!()

      const reached = new Set([0])
      for (const node of reached)
        if (node === 0 || verdicts[node] === 'accept') for (const peer of neighbours[node]!) reached.add(peer)
      expect(judgements).toEqual(nodes.map((_, i) => (i !== 0 && reached.has(i) ? 1 : 0)))
    }),
  )
})

test('its tables keep their bounds on any input', async () => {
  const bounds = { seen: 5, judged: 3 }
  const id = fc.nat(20).map(String)
  const peer = fc.nat(4).map(String)
  const event = fc.oneof(
    fc.record({ kind: fc.constant('received' as const), id, peer }),
    fc.record({ kind: fc.constant('judged' as const), id, verdict: fc.constantFrom('accept', 'ignore', 'reject') }),
    fc.record({ kind: fc.constant('published' as const), id }),
  )
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 200 }), events => {
      const flood = new Flood(bounds)
      for (const event of events) {
        if (event.kind === 'published') flood.publish(event.id)
        else if (event.kind === 'judged') flood.judged(event.id, event.verdict)
        else if (!flood.repeats(event.id, event.peer)) flood.begin(event.id, event.peer)
        expect(flood.size.seen).toBeLessThanOrEqual(bounds.seen)
        expect(flood.size.judged).toBeLessThanOrEqual(bounds.judged)
      }
    }),
  )
})
