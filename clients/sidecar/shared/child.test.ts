import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { RemoteChild } from './child.ts'

test('what a reader of its output throws is a defect of the sidecar', async () => {
  const defect = Promise.withResolvers<Error>()
  const child = new RemoteChild({ program: 'client', hasInput: false, sendSignal: () => {}, onDefect: defect.resolve })
  child.stdout.on('data', () => {
    throw new Error('a defect')
  })
  const server = createServer(socket => child.attach(1, socket)).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  connect((server.address() as AddressInfo).port, '127.0.0.1').end('a line\n')
  expect((await defect.promise).message).toBe('a defect')
})
