// Sends a transaction to a node of chain.mjs and prints its id: node send.mjs URL TEXT
import { request } from 'node:http'

const [url, text] = process.argv.slice(2)
request(`${url}/transactions`, { method: 'POST' }, response => response.pipe(process.stdout)).end(text)
