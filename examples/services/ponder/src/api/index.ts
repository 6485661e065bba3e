import { db } from 'ponder:api'
import { ping } from 'ponder:schema'
import { Hono } from 'hono'

export default new Hono().get('/pings', async context => context.json(await db.select().from(ping)))
