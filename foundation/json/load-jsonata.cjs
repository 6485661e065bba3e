// Loads JSONata at the first call. The checks of a file are synchronous, and an import would slow the start of every command.
exports.loadJsonata = () => require('jsonata')
