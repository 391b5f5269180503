// Spans, a metric and trace propagation, if @opentelemetry/api is installed. See docs/guides/observability.md.
'use strict';

const { describe } = require('./errors.js');

let otel;
try {
  otel = require('@opentelemetry/api');
} catch {
  // The package is optional. Bundlers recognize that by the try block.
}

const BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10];
const ERROR_CHARS = 1_000;

// By meter provider, because the application may register its SDK after loading this module.
const histograms = new WeakMap();

const durationHistogram = () => {
  const provider = otel.metrics.getMeterProvider();
  if (!histograms.has(provider)) {
    const options = {
      unit: 's',
      description: 'Duration of a job attempt',
      advice: { explicitBucketBoundaries: BUCKETS },
    };
    histograms.set(provider, provider.getMeter('vez').createHistogram('messaging.process.duration', options));
  }
  return histograms.get(provider);
};

const attributesOf = (operation, queue, type) => {
  const attributes = {
    'messaging.system': 'vez',
    'messaging.operation.name': operation,
    'messaging.operation.type': operation,
    'messaging.destination.name': queue,
  };
  if (type) {
    attributes['messaging.vez.job.type'] = type;
  }
  return attributes;
};

/** Records any thrown value in a span, and returns its `error.type`. */
const markFailed = (span, thrown, time) => {
  let type = '_OTHER';
  try {
    type = thrown instanceof Error ? String(thrown.name) : type;
    span.recordException(thrown, time);
  } catch {
    // The value is null, or has getters that throw.
  }
  span.setAttribute('error.type', type);
  span.setStatus({ code: otel.SpanStatusCode.ERROR, message: describe(thrown, ERROR_CHARS) });
  return type;
};

/** Adds the trace headers, such as `traceparent`. A schedule gets none: its runs would form one endless trace. */
const inject = (message, context = otel?.context.active()) => {
  if (!message.repeat) {
    otel?.propagation.inject(context, message.headers);
  }
};

/** Calls `send(queue, message)` for each such pair, in a span that ends with the last answer. Returns the promises. */
const traceSend = (pairs, send) => {
  if (!otel || pairs.length === 0) {
    return pairs.map((pair) => send(...pair));
  }
  const common = (get) => (pairs.every((pair) => get(pair) === get(pairs[0])) && get(pairs[0])) || undefined;
  const queue = common(([name]) => name);
  const type = common(([, message]) => message.type);
  const attributes = attributesOf('send', queue, type);
  attributes['messaging.vez.tenant'] = common(([, message]) => message.tenant);
  attributes['messaging.batch.message_count'] = pairs.length > 1 ? pairs.length : undefined;
  const options = { kind: otel.SpanKind.PRODUCER, attributes };
  const span = otel.trace.getTracer('vez').startSpan(queue ? `send ${queue}` : 'send', options);
  const context = otel.trace.setSpan(otel.context.active(), span);
  pairs.forEach(([, message]) => inject(message, context));
  const answers = pairs.map((pair) => send(...pair));
  if (span.isRecording()) {
    Promise.allSettled(answers).then((outcomes) => {
      const failed = outcomes.find(({ status }) => status === 'rejected');
      if (failed) {
        markFailed(span, failed.reason);
      } else if (outcomes.length === 1) {
        span.setAttribute('messaging.message.id', outcomes[0].value.id);
      }
      span.end();
    });
  }
  return answers;
};

/** Measures a handler in a span that continues the message's trace. The span stays open until the outcome is known. */
class Observation {
  #labels;
  #span;
  #context;
  #onError;
  #startedAt;
  #returnedAt;

  constructor({ queue, type, tenant, id, attempts, headers }, onError) {
    const attributes = attributesOf('process', queue, type);
    attributes['messaging.vez.tenant'] = tenant;
    attributes['messaging.vez.attempt'] = attempts + 1;
    attributes['messaging.message.id'] = id;
    const parent = otel.propagation.extract(otel.ROOT_CONTEXT, headers);
    const options = { kind: otel.SpanKind.CONSUMER, attributes };
    this.#span = otel.trace.getTracer('vez').startSpan(`process ${queue}`, options, parent);
    this.#context = otel.trace.setSpan(parent, this.#span);
    this.#labels = attributesOf('process', queue, type);
    this.#onError = onError;
  }

  get isRecording() {
    return this.#span.isRecording() || durationHistogram() !== otel.createNoopMeter?.().createHistogram('');
  }

  within(callback) {
    this.#startedAt = performance.now();
    return otel.context.with(this.#context, callback);
  }

  returned() {
    this.#returnedAt = performance.now();
  }

  end({ kind, error }, hasFailed) {
    const endedAt = this.#returnedAt ?? performance.now(); // An abandoned handler has not returned.
    try {
      this.#span.setAttribute('messaging.vez.outcome', (this.#labels['messaging.vez.outcome'] = kind));
      if (hasFailed) {
        this.#labels['error.type'] = markFailed(this.#span, error, endedAt);
      }
      durationHistogram().record((endedAt - this.#startedAt) / 1_000, this.#labels);
      this.#span.end(endedAt);
    } catch (thrown) {
      this.#onError(thrown);
    }
  }
}

const UNOBSERVED = { isRecording: false, within: (callback) => callback(), returned() {}, end() {} };

/** Starts the Observation of a job. An error of OpenTelemetry goes to `onError`, and does not fail the job. */
const observe = (job, onError) => {
  try {
    return otel ? new Observation(job, onError) : UNOBSERVED;
  } catch (thrown) {
    onError(thrown);
    return UNOBSERVED;
  }
};

module.exports = { inject, observe, traceSend };
