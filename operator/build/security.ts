// What the containers of pods may do.

/** Every container except the net agent runs without privileges, and can write only to its volumes. */
export const withoutRights = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
}
