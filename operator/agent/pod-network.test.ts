import { expect, test } from 'vitest'
import { openPodNetwork, podUidsIn } from './pod-network.ts'

const uid = '3f2a9c1e-7b4d-4e0a-9c55-0d1e2f3a4b5c'

test.each([
  ['cgroupfs', `4:cpu:/kubepods/burstable/pod${uid}/9a7e`, [uid]],
  ['systemd', `0::/kubepods.slice/kubepods-pod${uid.replaceAll('-', '_')}.slice/crio-9a7e.scope`, [uid]],
  ['another cgroup namespace', `0::/../../pod${uid}/9a7e`, [uid]],
  ['a process of the machine', '0::/system.slice/kubelet.service', []],
])('finds the pod in a cgroup of %s', (_, text, uids) => {
  expect([...podUidsIn(text)]).toEqual(uids)
})

test.runIf(process.platform === 'linux')('refuses a pod that has no process here', async () => {
  await expect(openPodNetwork(uid, '127.0.0.1')).rejects.toMatchObject({ code: 'unavailable' })
})
