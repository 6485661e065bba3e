import { expect, test } from 'vitest'
import { testnetKind } from '../../api/check/testnet.ts'
import { fill } from '../../api/client/placeholders.ts'
import { parseDocuments } from '../../api/parsing/parse.ts'
import { chooseNetwork } from '../../local/network/choice.ts'
import { readyTimeoutMs } from '../../local/start/ready-timeout.ts'
import { testnetText } from '../../test/fixtures/api/testnet-cases.ts'
import { expand } from '../expand.ts'
import { testnetFacts } from '../experiments/facts.ts'
import { clientPorts, podClientPorts, sidecarConfigs } from './sidecar-config.ts'

const cometbft = { protocol: 'cometbft' }
const testnetOf = (chain: object, ...groups: object[]) =>
  parseDocuments(testnetText({ chain, groups }), 'net.yaml', [testnetKind])[0]!.value
const validator = (client: object) => ({ name: 'a', role: 'miner', client })

function clientsOf(chain: object, ...groups: object[]) {
  const expanded = expand(testnetOf(chain, ...groups))
  const portsOf = clientPorts(expanded)
  const addresses = new Map(
    expanded.nodes.map(({ name }) => [name, { host: name, p2p: 1, http: 2, admin: 3, client: portsOf(name) }]),
  )
  const places = {
    addresses,
    dataDirOf: () => '/data',
    commandOf: (_: unknown, words: readonly string[]) => [...words],
  }
  return sidecarConfigs(expanded, places).map(({ client }) => client)
}

test("the file's commands run as they are written, and the preset's with the group's program", () => {
  const exec = { command: ['env', 'A=1', 'cometbft', 'start'], setup: [['cometbft', 'init']] }
  expect(clientsOf(cometbft, validator({ exec }))[0]!.setup!.steps!.commands).toEqual([['cometbft', 'init']])
  const [geth] = clientsOf({ execution: 'geth' }, validator({ command: './mine' }))
  expect([geth!.command[0], ...geth!.prepare[0]!.slice(0, 2)]).toEqual(['./mine', './mine', '--datadir'])
})

const program = { protocol: 'exec' }
const running = (...words: string[]) => ({ command: ['chaind', ...words], status: ['status'] })

test('another build replaces the program in every command that runs it, and further arguments follow', () => {
  const exec = { ...running('start'), prepare: [['chaind', 'init'], ['other']] }
  const [client] = clientsOf(program, validator({ exec, command: './new', args: ['-v'] }))
  expect([client!.command, ...client!.prepare]).toEqual([['./new', 'start', '-v'], ['./new', 'init'], ['other']])
})

test('`{key}` and `{id}` in the requests of the workload are not those of the node', () => {
  const mapped = { submit: ['set', '{key}', '{value}'], lookup: { get: '/{id}' }, read: { get: '/{key}' } }
  expect(clientsOf(program, validator({ exec: { ...running(), ...mapped } }))).toMatchObject([mapped])
  const [signing] = clientsOf(program, validator({ exec: { ...running(), submit: ['sign', '{key}'] } }))
  expect(signing!.submit).toEqual(['sign', expect.stringMatching(/^[0-9a-f]{64}$/)])
})

test('JSON, JSONata and shell texts keep their braces, and double braces become single ones', () => {
  const kept = ['{"a":{"b":1}}', '$map(x, function($v){$v.y})', `$\{host} {a,b} {a..z} {} { ls; } %{http_code}`]
  const exec = { ...running(...kept, '{{print}} {{host}} {"a":{"b":{port.api}}}'), status: ['s', '{{from}}{from}'] }
  const [client] = clientsOf(program, validator({ exec }))
  expect(client!.command.slice(1)).toEqual([...kept, '{print} {host} {"a":{"b":17451}}'])
  expect(fill(client!.status, { from: '7' })).toEqual(['s', '{from}7'])
})

