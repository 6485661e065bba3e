// Ink decides whether to use colours once, when it is loaded. Its own detection ignores NO_COLOR and does not know
// every terminal, so Trellis decides for it. This file must not import Ink.

/** Calls `load`, which must be the first to import Ink, with Ink's colours switched on or off. */
export async function loadWithInkColours<T>(hasColours: boolean, load: () => Promise<T>): Promise<T> {
  const { env } = process
  const { FORCE_COLOR } = env
  // Level 2 means 256 colours.
  env.FORCE_COLOR = hasColours ? '2' : '0'
  try {
    return await load()
  } finally {
    // The experiments that the dashboard starts must not inherit this setting.
    if (FORCE_COLOR === undefined) delete env.FORCE_COLOR
    else env.FORCE_COLOR = FORCE_COLOR
  }
}
