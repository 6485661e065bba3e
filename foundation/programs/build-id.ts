// Tells builds of Trellis apart, which may have the same version and the same tag (ADR 29).

/** tools/build.mjs defines both in every bundle. */
declare const TRELLIS_BUILD_ID: string | undefined
declare const TRELLIS_RELEASE: string | undefined

/** A digest of the sources of this program. It is undefined if the program runs from its sources. */
export const BUILD_ID = typeof TRELLIS_BUILD_ID === 'string' ? TRELLIS_BUILD_ID : undefined

/** The version in package.json. It is undefined if the program runs from its sources. */
export const RELEASE_VERSION = typeof TRELLIS_RELEASE === 'string' ? TRELLIS_RELEASE : undefined
