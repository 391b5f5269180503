// Connects to the broker that VEZ_ADDR, VEZ_API_KEY and VEZ_TLS_CA_CERT name, with the stock gRPC library.

import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import protoLoader from '@grpc/proto-loader';

const { VEZ_ADDR = 'http://localhost:5555', VEZ_API_KEY, VEZ_TLS_CA_CERT } = process.env;
const protos = process.env.VEZ_PROTOS ?? '../../protos/src/main/protobuf';

// Repeats calls while a broker restarts or the leader changes. Without an idempotency key, a message may then be
// stored twice.
const retries = {
  methodConfig: [
    {
      name: [{}],
      retryPolicy: {
        maxAttempts: 5,
        initialBackoff: '0.2s',
        maxBackoff: '5s',
        backoffMultiplier: 3,
        retryableStatusCodes: ['UNAVAILABLE'],
      },
    },
  ],
};

const credentials = (address) =>
  address.startsWith('http:')
    ? grpc.credentials.createInsecure()
    : // Without a file, the authorities of Node.js.
      grpc.credentials.createSsl(VEZ_TLS_CA_CERT ? readFileSync(VEZ_TLS_CA_CERT) : null);

const addApiKey = (options, nextCall) =>
  new grpc.InterceptingCall(nextCall(options), {
    start(metadata, listener, next) {
      metadata.set('authorization', `Bearer ${VEZ_API_KEY}`);
      next(metadata, listener);
    },
  });

export const connect = (name = 'vez.v1.VezService', address = VEZ_ADDR) => {
  const [protocol, version, service] = name.split('.');
  const definitions = grpc.loadPackageDefinition(
    protoLoader.loadSync(`${protocol}/${version}/service.proto`, {
      includeDirs: [protos],
      keepCase: true, // Without it, fields with an underscore are dropped, and no error says so.
      longs: Number,
      enums: String,
      defaults: true,
    }),
  );
  return new definitions[protocol][version][service](new URL(address).host, credentials(address), {
    'grpc.service_config': JSON.stringify(retries),
    'grpc.max_receive_message_length': -1, // The broker's limit may be higher than gRPC's 4 MiB.
    // Without these pings, a worker would wait for ever if a firewall has forgotten its connection.
    'grpc.keepalive_time_ms': 30_000,
    'grpc.keepalive_timeout_ms': 10_000,
    'grpc.keepalive_permit_without_calls': 1,
    interceptors: VEZ_API_KEY ? [addApiKey] : [],
  });
};

/** Calls a method and returns a promise. */
export const call = (service, method, request) =>
  promisify(service[method].bind(service))(request, { deadline: Date.now() + 30_000 });
