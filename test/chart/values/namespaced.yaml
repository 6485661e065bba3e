# Serves two namespaces, and has no rights elsewhere.
watch:
  namespaces: [team-a, team-b]
crds:
  enabled: false
rbac:
  userRoles: false
  commands: false
  confine: false
