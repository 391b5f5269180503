// Described in index.d.ts. The package is CommonJS, because both `require` and `import` can load that.
'use strict';

const { Client } = require('./client.js');
const { VezError } = require('./errors.js');

module.exports = { Client, VezError };
