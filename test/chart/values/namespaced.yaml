# Serves two namespaces, and has no rights elsewhere, except that the store of results has tokens checked.
watch:
  namespaces: [team-a, team-b]
crds:
  enabled: false
rbac:
  userRoles: false
  commands: false
  confine: false
