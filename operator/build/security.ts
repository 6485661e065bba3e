// What the containers of pods may do.

/** All containers but the net agent have no rights, and can change no file system but their volumes. */
export const withoutRights = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
}
