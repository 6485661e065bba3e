// A step and a check for Trellis' own chain. `send N` makes N transfers; `check` looks whether every node has executed them all.
import { createPrivateKey, hash, sign } from 'node:crypto'

const { env } = process
const { TRELLIS_RPC_URL: url, TRELLIS_ACCOUNT_0_ADDRESS: from, TRELLIS_ACCOUNT_1_ADDRESS: to } = env
const [action, count] = process.argv.slice(2)

async function ask(url, options) {
  const response = await fetch(url, options)
  if (!response.ok) throw new Error(await response.text())
  return await response.json()
}
const hex = text => Buffer.from(text, 'hex')
const littleEndian = (value, bytes) => hex(value.toString(16).padStart(2 * bytes, '0')).reverse()

async function send() {
  const { genesis } = await ask(`${url}/status`)
  const { nextNonce } = await ask(`${url}/v1/accounts/${from}`)
  const pkcs8 = hex(`302e020100300506032b657004220420${env.TRELLIS_ACCOUNT_0_PRIVATE_KEY}`)
  const key = createPrivateKey({ key: pkcs8, format: 'der', type: 'pkcs8' })
  for (let index = 0; index < Number(count); index++) {
    // SSZ: sender, recipient, amount, fee, nonce, and the offset of the payload, which is empty here.
    const numbers = [100, 1, nextNonce + index].map(number => littleEndian(number, 8))
    const message = Buffer.concat([hex(from), hex(to), ...numbers, littleEndian(92, 4)])
    const id = hash('sha256', Buffer.concat([Buffer.from('trellis/tx'.padEnd(16, '\0')), hex(genesis), message]))
    const body = Buffer.concat([littleEndian(68, 4), sign(null, hex(id), key), message])
    const headers = { 'content-type': 'application/octet-stream' }
    await ask(`${url}/v1/transactions`, { method: 'POST', headers, body })
  }
  console.log(`${env.TRELLIS_NODE} accepted ${count} transfers from nonce ${nextNonce} on`)
}

async function check() {
  const urls = Object.keys(env).filter(name => /^TRELLIS_MINER_\d+_RPC_URL$/.test(name))
  const accounts = await Promise.all(urls.map(name => ask(`${env[name]}/v1/accounts/${from}`)))
  const sent = Math.max(...accounts.map(({ nextNonce }) => nextNonce))
  const executed = accounts.map(({ nonce }) => nonce)
  console.log(`of ${sent} transfers the miners have executed ${executed.join(', ')}`)
  if (sent === 0 || executed.some(each => each < sent)) process.exitCode = 1
}

// An error of this script says nothing about the chain.
await (action === 'send' ? send() : check()).catch(error => {
  console.error(error.message)
  process.exitCode = 125
})
