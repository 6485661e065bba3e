import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { UserRequest } from '../../api/user-checks.ts'
import { requestSender } from './user-requests.ts'

/** The server gives these answers in turn: a number is an HTTP status, and null is none. */
async function senderTo(request: UserRequest, ...answers: (object | number | null)[]) {
  const server = createServer((_, response) => {
    const answer = answers.shift()
    if (typeof answer === 'number') response.writeHead(answer).end('no')
    else if (answer) response.end(JSON.stringify(answer))
  })
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return requestSender(request, `http://127.0.0.1:${(server.address() as AddressInfo).port}`)
}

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
