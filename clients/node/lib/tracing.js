// Propagates the OpenTelemetry context in message headers, if the package @opentelemetry/api is installed.
'use strict';

let otel;
try {
  otel = require('@opentelemetry/api');
} catch {
  // The package is optional. Bundlers recognize that by the try block.
}

/** Adds the headers of the current trace, such as `traceparent`. */
exports.inject = (headers) => otel?.propagation.inject(otel.context.active(), headers);

/** Calls a function. The trace in the headers is the current one meanwhile. */
exports.extracted = (headers, call) =>
  otel ? otel.context.with(otel.propagation.extract(otel.ROOT_CONTEXT, headers), call) : call();
