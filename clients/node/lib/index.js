// Described in index.d.ts. The package is CommonJS, because both `require` and `import` can load that.
'use strict';

const { Client } = require('./client.js');
const { VezError } = require('./errors.js');
const { route } = require('./job-router.js');
const { jobType } = require('./job-type.js');
const { Message } = require('./message.js');
const { Decline, Pause, Permanent, RetryAfter, Snooze } = require('./verdicts.js');

module.exports = { Client, Decline, Message, Pause, Permanent, RetryAfter, Snooze, VezError, jobType, route };
