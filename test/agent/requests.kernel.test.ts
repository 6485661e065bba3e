// What the agent answers: its metrics, what this kernel can do, and whose requests it obeys.
// @module-tag full
import { describe, expect, test } from 'vitest'
import { GATE } from '../../api/control/gate.ts'
import { until } from '../cluster/until.ts'
import { EXPERIMENT_MS, tokenFor } from './running-agent.ts'
import { setStage, skipped } from './stage.ts'
import { bothWays, drop, passes, rowTo } from './traffic.ts'

describe.skipIf(skipped)('the net agent', () => {
  const stage = setStage()

  /** Reads all series once: by name with labels. */
  async function scrape(): Promise<Map<string, number>> {
    const program = `fetch('${stage.agentA.url}/metrics').then(r => r.text()).then(t => process.stdout.write(t))`
    const text = await stage.a.host.run(process.execPath, '-e', program)
    const lines = text.split('\n').filter(line => line !== '' && !line.startsWith('#'))
    return new Map(lines.map(line => [line.slice(0, line.lastIndexOf(' ')), Number(line.slice(line.lastIndexOf(' ')))]))
  }
  const dropped = (direction: 'in' | 'out') => `trellis_agent_packets_dropped_total{direction="${direction}"}`

  // The counts begin with the agent, so this test comes first.
  test('counts what it dropped, also of rows that are gone, and its leases', async () => {
    const { a, b, agentA } = stage
    const idle = await scrape()
    expect([idle.get('trellis_agent_rows'), idle.get('trellis_agent_lease_end_timestamp_seconds')]).toEqual([0, 0])

    const name = stage.experiment()
    await agentA.put(name, [rowTo('cut', b.host, bothWays)], 20_000)
    expect(await passes(a, b)).toBe('none')
    expect(await passes(b, a)).toBe('none')
    await agentA.renew(name, 20_000)
    const during = await until('the drops are reported', { withinMs: 5_000, everyMs: 300 }, async () => {
      const now = await scrape()
      return (now.get(dropped('out')) ?? 0) >= 10 && (now.get(dropped('in')) ?? 0) >= 10 && now
    })
    expect(during.get('trellis_agent_rows')).toBe(1)
    expect(during.get('trellis_agent_lease_end_timestamp_seconds')).toBeGreaterThan(Date.now() / 1_000)
    expect(during.get('trellis_agent_lease_renewals_total')).toBe(1)
    expect(during.get('trellis_agent_apply_seconds_count')).toBe(2)

    await passes(a, b)
    await agentA.end(name)
    const gone = stage.experiment()
    await agentA.put(gone, [rowTo('cut', b.host, bothWays)], 400)
    await agentA.ask('GET', gone, '', { token: 'wrong' })
    const after = await until('the lease lapsed', { withinMs: 5_000, everyMs: 300 }, async () => {
      const now = await scrape()
      return now.get('trellis_agent_leases_lapsed_total') === 1 && now
    })
    // Those between the last look and the end of the row are counted too.
    expect(after.get(dropped('out'))).toBeGreaterThanOrEqual(during.get(dropped('out'))! + 10)
    expect(after.get('trellis_agent_rows')).toBe(0)
    expect(after.get('trellis_agent_requests_refused_total{code="unauthorized"}')).toBe(1)
  })

  test('preflight tries the kernel, and what it lacks is refused', async () => {
    const { b, agentA } = stage
    const { status, body } = await agentA.preflight()
    expect(status).toBe(200)
    const present = (name: string) => body.primitives.find((entry: { name: string }) => entry.name === name).present
    for (const name of ['timed-sets', 'numgen', 'priority']) expect([name, present(name)]).toEqual([name, true])
    const netem = await stage.a.host
      .run('sh', '-c', 'ip link add try0 type veth peer name try1 && tc qdisc add dev try0 root netem delay 1ms')
      .then(
        () => true,
        () => false,
      )
    await stage.a.host.run('ip', 'link', 'del', 'try0')
    expect(present('netem')).toBe(netem)
    const answer = await agentA.put(stage.experiment(), [rowTo('far', b.host, { out: { delayMs: 20 } })], 5_000)
    if (netem) expect(answer.status).toBe(200)
    else {
      expect(answer).toMatchObject({
        status: 501,
        body: { error: { code: 'unsupported', field: 'rows.0.classes.0.link' } },
      })
      expect(answer.body.error.message).toMatch(/netem \(.*kind is unknown/)
      expect(await agentA.left()).toBe('')
    }
  })

  test('gives the sidecar a gate, which it closes and opens, and which opens by itself', async () => {
    const { a, b, agentA } = stage
    const order = async (content: string): Promise<string> => {
      const program = `const socket = dgram.createSocket('udp4')
        socket.send('${content}', ${GATE.port}, '${GATE.host}', error => socket.close(() => console.log(error?.code ?? 'sent')))`
      return (await a.host.run(process.execPath, '-e', program)).trim()
    }
    /** Clients in pods use only IPv4. */
    const HELD = '0,5 of 5'
    expect(await order(GATE.close)).toBe('sent')
    expect((await agentA.gate([9_000])).status).toBe(200)
    expect(await passes(b, a)).toBe('all')
    expect(await order(GATE.close)).toBe('EPERM')
    await agentA.gate([9_000])
    expect(await passes(b, a)).toBe(HELD)
    await order(GATE.open)
    expect(await passes(b, a)).toBe('all')
    await order(GATE.close)
    expect(await passes(b, a)).toBe(HELD)
    await until('it has opened', { withinMs: 2 * GATE.closedForMs }, async () => (await passes(b, a)) === 'all')
    await a.host.run('nft', 'flush', 'ruleset')
  })

  describe('refuses', () => {
    const text = (value: object) => JSON.stringify(value)
    const good = () => ({ until: Date.now() + 5_000, rows: [rowTo('cut', stage.b.host, bothWays)] })
    const peers = (...hosts: string[]) => [
      { direction: 'out', link: drop, peers: hosts.map(host => ({ name: 'x', host, peerId: 'x' })) },
    ]

    test.each<[string, () => string | undefined, number]>([
      ['no token', () => '', 401],
      ['another experiment’s token', () => tokenFor('other'), 403],
      ['the token of a run whose name only begins alike', () => tokenFor('ru'), 403],
      ['the right token', () => tokenFor('run'), 200],
    ])('%s', async (_name, token, status) => {
      const { agentA } = stage
      expect((await agentA.ask('GET', 'run', '', { token: token() ?? '' })).status).toBe(status)
    })

    test.each<[string, () => string, number, string]>([
      ['no JSON', () => '{', 400, 'body'],
      ['a list', () => '[]', 400, 'body'],
      ['an unknown field', () => text({ ...good(), force: true }), 400, 'body'],
      ['no lease', () => text({ rows: [] }), 400, 'until'],
      ['a lease beyond the longest', () => text({ ...good(), until: Date.now() + 61_000 }), 422, 'until'],
      ['a lease that is over', () => text({ ...good(), until: Date.now() - 5_000 }), 422, 'until'],
      [
        'a lease beyond the experiment',
        () => text({ ...good(), until: Date.now() + EXPERIMENT_MS + 1_000 }),
        422,
        'until',
      ],
      [
        'a row beyond the experiment',
        () => text({ ...good(), rows: [rowTo('cut', stage.b.host, bothWays, EXPERIMENT_MS + 5_000)] }),
        422,
        'rows.0.endsAt',
      ],
      ['two rows of one id', () => text({ ...good(), rows: [good().rows[0], good().rows[0]] }), 400, 'rows'],
      [
        'a name',
        () => text({ ...good(), rows: [{ ...good().rows[0], classes: peers('b.example') }] }),
        400,
        'rows.0.classes.0.peers.0.host',
      ],
      [
        'loopback',
        () => text({ ...good(), rows: [{ ...good().rows[0], classes: peers('127.0.0.1') }] }),
        400,
        'rows.0.classes.0.peers.0.host',
      ],
      [
        'delay at the receiver',
        () => text({ ...good(), rows: [rowTo('far', stage.b.host, { in: { delayMs: 5 } })] }),
        400,
        'rows.0.classes.0.link',
      ],
      [
        'reordering without a delay',
        () => text({ ...good(), rows: [rowTo('far', stage.b.host, { out: { reordering: 0.1 } })] }),
        400,
        'rows.0.classes.0.link.reordering',
      ],
      ['an id that is no name', () => text({ ...good(), rows: [{ ...good().rows[0], id: 'a b' }] }), 400, 'rows.0.id'],
      ['much', () => 'x'.repeat(9 * 1024 * 1024), 413, 'body'],
    ])('%s', async (_name, body, status, field) => {
      const { agentA } = stage
      const answer = await agentA.ask('PUT', stage.experiment(), '', { body: body() })
      expect(answer).toMatchObject({ status, body: { error: { field } } })
      expect(await agentA.left()).toBe('')
    })

    test('what comes after the end', async () => {
      const { b, agentA } = stage
      const name = stage.experiment()
      await agentA.put(name, [rowTo('cut', b.host, bothWays)], 5_000)
      await agentA.end(name)
      expect((await agentA.put(name, [rowTo('cut', b.host, bothWays)], 5_000)).status).toBe(409)
      expect((await agentA.renew(name, 5_000)).status).toBe(409)
    })
  })
})
