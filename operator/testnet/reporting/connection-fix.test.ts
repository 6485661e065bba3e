import { expect, test } from 'vitest'
import { connectionFix } from './connection-fix.ts'

// As Node.js and the network stacks write them.
test.each([
  [undefined, /^$/],
  ['no connection in 5000 ms', /network policies .* egress and ingress .* 17400 and 17401, and egress to DNS/],
  ['connect ETIMEDOUT 10.0.0.7:4001', /network policies/],
  ['getaddrinfo ENOTFOUND t-boot-0.t--nodes.lab.svc', /names cannot be resolved/],
  ['connect ECONNREFUSED 10.0.0.7:4001', /refuses TCP ports 17400 and 17401/],
])('after "%s" the fix is %s', (dialFailure, fix) => {
  expect(connectionFix([{}, dialFailure === undefined ? {} : { dialFailure }])).toMatch(fix)
})
