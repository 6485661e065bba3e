/** Copied into the schema for the API server, which knows no unions: it then accepts any value. */
export const ANY_VALUE = 'x-kubernetes-preserve-unknown-fields'
