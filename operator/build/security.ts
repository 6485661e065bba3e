// What the containers of pods may do.

/** Of all containers but the net agent: no rights, and no file system to change but their volumes. */
export const withoutRights = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
}
