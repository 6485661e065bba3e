/** A node cannot run because of its configuration or its machine. The message says what is wrong and how to fix it. */
export class CannotRunError extends Error {}
