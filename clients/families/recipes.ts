import type { Recipe } from '../setup/recipe.ts'

/** The recipes, by `Launch.setup.name`. Each is loaded when it is needed. */
export const recipes: Readonly<Record<string, () => Promise<Recipe>>> = {
  cosmos: async () => (await import('../cosmos/setup/recipe.ts')).setUpCosmos,
}

export { findGeneratedIdentities } from '../cometbft/generated.ts'
