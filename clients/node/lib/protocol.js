'use strict';

const protobuf = require('protobufjs/light');

/** The message types of the protocol. */
exports.root = protobuf.Root.fromJSON(require('./protos.json'));
