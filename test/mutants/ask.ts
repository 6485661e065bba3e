// Queries a node of the test chain where there is no curl: `ask.ts URL` is its `watch`, and `ask.ts URL TEXT` its `submit`.
import { createInterface } from 'node:readline'

const [url, transaction] = process.argv.slice(2)

async function print(query: Record<string, string>): Promise<void> {
  const response = await fetch(`${url}/?${new URLSearchParams(query)}`)
  if (!response.ok) throw new Error(`the node answered ${response.status}`)
  console.log(await response.text())
}

if (transaction !== undefined) await print({ transaction })
else for await (const from of createInterface(process.stdin)) await print({ from })
