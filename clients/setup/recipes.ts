import type { Recipe } from './recipe.ts'

/** The recipes, by `Launch.setup.name`. Each is loaded when it is needed. */
export const recipes: Readonly<Record<string, () => Promise<Recipe>>> = {
  cosmos: async () => (await import('./cosmos.ts')).setUpCosmos,
}
