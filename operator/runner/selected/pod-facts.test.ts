import { expect, test } from 'vitest'
import type { Pod } from '../../runtime/resource.ts'
import { dataAfter, hidingService, isOutsideEnd, lacksOfPod, memoryCrashOf } from './pod-facts.ts'

const podWith = (container: object, spec: object = {}, metadata: object = {}): Pod => ({
  metadata: { name: 'a', ...metadata },
  spec: { containers: [{ name: 'node', ...container }], ...spec },
})
const empty = { emptyDir: {} }
const claim = { persistentVolumeClaim: { claimName: 'a' } }

test.each<[Record<string, object>, string[], string]>([
  [{}, [], 'lost lost'],
  [{ '/keys': { secret: {} }, '/tmp': empty }, [], 'lost lost'],
  [{ '/tmp': empty }, ['/tmp'], 'kept lost'],
  [{ '/var/log/chain': claim }, ['/', '/var/log/chain'], 'lost lost'],
  [{ '/config': empty }, ['/'], 'lost lost'],
  [{ '/data': empty, '/keys': claim }, ['/data'], 'kept lost'],
  [{ '/data/': claim }, ['/', '/data'], 'kept kept'],
  [{ '/data': claim, '/config': empty }, [], 'kept kept'],
])('with the mounts %j and writes to %j, the data after a container and a pod is: %s', (mounts, writesTo, expected) => {
  const volumes = Object.entries(mounts).map(([name, source]) => ({ name, ...source }))
  const pod = podWith({ volumeMounts: volumes.map(({ name }) => ({ name, mountPath: name })) }, { volumes })
  expect(`${dataAfter('process', pod, writesTo)} ${dataAfter('pod', pod, writesTo)}`).toBe(expected)
})

test.each([
  [2, 'Error', { livenessProbe: {} }, false],
  [0, 'Completed', {}, false],
  [0, 'Completed', { livenessProbe: {} }, true],
  [137, 'Error', {}, true],
  [1, 'OOMKilled', {}, true],
  [128, 'StartError', {}, true],
])('exit code %d (%s) of the container %j came from outside: %s', (exitCode, reason, container, expected) => {
  expect(isOutsideEnd({ exitCode, reason }, podWith(container))).toBe(expected)
})

test.each([
  ['Never', 'StatefulSet', ['kill', 'restart']],
  ['OnFailure', 'Job', ['deletePod', 'restart']],
  ['Always', undefined, ['deletePod']],
  ['Always', 'ReplicaSet', []],
])('under %s with the owner %s, a node would stay down after %j', (restartPolicy, kind, lacking) => {
  const pod = podWith({}, { restartPolicy }, { ownerReferences: kind && [{ kind, controller: true }] })
  expect(Object.keys(lacksOfPod(pod))).toEqual(lacking)
})

const specs = {
  shared: { selector: { app: 'chain' }, ports: [{ port: 80 }, { port: 90 }] },
  publishing: { selector: { app: 'chain' }, publishNotReadyAddresses: true },
  api: { selector: { app: 'chain' }, ports: [{ port: 80 }, { port: 443, targetPort: 'rpc' }] },
  own: { selector: { pod: 'a' }, ports: [{ port: 90 }] },
}

test.each<[(keyof typeof specs)[], string | undefined]>([
  [['shared'], 'shared'],
  [['shared', 'publishing'], undefined],
  [['api'], undefined],
  [['publishing', 'own'], 'own'],
])('among the Services %j, an unready pod is hidden by %s', (names, expected) => {
  const ports = [{ name: 'rpc', containerPort: 80 }]
  const pods = ['a', 'b'].map(pod => podWith({ ports }, {}, { labels: { app: 'chain', pod } }))
  const services = names.map(name => ({ metadata: { name }, spec: specs[name] }))
  expect(hidingService(services, pods[0]!, 80, pods)?.metadata.name).toBe(expected)
})

test.each([
  ['OOMKilled', { memory: '1Gi' }, 'ran out of memory under its limit of 1Gi'],
  ['OOMKilled', { cpu: '1' }, undefined],
  ['Error', { memory: '1Gi' }, undefined],
])('an end as %s under the limits %j is the crash: %s', (reason, limits, expected) => {
  expect(memoryCrashOf({ exitCode: 137, reason }, podWith({ resources: { limits } }), 0)?.reason).toBe(expected)
})
