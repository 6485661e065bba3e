import { expect, test } from 'vitest'
import { findFreezeLimit } from './liveness.ts'

const httpGet = { path: '/health', port: 26_657 }
const exec = (...command: string[]) => ({ exec: { command } })

test.each([
  [{ httpGet }, { maxSeconds: 20, gapSeconds: 11 }],
  [
    { grpc: { port: 9_090 }, periodSeconds: 5, failureThreshold: 2, timeoutSeconds: 3 },
    { maxSeconds: 7, gapSeconds: 6 },
  ],
  [
    { httpGet, periodSeconds: 1, timeoutSeconds: 5 },
    { maxSeconds: 14, gapSeconds: 2 },
  ],
  [
    { httpGet, failureThreshold: 1 },
    { maxSeconds: 0, gapSeconds: 1 },
  ],
  [exec('cometbft', 'status'), { maxSeconds: 20, gapSeconds: 11 }],
  [exec('sh', '-c', 'test -f /ready && curl localhost'), { maxSeconds: 20, gapSeconds: 11 }],
  [exec('/bin/sh', '-c', 'pgrep cometbft'), undefined],
  [{ tcpSocket: { port: 26_657 } }, undefined],
])('the probe %j allows the freezes %j', (livenessProbe, limit) => {
  const containers = [
    { name: 'other', readinessProbe: { httpGet } },
    { name: 'client', livenessProbe },
  ]
  const pod = { metadata: { name: 'comet-0' }, spec: { containers } }
  expect(findFreezeLimit(pod, 'client')).toEqual(limit)
  expect(findFreezeLimit(pod, 'other')).toBeUndefined()
})
