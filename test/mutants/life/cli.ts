#!/usr/bin/env node
// The command line for operators. It sends one request to the API of a node.
import { parseArgs } from 'node:util'

const TIMEOUT_MS = 5_000
const USAGE = `usage: cli.ts key URL
       cli.ts validators URL
       cli.ts join URL WEIGHT [--key KEY]
       cli.ts leave URL [--key KEY]
       cli.ts weight URL WEIGHT [--key KEY]
       cli.ts upgrade URL HEIGHT`

async function request(method: string, url: URL): Promise<Record<string, unknown>> {
  const response = await fetch(url, { method, signal: AbortSignal.timeout(TIMEOUT_MS) })
  const body = (await response.json()) as Record<string, unknown>
  if (!response.ok) throw new Error(`${url.host} refused the command: ${body.error}`)
  return body
}

/** Returns what the command prints. */
async function run(): Promise<unknown> {
  const { positionals, values } = parseArgs({ allowPositionals: true, options: { key: { type: 'string' } } })
  const [command, address, amount] = positionals
  if (!command || !address) throw new Error(USAGE)
  const base = address.includes('://') ? address : `http://${address}`
  if (command === 'key' || command === 'validators') {
    const head = await request('GET', new URL('/head', base))
    return command === 'key' ? head.key : JSON.stringify(head.validators)
  }
  const url = new URL(`/commands/${command}`, base)
  if (amount) url.searchParams.set('amount', amount)
  if (values.key) url.searchParams.set('key', values.key)
  const { id } = await request('POST', url)
  return id
}

try {
  console.log(await run())
} catch (error) {
  console.error(error instanceof Error ? error.message : error)
  process.exitCode = 1
}
