// An attacker as a real process, with its configuration in layers as in a cluster.
// @module-tag full
import { expect, onTestFinished, test } from 'vitest'
import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { AttackOrder } from '../../api/control/attack.ts'
import { Network, until } from '../support/network.ts'

const WITHIN_MS = 120_000
const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: attacked }
spec:
  network: { stack: websocket }
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner }
    - { name: attacker, role: attacker, identities: 2 }
`

/** The bootstrap node is not in the attacker's roster. */
const configure = (config: NodeConfig): NodeConfig =>
  config.attacker
    ? { ...config, attacker: { roster: config.attacker.roster.filter(({ name }) => name !== 'boot-0') } }
    : config

test('an attacker keeps to its roster, is caught lying, and stops by itself', { timeout: 3 * WITHIN_MS }, async () => {
  const network = await Network.create(testnet, { layered: true, configure })
  onTestFinished(() => network.stop())
  await network.start()
  const { client } = network.node('attacker-0')
  const victim = network.node('miner-0').client
  const options = { signal: new AbortController().signal, timeoutMs: WITHIN_MS }
  const order = (fields: Partial<AttackOrder> = {}): AttackOrder => ({
    id: 'first',
    strategy: 'lie',
    victims: ['miner-0'],
    requestsPerSecond: 1,
    endsAt: Date.now() + 2 * WITHIN_MS,
    ...fields,
  })
  await expect(victim.putAttack(order(), options)).rejects.toMatchObject({ status: 404 })
  await expect(client.putAttack(order({ victims: ['boot-0'] }), options)).rejects.toThrow('was not an honest node')

  await client.putAttack(order(), options)
  await expect(client.putAttack(order({ id: 'second' }), options)).rejects.toThrow('is in force')
  await until('the victim to count an offence', WITHIN_MS, async () => {
    const metrics = await fetch(`${victim.endpoint.statusUrl}/metrics`)
    return /^trellis_node_offences_total\{.*"sync-.*\} [1-9]/m.test(await metrics.text())
  })
  const peers = await fetch(`${client.endpoint.statusUrl}/v1/peers`)
  expect(await peers.text()).not.toContain(network.node('boot-0').peer.peerId)

  await client.putAttack(order({ endsAt: Date.now() + 5_000 }), options)
  await until(
    'the attack to expire',
    WITHIN_MS,
    () =>
      client.putAttack(order({ id: 'second' }), options).then(
        () => true,
        () => false,
      ),
    250,
  )
  expect((await client.deleteAttack('first', options))?.identities).toHaveLength(2)
})