test.each([
  [
    { exec: running('{p2p_port}') },
    'exec.command[1]: contains {p2p_port}, which is not a placeholder; did you mean {port.p2p}?',
  ],
  [{ exec: running('--listen={ host }:1') }, 'contains { host }, which is not replaced; remove its spaces'],
  [{ exec: running(), env: { A: '{ port.p2p}' } }, 'contains { port.p2p}'],
  [{ exec: running('{port.peer}') }, 'or add `peer` to `exec.ports`'],
  [{ exec: running(), args: ['{Home}'] }, 'args[0]: contains {Home}, which is not a placeholder; did you mean {home}?'],
  [{ exec: running(), env: { A: '{members.b}' } }, 'did you mean {members.a}?'],
  [{ exec: running(), files: { 'a.json': { b: ['{print}'] } } }, 'for the braces themselves write {{print}}'],
  [{ exec: running('exec chaind --dial {peer}') }, 'or {peers} for all of them with commas'],
  [{ exec: running(), env: { A: '{member.a}' } }, 'or {members.a} for all of them with commas'],
  [{ exec: running('{peer}={member}') }, 'contains both {peer} and {member}'],
])('refuses the placeholder in %j', (client, message) => {
  expect(() => testnetOf(program, validator(client))).toThrow(message)
})

test('with `dials: once`, only the later node of a pair dials', () => {
  const clients = clientsOf(program, { ...validator({ exec: { ...running('{peer}'), dials: 'once' } }), count: 2 })
  expect(clients.map(({ command }) => command)).toEqual([['chaind'], ['chaind', 'a-1:17500']])
})

test('a word, a flag with its value, or an item of a list in a file repeats for each peer', () => {
  const client = { exec: running('--dial {peer}', '-c={peer.a}', 'end'), files: { 'p.json': { all: ['{peer}'] } } }
  const [first, , last] = clientsOf(program, { ...validator(client), count: 2 }, { name: 'b', role: 'full', client })
  const one = 'b-0:17500'
  const two = 'b-0:17501'
  expect(first!.command).toEqual(['chaind', '--dial', 'a-0:17500', '--dial', 'a-0:17501', '-c=a-0:17500', 'end'])
  expect(last!.command).toEqual(['chaind', '--dial', one, '--dial', two, `-c=${one}`, `-c=${two}`, 'end'])
  expect(JSON.parse(last!.files['p.json']!)).toEqual({ all: [one, two] })
})

test.each([
  ['with direct connections', true, ['a-0:17450', 'a-1:17450', 'b-0:17450']],
  ['in pods', false, ['127.0.0.1:17500', '127.0.0.1:17501', '127.0.0.1:17502']],
])('%s all nodes and the setup get the same addresses of the members', (_, direct, expected) => {
  const exec = { ...running('{members}', '{member.b}'), member: '{name}={host}:{port}', setup: [['make', '{nodes}']] }
  const expanded = expand(
    testnetOf(program, { ...validator({ exec }), count: 2 }, { name: 'b', role: 'full', client: { exec } }),
  )
  const names = expanded.nodes.map(({ name }) => name)
  const [portsOf, inside] = direct
    ? [clientPorts(expanded, true), {}]
    : [podClientPorts(expanded), { clientHost: '127.0.0.1' }]
  const addresses = new Map(
    names.map(name => [name, { host: name, ...inside, p2p: 1, http: 2, admin: 3, client: portsOf(name) }]),
  )
  const configs = sidecarConfigs(expanded, {
    direct,
    inPods: !direct,
    addresses,
    dataDirOf: () => '/data',
    commandOf: (_, words) => [...words],
  })
  const members = names.map((name, index) => `${name}=${expected[index]}`)
  for (const { name, client } of configs) {
    expect(client.command).toEqual(['chaind', members.join(), members[2]])
    // At each address either the client itself listens or, in a pod, the relay to that member.
    const served = [{ peer: name, host: client.host, port: client.p2p }, ...client.dials]
    const listed = served.map(({ peer, host, port }) => `${peer}=${host}:${port}`).sort()
    expect(listed).toEqual(direct ? members.filter(each => each.startsWith(name)) : members)
  }
  const nodes: { host: string; port: string }[] = JSON.parse(configs[0]!.client.setup!.steps!.inputs.nodes!)
  expect(nodes.map(({ host, port }) => `${host}:${port}`)).toEqual(expected)
})

test('relays on one machine are refused for the addresses of members, and not for their names', async () => {
  const choose = (member: string) => {
    const { spec, ...rest } = testnetOf(program, validator({ exec: { ...running('{members}'), member } }))
    const testnet = { ...rest, spec: { ...spec, chaos: { kernel: false } } }
    return chooseNetwork(testnet, expand(testnet), () => {})
  }
  await expect(choose('{host}:{port}')).rejects.toThrow('the addresses in {members} of group a need direct connections')
  await expect(choose('{name}')).resolves.toMatchObject({ direct: false })
})

