// The security context of the containers that the operator creates.

/** Every container except the net agent runs without privileges, and can write only to its volumes. */
export const withoutRights = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
}
