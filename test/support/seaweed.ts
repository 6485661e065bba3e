// A real server of the S3 API: SeaweedFS, on loopback, with one bucket that needs signed requests.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AwsClient } from 'aws4fetch'
import type { FoundTool } from '../../foundation/programs/go-tool.ts'
import type { BucketAccess } from '../../operator/results/bucket-backend.ts'
import { until } from '../cluster/until.ts'
import { condaPrograms } from './conda-packages.ts'

export async function seaweedProgram(log: (line: string) => void): Promise<FoundTool> {
  const found = await condaPrograms(['seaweedfs=4.18'], log)
  return 'folder' in found ? { program: join(found.folder, 'weed') } : found
}

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(servers.map(server => once(server, 'listening')))
  const ports = servers.map(server => (server.address() as AddressInfo).port)
  await Promise.all(servers.map(server => once(server.close(), 'close')))
  return ports
}

export async function startSeaweed(program: string): Promise<{ bucket: BucketAccess; close(): Promise<void> }> {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-seaweed-'))
  const accessKeyId = 'tester'
  const secretAccessKey = 'a-secret-of-the-test'
  const credentials = [{ accessKey: accessKeyId, secretKey: secretAccessKey }]
  const identities = [{ name: 'tester', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }]
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities }))
  const listeners = ['s3', 'master', 'volume', 'filer'].flatMap(part => [`${part}.port`, `${part}.port.grpc`])
  const ports = await freePorts(listeners.length)
  const options = [
    '-ip=127.0.0.1',
    '-ip.bind=127.0.0.1',
    `-dir=${folder}`,
    '-master.volumeSizeLimitMB=64',
    '-volume.max=16',
    '-master.raftHashicorp',
    '-master.electionTimeout=500ms',
    '-volume.minFreeSpace=1MiB',
    '-s3',
    `-s3.config=${join(folder, 's3.json')}`,
    '-s3.port.iceberg=0',
    ...listeners.map((listener, index) => `-${listener}=${ports[index]}`),
  ]
  const child = spawn(program, ['server', ...options], { cwd: folder, stdio: ['ignore', 'ignore', 'pipe'] })
  let said = ''
  child.stderr.setEncoding('utf8').on('data', text => {
    said = (said + text).slice(-4_000)
  })
  const ended = once(child, 'exit')
  const close = async (): Promise<void> => {
    child.kill('SIGKILL')
    await ended
    rmSync(folder, { recursive: true, force: true })
  }
  const url = `http://127.0.0.1:${ports[0]}/results`
  const client = new AwsClient({ accessKeyId, secretAccessKey, service: 's3', region: 'us-east-1', retries: 0 })
  await until('the bucket is made', { withinMs: 90_000, everyMs: 200, describe: () => said }, () =>
    client.fetch(url, { method: 'PUT' }).then(
      ({ ok }) => ok,
      () => false,
    ),
  ).catch(error => close().then(() => Promise.reject(error)))
  return { bucket: { url, prefix: 'trellis/', region: 'us-east-1', accessKeyId, secretAccessKey }, close }
}
