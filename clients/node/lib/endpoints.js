// The addresses of the nodes, and the TLS credentials for them.
'use strict';

const { readFileSync } = require('node:fs');
const grpc = require('@grpc/grpc-js');
const validate = require('./validate.js');

const DEFAULT_PORT = 5555;

const LOOPBACK = /^((.+\.)?localhost\.?|127(\.\d+){3}|\[::1\]):\d+$/i;

/** Returns HOST:PORT of each node, and whether they use TLS. */
const parseAddress = (addresses) => {
  if (/[=;]/.test(validate.unicode('address', addresses))) {
    throw new TypeError(
      'address: cells are no longer supported: list the nodes of one cluster, separated by commas, ' +
        'and scale out with Raft groups',
    );
  }
  const targets = [];
  const protocols = [];
  for (const part of addresses.split(',')) {
    const text = part.trim();
    const match = /^(?:(https?):\/\/)?(\[[^\]]+\]|[^:/?#@\s]+)(?::(\d+))?\/?$/.exec(text);
    if (!match || match[3] < 1 || match[3] > 65_535) {
      validate.fail('address', 'http://HOST:PORT or https://HOST:PORT', text);
    }
    const [, protocol = protocols.at(-1) ?? 'http', host, port = DEFAULT_PORT] = match;
    targets.push(`${host}:${port}`);
    protocols.push(protocol);
  }
  if (new Set(protocols).size > 1) {
    throw new TypeError(`Cannot mix http:// and https:// addresses: ${addresses}`);
  }
  return { targets, isSecure: protocols[0] === 'https' };
};

/** Returns the content of a PEM file, or the value itself if it is such content. Errors never contain a private key. */
const pem = (field, value) => {
  if (value === undefined || Buffer.isBuffer(value)) {
    return value;
  }
  if (typeof value !== 'string' || value === '') {
    throw new TypeError(`${field} must be the path or the contents of a PEM file`);
  }
  let content;
  try {
    content = value.includes('-----BEGIN') ? Buffer.from(value) : readFileSync(value);
  } catch (cause) {
    throw new Error(`Cannot read ${field}: ${cause.message}`, { cause });
  }
  if (!content.includes('-----BEGIN')) {
    throw new TypeError(`${field} must be a PEM file, but ${value} is not in PEM format`);
  }
  return content;
};

const credentialsOf = (tls, isSecure) => {
  const { ca, cert, key } = validate.options('tls', tls, { ca: undefined, cert: undefined, key: undefined });
  if (!isSecure) {
    if ([ca, cert, key].some((each) => each !== undefined)) {
      throw new TypeError('address must start with https:// because the tls option is set');
    }
    return grpc.credentials.createInsecure();
  }
  const trusted = pem('tls.ca', ca) ?? pem('VEZ_TLS_CA_CERT', process.env.VEZ_TLS_CA_CERT || undefined);
  return grpc.credentials.createSsl(trusted, pem('tls.key', key), pem('tls.cert', cert));
};

module.exports = { LOOPBACK, credentialsOf, parseAddress };