const withApplication = {
  args: ['--proxy_app', 'tcp://{host}:{port.abci}'],
  exec: { ports: { abci: 26_658, rest: 1_317 }, processes: [{ name: 'app', command: ['app'], listens: 'abci' }] },
}

test('the port between the processes of a node is not for applications', () => {
  expect(clientsOf(cometbft, validator(withApplication))[0]!.endpointPorts).toEqual(['api', 'metrics', 'rest'])
})

test('the sidecar learns how its client shuts down', () => {
  const exec = { stopSignal: 'SIGINT', cleanExitCodes: [1] }
  expect(clientsOf(cometbft, validator({ exec }))[0]).toMatchObject(exec)
})

test('an application in a process of its own gets no transactions of the key-value application', () => {
  const sendsTo = (client: object) => !expand(testnetOf(cometbft, validator(client))).load.whyNoSending
  expect(sendsTo(withApplication)).toBe(false)
  expect(sendsTo({ command: './build/cometbft' })).toBe(true)
  expect(sendsTo({ exec: { processes: [{ name: 'signer', command: ['signer'] }] } })).toBe(true)
})

test('the transactions for another build are a guess, unless the file says how to send them', () => {
  const isGuess = (client: object) =>
    testnetFacts(expand(testnetOf(cometbft, validator(client))), {}, () => '', 0).guessesTransactions
  const command = './build/cometbft'
  const clients = [{}, { command }, { command, exec: { submit: ['send', '{transaction}'] } }]
  expect(clients.map(isGuess)).toEqual([undefined, true, undefined])
})

test('the facts say that the API of Ethereum shows only the state root of a header', () => {
  const readsHeader = (api: unknown) => {
    const client = { exec: { command: ['node'], api } }
    return testnetFacts(expand(testnetOf({ protocol: 'exec' }, validator(client))), {}, () => '', 0).readsRootFromHeader
  }
  expect(['ethereum', { standard: 'ethereum' }, 'cometbft'].map(readsHeader)).toEqual([true, true, undefined])
})

test('a node that joins later dials those that list its group', () => {
  const clients = clientsOf(
    cometbft,
    { ...validator({}), peers: ['sentry', 'spare'] },
    { name: 'spare', role: 'full', joins: { after: '10m' } },
    { name: 'sentry', role: 'full' },
  )
  expect(clients.map(({ dials }) => dials.map(({ peer }) => peer).sort())).toEqual([
    ['sentry-0'],
    ['a-0', 'sentry-0'],
    [],
  ])
})

test('`up` waits as long as the commands of `prepare` may take', () => {
  const testnet = testnetOf(cometbft, validator({ exec: { prepare: [['import'], ['index']] } }))
  expect(readyTimeoutMs(testnet)).toBeGreaterThan(2 * 300_000 + 25_000)
})

test.each([
  ['any program with its API', program, { exec: { command: ['chaind'], api: 'cometbft' } }],
  ['the Cosmos SDK', { protocol: 'cosmos' }, {}],
])('the panics that CometBFT intends are no alarms in %s', (_, chain, client) => {
  const except = expect.stringContaining('leveldb: closed')
  expect(clientsOf(chain, validator(client))[0]!.alarms).toEqual({ panic: { except } })
})

test('the patterns of alarms reach the sidecar as they are written', () => {
  const alarms = { own: 'bad \\{host} {{x}}', race: false }
  expect(clientsOf(cometbft, validator({ exec: { alarms } }))[0]!.alarms).toEqual({
    ...alarms,
    panic: { except: expect.stringContaining('rejected') },
  })
})

test.each([
  [{ own: 'bad (' }, /alarms\.own.*is not a regular expression/],
  [{ race: { except: '(a)\\1' } }, /alarms\.race\.except.*linear time/],
  [{ own: 'bad|' }, /alarms\.own.*matches an empty line/],
  [{ races: { except: 'x' } }, /alarms\.races.*is none of race, sanitizer, transaction-panic, panic, assertion/],
  [{ races: false }, /alarms\.races.*is none of/],
  [{ assertion: 'x' }, /alarms\.assertion.*is not read from the output/],
])('the alarms %j are refused', (alarms, message) => {
  expect(() => testnetOf(cometbft, validator({ exec: { alarms } }))).toThrow(message)
})
