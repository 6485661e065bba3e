import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, onTestFinished, test } from 'vitest'
import { CANNOT_TELL } from '../../api/experiment/commands.ts'
import type { UserRequest } from '../../api/experiment/user-checks.ts'
import { readMappedField } from '../generic/mapped-api.ts'
import { compareAnswers } from '../sidecar/service/difference.ts'
import { requestSender, requestValue } from './user-requests.ts'

/** The server gives these answers in turn: a number is an HTTP status, a text is the body, and null is none. */
async function serverWith(...answers: (object | string | number | null)[]) {
  const server = createServer((_, response) => {
    const answer = answers.shift()
    if (typeof answer === 'number') response.writeHead(answer).end('no')
    else if (answer) response.end(typeof answer === 'string' ? answer : JSON.stringify(answer))
  })
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const senderTo = async (request: UserRequest, ...answers: Parameters<typeof serverWith>) =>
  requestSender(request, await serverWith(...answers))

test('an answer is compared with the one before it', async () => {
  const heights = [5, 6, 4].map(height => ({ result: { height } }))
  const send = await senderTo({ rpc: 'head', expect: 'height >= $previous.height' }, ...heights)
  expect([await send(20_000), await send(20_000)]).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }])
  expect(await send(20_000)).toEqual({
    exitCode: 1,
    output: '`height >= $previous.height` gave false\nthe answer: {"height":4}\nthe one before: {"height":6}',
  })
})

test.each<[string, string, object | number, number, string | RegExp]>([
  ['an HTTP error', 'true', 404, 1, /^request: GET \/ answered HTTP 404 "no"$/],
  ['a missing field', 'height > 0', {}, 1, 'gave nothing'],
  ['a value that is not true', 'height', { height: 1 }, 1, 'gave 1'],
  ['an expression that fails', 'height > 0', { height: 'a' }, 125, /^request.expect: `height > 0` failed/],
])('%s is no success', async (_, condition, answer, exitCode, output) => {
  const send = await senderTo({ get: '/', expect: condition }, answer)
  expect(await send(20_000)).toEqual({
    exitCode,
    output: expect.stringMatching(output),
    isUnanswered: typeof answer === 'number' || undefined,
  })
})

test('the answer before an outage is the previous one, and `value` may read further pages', async () => {
  const request = { get: '/', value: 'count + $get("/next").count', expect: '$ >= $previous' }
  const send = await senderTo(request, { count: 2 }, { count: 3 }, 503, { count: 2 }, { count: 2 })
  expect([await send(20_000), await send(20_000)]).toMatchObject([{ exitCode: 0 }, { isUnanswered: true }])
  expect(await send(20_000)).toEqual({ exitCode: 1, output: expect.stringContaining('4\nthe one before: 5') })
})

test('a request without an answer has no exit code', async () => {
  expect(await (await senderTo({ get: '/' }, null))(100)).toEqual({ output: 'no answer within 0.1 s' })
})

describe('whole numbers above 2^53', () => {
  const amounts = `{"a": 9007199254740992, "b": 9007199254740993, "ten": 10000000000000000, "float": 1.5e+30,
    "text": "9007199254740993", "hex": "0x20000000000001", "inner": "[9007199254740993]"}`

  test.each<[string, number]>([
    ['a = b', 1],
    ['$compare(a, b) >= 0', 1],
    ['a >= b', CANNOT_TELL],
    ['$add(a, 1) = b and ten = $number("1e16") and float = $multiply(15, "1e29")', 0],
    ['$number(text) = a', 1],
    ['$number(hex) = b and text.$number() = b and $number(b) = b and $number("1.5") = 1.5', 0],
    ['$string(b) = text and "" & b = text and $hex(b) = hex and $json(inner)[0] = b', 0],
  ])('`%s` ends with %i', async (condition, exitCode) => {
    const send = await senderTo({ get: '/', expect: condition }, amounts)
    expect(await send(20_000)).toMatchObject({ exitCode })
  })

  test('differ from the previous answer in their last digit', async () => {
    const send = await senderTo(
      { get: '/', expect: '$compare($, $previous) >= 0' },
      '9007199254740993',
      '9007199254740992',
    )
    await send(20_000)
    expect((await send(20_000)).output).toContain('9007199254740992\nthe one before: 9007199254740993')
  })

  test('differ between a service and its node, and as the ids of transactions', async () => {
    const url = await serverWith('{"id": 9007199254740993}', '{"id": 9007199254740992}')
    const ask = () => requestValue({ url }, 'compare', { get: '/' })
    const service = await ask()
    const node = await ask()
    expect(compareAnswers(service, node).differences).toEqual([
      'in `id`, the service has 9007199254740993, and the node 9007199254740992',
    ])
    const evaluation = { field: 'transactions', text: '$', variables: {} }
    expect(readMappedField('transactions', evaluation, service)).toEqual([{ id: '9007199254740993' }])
  })
})
