// A workload of your own for etcd: writes a key at one member, reads it at the next, and prints a line for each request.
import { randomUUID } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'

const nodes = Object.entries(process.env).flatMap(([name, url]) => (/^TRELLIS_.+_RPC_URL$/.test(name) ? url : []))
const key = 'colour'

/** Sends a request, and prints the operation with what `read` takes from the answer. After an error, nothing is known. */
async function perform(operation, path, body, read) {
  const start = Date.now()
  const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(1_000) }
  const result = await fetch(operation.node + path, request)
    .then(response => (response.ok ? response.json() : Promise.reject(new Error(response.statusText))))
    .then(read, error => ({ outcome: 'unknown', reason: error.message }))
  console.log(JSON.stringify({ ...operation, ...result, start, end: Date.now() }))
}

const put = (key, value) => ({ request_put: { key: btoa(key), value: btoa(value) } })

for (let turn = 0; ; turn++) {
  const id = randomUUID()
  // The preset takes each new key below b/ for a block.
  const success = [put(key, id), put(`b/${id}`, JSON.stringify({ time: Date.now(), transactions: [id] }))]
  const write = { kind: 'send', node: nodes[turn % nodes.length], id, key, value: id }
  await perform(write, '/v3/kv/txn', { success }, ({ header }) => ({ height: header.revision - 1 }))
  const read = { kind: 'read', node: nodes[(turn + 1) % nodes.length], key }
  await perform(read, '/v3/kv/range', { key: btoa(key) }, ({ kvs }) => ({ value: kvs ? atob(kvs[0].value) : null }))
  await setTimeout(500)
}
