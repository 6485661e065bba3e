import { expect, test } from 'vitest'
import { longestFreezeSeconds } from './liveness.ts'

const httpGet = { path: '/health', port: 26_657 }
const exec = (...command: string[]) => ({ exec: { command } })

test.each([
  [{ httpGet }, 20],
  [{ grpc: { port: 9_090 }, periodSeconds: 5, failureThreshold: 2, timeoutSeconds: 3 }, 7],
  [{ httpGet, periodSeconds: 1, timeoutSeconds: 5 }, 14],
  [{ httpGet, failureThreshold: 1 }, 0],
  [exec('cometbft', 'status'), 20],
  [exec('sh', '-c', 'test -f /ready && curl localhost'), 20],
  [exec('/bin/sh', '-c', 'pgrep cometbft'), undefined],
  [{ tcpSocket: { port: 26_657 } }, undefined],
])('the probe %j allows a freeze of %s seconds', (livenessProbe, seconds) => {
  const containers = [
    { name: 'other', readinessProbe: { httpGet } },
    { name: 'client', livenessProbe },
  ]
  const pod = { metadata: { name: 'comet-0' }, spec: { containers } }
  expect(longestFreezeSeconds(pod, 'client')).toBe(seconds)
  expect(longestFreezeSeconds(pod, 'other')).toBeUndefined()
})
