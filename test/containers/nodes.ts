// What the tests do to the containers of nodes, and read from CometBFT in them.
import type Dockerode from 'dockerode'
import type { NodeRecord } from '../../local/state/record.ts'

/** Starts a script in the container, and does not wait for its end. */
export async function startIn(container: Dockerode.Container, script: string): Promise<void> {
  const exec = await container.exec({ Cmd: ['sh', '-c', script] })
  await exec.start({ Detach: true })
}

/** This script needs more memory than any limit in these tests allows. */
export const FILL_MEMORY = 'dd if=/dev/zero of=/dev/null bs=600M count=1'

/** Returns the node's block at this height, or its latest one. */
export async function cometBlock({ address }: NodeRecord, height?: number): Promise<{ height: number; hash: string }> {
  const answer = await fetch(`http://${address.host}:${address.client?.api}/block${height ? `?height=${height}` : ''}`)
  const { result, error } = JSON.parse(await answer.text())
  if (error) throw new Error(error.data)
  return { height: Number(result.block.header.height), hash: result.block_id.hash }
}
