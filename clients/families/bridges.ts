/** Returns the function that opens the routes of a bridge with `ibc`. CosmJS is large, so it is loaded only then. */
export const loadIbc = async () => (await import('../cosmos/ibc/routes.ts')).ibcRouteOpener()
