// Chooses the IndexedDB database of a light node. A store has one writer, so each open page gets its own.
import { BrowserLevel } from 'browser-level'

/** browser-level puts this before the names of its databases. */
const PREFIX = 'level-js-'
/** Above this number of databases, those of other chains are deleted: every new testnet has a new genesis. */
const MAX_DATABASES = 8

/** Returns the name of a database for this chain, and keeps other pages from using it until this worker ends. */
export async function claimDatabase(genesisHash: string): Promise<string> {
  await deleteOthers(genesisHash)
  // The command's limit on open pages ends the loop.
  for (let index = 0; ; index++) {
    const name = `trellis-${genesisHash}-${index}`
    if (await lock(name)) return name
  }
}

/** Takes the lock with this name for good. It resolves with false if another page has it. */
const lock = (name: string): Promise<boolean> =>
  new Promise((resolve, reject) => {
    const hold = (granted: Lock | null): unknown => {
      resolve(granted !== null)
      return granted && new Promise(() => {})
    }
    navigator.locks.request(name, { ifAvailable: true }, hold).catch(reject)
  })

async function deleteOthers(genesisHash: string): Promise<void> {
  const names = (await indexedDB.databases()).flatMap(({ name }) =>
    name?.startsWith(`${PREFIX}trellis-`) ? name.slice(PREFIX.length) : [],
  )
  if (names.length <= MAX_DATABASES) return
  for (const name of names.filter(each => !each.includes(genesisHash)))
    await navigator.locks.request(name, { ifAvailable: true }, granted => granted && BrowserLevel.destroy(name))
}
