import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { addressStandIn } from '../../../api/cluster/pod-address.ts'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { addressWaitFile } from '../../../runtime/supervisor/container.ts'
import { withPodAddresses } from './pod-addresses.ts'

const OWN = '10.0.0.1'
const names = ['a-0', 'a-1', 'a-10']
const dataDir = mkdtempSync(join(tmpdir(), 'trellis-addresses-'))
afterEach(() => rmSync(dataDir, { recursive: true, force: true }))

/** `answers`: what DNS says of each node, one answer after the other; the last one stays. */
async function commandWith(answers: Record<string, (string | undefined)[]>, inPod: object = {}, peersWithinMs = 0) {
  const config = {
    name: 'a-0',
    dataDir,
    nodes: names.map(name => ({ name, host: name })),
    client: { command: names.map(name => `-p${addressStandIn(name)}:1`), inPod: { seeds: [], late: [], ...inPod } },
  } as unknown as SidecarConfig
  const lookUp = async (host: string) => (answers[host]!.length > 1 ? answers[host]!.shift() : answers[host]![0])
  const { client } = await withPodAddresses(config, { info: () => {} }, { lookUp, own: () => [OWN], peersWithinMs })
  return client.command.join(' ')
}

const known = { 'a-0': [OWN], 'a-1': ['10.0.0.2'] }
const COMPLETE = '-p10.0.0.1:1 -p10.0.0.2:1 -p10.0.0.3:1'
const WITHOUT_LAST = '-p10.0.0.1:1 -p10.0.0.2:1 -p127.0.0.254:1'

test('waits until DNS has the new address of its own pod, and those of its peers', async () => {
  const answers = { ...known, 'a-0': ['10.0.0.9', OWN], 'a-10': [undefined, '10.0.0.3'] }
  expect(await commandWith(answers, {}, 60_000)).toBe(COMPLETE)
})

test('starts without a peer that has no pod in time, or whose record has the address of this pod', async () => {
  for (const answer of [undefined, OWN]) expect(await commandWith({ ...known, 'a-10': [answer] })).toBe(WITHOUT_LAST)
})

test('does not wait for a node that joins later', async () => {
  expect(await commandWith({ ...known, 'a-10': [undefined] }, { late: ['a-10'] }, 60_000)).toBe(WITHOUT_LAST)
})

test('waits for a seed beyond the limit', async () => {
  expect(await commandWith({ ...known, 'a-10': [undefined, '10.0.0.3'] }, { seeds: ['a-10'] })).toBe(COMPLETE)
})

test('tells its supervisor from when until when it waits', async () => {
  const answers = { ...known, 'a-10': ['10.0.0.3'] as (string | undefined)[] }
  await commandWith(answers)
  expect(addressWaitFile(dataDir).read()).toBeUndefined()
  answers['a-10'] = [undefined]
  const started = commandWith(answers, {}, 60_000)
  await expect.poll(addressWaitFile(dataDir).read).toMatchObject({ to: null, nodes: 'a-10' })
  answers['a-10'] = ['10.0.0.3']
  await started
  const { from, to } = addressWaitFile(dataDir).read()!
  expect(to).toBeGreaterThan(from)
})
