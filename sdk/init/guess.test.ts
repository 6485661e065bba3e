import { expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { apiProbes } from '../../clients/families/probes.ts'
import { testnetKindIn } from '../presets.ts'
import { guessTestnet, type ProbedService } from './guess.ts'

function node(service: string, api: string, said: object = {}, more = [{ port: 9 }]): ProbedService {
  const probe = apiProbes.find(({ client }) => (client.exec?.api ?? client.preset) === api)!
  return {
    service,
    image: service.replace(/\d+/, ''),
    ports: [...more, { port: 80, scheme: 'https', node: { probe, ...said } }],
  }
}
const guess = (services: ProbedService[]) => guessTestnet('2_My Net', { files: ['compose.yaml'] }, services)
const groupsIn = (text: string): string[] =>
  parseResources(text, 'net.yaml', testnetKindIn('net.yaml'))
    .flatMap(({ value }) => (value as Testnet).spec.groups)
    .map(({ role, containers }) => `${role} ${containers!.services}`)

test.each<[string, ProbedService[], ...string[]]>([
  ['roles', [node('full', 'cometbft'), node('v', 'cometbft', { isValidator: true })], 'validator v', 'full full'],
  [
    'a proxy with the id of a node',
    [node('a', 'etcd', { id: '1' }, []), node('b', 'etcd', { id: '1' })],
    'validator b',
  ],
  [
    'proxies without ids',
    [node('lb', 'ethereum', {}, []), node('nginx', 'ethereum'), node('z', 'ethereum')],
    'validator z',
  ],
  ['pairs', [node('el1', 'ethereum'), node('el2', 'ethereum'), node('cl1', 'beacon')], 'validator cl1'],
  [
    'two chains',
    ['a1', 'b10', 'b2'].map(it => node(it, 'bitcoin', { network: it[0] })),
    'validator b2,b10',
    'validator a1',
  ],
])('writes a valid Testnet for %s', (_, services, ...groups) => {
  expect(groupsIn(guess(services).text)).toEqual(groups)
})

test('says that a service with another API may be a further chain', () => {
  expect(guess([node('a', 'cometbft'), node('b', 'ethereum')]).text).toContain('guessed: there is no further chain')
})

test('asks for the credentials of a usual port', () => {
  const { text, missing } = guess([
    { service: 'a', image: 'a', ports: [{ port: 18_443, scheme: 'http', needsCredentials: true }] },
  ])
  expect([missing, groupsIn(text)]).toEqual(['The API asks for credentials', ['validator a']])
  expect(text).toMatch(/standard: bitcoin.*USER:PASSWORD.*FILL IN/)
  expect(text).toContain('healsWithin: 90s')
  expect(text).toMatch(/load: .* may spend from the wallet of each node/)
})

test('writes a skeleton for an unknown API, which is valid once its lines are uncommented', () => {
  const ports = [{ port: 9 }, { port: 80, scheme: 'http' }] as const
  const { text } = guess(['grafana', 'n1', 'n2'].map(service => ({ service, image: 'one', ports })))
  expect(text).toContain('# n2 listens on 9, 80 (http)')
  expect(() => groupsIn(text)).toThrow('client.exec.api')
  expect(groupsIn(text.replace(/^( +)# (?!FILL)/gm, '$1'))).toEqual(['validator n1,n2'])
})
