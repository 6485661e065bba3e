// Planted bugs that hit one transaction or one answer among thousands. Only the workload can see them.
import type { Replica } from './chain/replica.ts'
import type { Bug } from './planting.ts'

const PERIOD = 10_000

/**
 * Returns a function that is true at one node, for its key or transaction number `first` and then once in every PERIOD.
 * Those of the load before a run do not count, because nobody checks them.
 */
function rarely({ name }: Replica, first: number): (text: string) => boolean {
  let calls = 0
  return text => name === 'miner-1' && !text.startsWith('load-') && ++calls % PERIOD === first
}

export const rareBugs: Readonly<Record<string, Bug>> = {
  'loses-one': {
    style: 'turns',
    what: 'a node accepts one transaction and drops it',
    caught: ['halves', 'transactions'],
    plant: ({ node, patch, fire }) => {
      const isDue = rarely(node, 40)
      patch('accept', (accept, id) => (isDue(id) ? fire(true) : accept(id)))
    },
  },
  'executes-one-twice': {
    style: 'turns',
    what: 'one executed transaction returns to the pool',
    caught: ['halves', 'transactions'],
    plant: ({ node, patch, fire }) => {
      const isDue = rarely(node, 100)
      patch('adopt', (adopt, chain) => {
        adopt(chain)
        for (const id of node.head.transactions) if (isDue(id)) node.pool.add(fire(id))
      })
    },
  },
  'executes-refused': {
    style: 'turns',
    what: 'a node refuses one transaction that it has already put into its pool',
    caught: ['halves', 'transactions'],
    plant: ({ node, patch, fire }) => {
      const isDue = rarely(node, 40)
      patch('accept', (accept, id) => accept(id) && (!isDue(id) || fire(false)))
    },
  },
  'one-wrong-read': {
    style: 'turns',
    what: 'one read is answered from a cache that has the first value of the key',
    caught: ['halves', 'reads'],
    plant: ({ node, patch, fire }) => {
      const isDue = rarely(node, 3)
      patch('read', (read, key) => {
        const [first, second] = node.writes.get(key) ?? []
        const isOld = node.heightOf(`${key}=${second}`)! < node.head.height - 6
        return isOld && isDue(key) ? fire(first) : read(key)
      })
    },
  },
  'one-not-indexed': {
    style: 'turns',
    what: 'the index of one node lacks one transaction',
    caught: ['halves', 'lookups'],
    plant: ({ node, patch, fire }) => {
      const isDue = rarely(node, 100)
      patch('execute', (execute, block, direction) => {
        execute(block, direction)
        for (const id of block.transactions) if (isDue(id)) node.index.delete(fire(id))
      })
    },
  },
  'result-changes': {
    style: 'turns',
    what: 'after a restart a node shows its last transaction as failed',
    caught: ['restart-all', 'results'],
    plant: ({ node, patch, fire }) => {
      let last: string | undefined
      patch('start', start => {
        start()
        if (node.name === 'miner-1') last = node.chain.flatMap(({ transactions }) => transactions).at(-1)
      })
      patch('resultOf', (resultOf, id) => (id === last ? fire({ id, failure: 'no receipt' }) : resultOf(id)))
    },
  },
}
