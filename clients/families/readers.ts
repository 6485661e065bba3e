// Chooses the *reader* of a client: the `ChainApi` through which the observer asks it. Readers are imported on demand,
// so a sidecar loads the libraries of its own reader only.

import { required } from '../../foundation/required.ts'
import { ConfigError } from '../../runtime/config.ts'
import type { ChainApiFactory } from '../observer/chain-api.ts'
import type { ObservedClient } from '../observer/observed-node.ts'

type Reader = NonNullable<NonNullable<ObservedClient['speaks']>['standard']> | 'commands' | 'mapping'

const loaders: Readonly<Record<Reader, (accounts?: ObservedClient['accounts']) => Promise<ChainApiFactory>>> = {
  ethereum: async () => (await import('../ethereum/api.ts')).ethereumApi,
  bitcoin: async () => (await import('../bitcoin/api.ts')).bitcoinApi,
  btcd: async () => (await import('../bitcoin/api.ts')).btcdApi,
  cometbft: async accounts =>
    accounts?.length
      ? (await import('../cosmos/given-accounts.ts')).cometbftApiWithAccounts
      : (await import('../cometbft/api.ts')).cometbftApi,
  cosmos: async () => (await import('../cosmos/api.ts')).cosmosApi,
  beacon: async () => (await import('../ethereum/beacon-api.ts')).beaconApi,
  commands: async () => {
    const { commandSource, execApi } = await import('../generic/exec-api.ts')
    return parts => execApi(parts, commandSource(parts))
  },
  mapping: async () => {
    const [{ execApi }, { mappedSource }] = await Promise.all([
      import('../generic/exec-api.ts'),
      import('../generic/mapped-api.ts'),
    ])
    return parts => execApi(parts, mappedSource(parts.config.client))
  },
}

/** Returns the client's reader, with the parts that its file replaces. @throws ConfigError for an execution client */
export async function loadApi({
  name,
  accounts,
  speaks,
  status,
  watch,
  submit,
  lookup,
  produce,
  validators,
}: ObservedClient): Promise<ChainApiFactory> {
  const reader = status || watch ? 'commands' : speaks && (speaks.standard ?? 'mapping')
  if (!reader) throw new ConfigError(`${name} is an execution client: run it with execution.js`)
  const read = await loaders[reader](accounts)
  // The sidecar builds the blocks of btcd even where the file says how to read them.
  const builder = name === 'btcd' && reader !== 'btcd' ? await loaders.btcd() : undefined
  const replacing =
    speaks?.standard &&
    (speaks.head ?? speaks.block ?? speaks.notReady) &&
    (await import('../generic/replaced-fields.ts'))
  const mapping = (submit ?? lookup) && (await import('../generic/mapped-wallet.ts'))
  const producing = produce && (await import('../generic/exec-produce.ts'))
  const changing = validators && (await import('../generic/exec-validators.ts'))
  const listing = speaks?.compare && (await import('../generic/listed-answers.ts'))
  return parts => {
    const api = replacing ? replacing.withReplacedFields(read(parts), parts) : read(parts)
    const built = builder?.(parts)
    return {
      ...api,
      ...(built && {
        seedsChain: true,
        start: built.start,
        produce: required(built.produce, "btcd's `produce`"),
        untilProducing: required(built.untilProducing, "btcd's `untilProducing`"),
      }),
      ...(mapping && { wallet: load => mapping.mappedWallet(parts, load !== undefined, api.wallet?.(load)) }),
      ...(listing && { surveys: [...(api.surveys ?? []), listing.listedAnswers(parts.config.client)] }),
      ...(producing && { produce: producing.execProduce(parts) }),
      ...(changing && { changeValidator: changing.execValidators(parts, api.changeValidator) }),
    }
  }
}
