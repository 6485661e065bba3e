// `helm test`: runs the experiment and prints its steps and findings. The exit code is 1 unless it passes.
// Runs in a pod with a service account. NODE_EXTRA_CA_CERTS is the cluster's certificate, and the token is beside it.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'

const { NAMESPACE: namespace, EXPERIMENT: name, SPEC, KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT } = process.env
const host = KUBERNETES_SERVICE_HOST.includes(':') ? `[${KUBERNETES_SERVICE_HOST}]` : KUBERNETES_SERVICE_HOST
const apiVersion = 'trellis.dev/v1alpha1'
const base = `https://${host}:${KUBERNETES_SERVICE_PORT}/apis/${apiVersion}/namespaces/${namespace}`
const experiment = `chaosexperiments/${name}`
/** The test waits at most this long for an API server that does not answer, and for the operator's first status. */
const PATIENCE_MS = 120_000

/** Sends a request to the API server. Resolves with the object, or with undefined if it does not exist. */
async function request(method, path, body = undefined) {
  for (const began = Date.now(); ; await delay(1_000)) {
    const token = readFileSync(join(process.env.NODE_EXTRA_CA_CERTS, '../token'), 'utf8')
    const answer = await fetch(`${base}/${path}`, {
      method,
      headers: { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/apply-patch+yaml' }) },
      body: body && JSON.stringify(body),
      signal: AbortSignal.timeout(10_000),
    })
      .then(async response => ({ status: response.status, object: await response.json() }))
      .catch(error => ({ status: 503, object: error.cause ?? error }))
    if (answer.status < 300) return answer.object
    if (answer.status === 404 && !body) return undefined
    if (answer.status < 429 || Date.now() - began > PATIENCE_MS) throw new Error(`${path}: ${answer.object.message}`)
  }
}

async function start() {
  const spec = JSON.parse(SPEC)
  const testnet = await request('GET', `testnets/${spec.testnet}`)
  if (!testnet) throw new Error(`there is no Testnet ${spec.testnet} in namespace ${namespace}`)
  // The result of an earlier test does not count.
  await request('DELETE', experiment)
  while (await request('GET', experiment)) await delay(500)
  const { uid, labels } = testnet.metadata
  const metadata = { name, labels, ownerReferences: [{ apiVersion, kind: 'Testnet', name: spec.testnet, uid }] }
  // The experiment is created with a server-side apply, because only then can a role limit the creation to one name.
  await request('PATCH', `${experiment}?fieldManager=helm-test`, {
    apiVersion,
    kind: 'ChaosExperiment',
    metadata,
    spec,
  })
}

/** Follows the experiment until it ends, and resolves with its last status. */
async function follow() {
  let step
  for (const began = Date.now(); ; await delay(500)) {
    const { status } = (await request('GET', experiment)) ?? {}
    if (!status) throw new Error(`experiment ${name} was deleted during the test`)
    if (status.conditions?.some(({ type, status }) => type === 'Complete' && status === 'True')) return status
    if (!status.phase && Date.now() - began > PATIENCE_MS)
      throw new Error(`no Trellis operator serves namespace ${namespace}`)
    if (status.reason !== step) console.log(`${status.phase}: ${status.message}`)
    step = status.reason
  }
}

try {
  await start()
  const { phase, reason, message, verdict = [] } = await follow()
  for (const finding of verdict) console.log(`  ${finding}`)
  console.log(`${phase} (${reason}): ${message}`)
  process.exitCode = phase === 'Passed' ? 0 : 1
} catch (error) {
  console.error(error.message)
  process.exitCode = 1
}
