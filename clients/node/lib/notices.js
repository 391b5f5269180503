// The log lines of the worker.
'use strict';

const PASS_SIGNAL = 'Pass job.stop to every call you await';

const TEXTS = {
  abandoned:
    'the handler of message {job} ignores the stop signal ({reason}), so it is abandoned and its slot is replaced. ' +
    `It may overlap with the next attempt. ${PASS_SIGNAL}`,
  declined:
    'declined message {job}: {detail}. The broker offers such jobs again without counting an attempt. If no ' +
    'deployment is in progress, update the workers of this queue, or cancel the jobs',
  exiting: 'abandoned the running jobs {detail}, which will be delivered again when their leases expire',
  ignores_stop: `the handler of message {job} ignores the stop signal ({reason}) and may overlap with the next delivery. ${PASS_SIGNAL}`,
  invalid_response: 'reconnecting because the broker sent an invalid response ({detail}). Check its version',
  invalid_verdict: 'the verdict for message {job} is invalid, so this is an ordinary failure: {detail}',
  lease_lost:
    'lost the lease of message {job}, so the job may run twice. If the handler blocks the event loop, move that work ' +
    "to a worker thread, or raise the queue's visibility timeout. Otherwise, check the connection to the broker",
  not_published: 'job {job} was cancelled, so its messages were not published',
  queue_missing: 'the queue does not exist. The worker will start once the queue is declared',
  rejected: 'the worker stopped and will take no more jobs: {detail}',
  returned_after_stop:
    'the handler of message {job} returned after the stop signal ({reason}), so the job counts as done. To abort a ' +
    'job, throw an error',
  skipped: 'skipped message {job} because its lease could not be confirmed before the job started',
  stalled: 'reconnecting because the broker has not responded to acks or lease extensions for {detail}',
  too_many_abandoned:
    '{detail} abandoned handlers are still running, so the worker is shutting down. Run it under a supervisor that ' +
    'restarts it, and fix the handlers that hang',
  unconfirmed: 'the broker did not confirm the outcome of these jobs, so they may run again: {detail}',
  unreachable: 'cannot receive messages, retrying: {detail}',
  unsettled: 'cannot settle message {job}, so it may run again: {detail}',
};

/** Identifies a job in the log. */
const labelOf = ({ delivery: { message } }) => (message.type ? `${message.id} [${message.type}]` : message.id);

const noticeOf = (notice, queue, attempt, detail) => {
  const values = { job: attempt && labelOf(attempt), reason: attempt?.stopReason, detail };
  return `Queue ${queue}: ${TEXTS[notice].replace(/\{(\w+)\}/g, (_, name) => values[name])}`;
};

module.exports = { labelOf, noticeOf };
