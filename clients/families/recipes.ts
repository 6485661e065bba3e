import type { Recipe } from '../setup/recipe.ts'

/**
 * A recipe makes the shared files of a testnet, such as its genesis. They are listed by `Launch.setup.name`, and each
 * is loaded when it is needed.
 */
export const recipes: Readonly<Record<string, () => Promise<Recipe>>> = {
  cosmos: async () => (await import('../cosmos/setup/recipe.ts')).setUpCosmos,
}

export { findGeneratedIdentities } from '../cometbft/generated.ts'
