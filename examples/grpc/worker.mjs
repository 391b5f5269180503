// Processes the messages of a queue, one at a time, until SIGTERM or Ctrl-C: node worker.mjs QUEUE

import { setTimeout as sleep } from 'node:timers/promises';
import grpc from '@grpc/grpc-js';
import { call, connect } from './connection.mjs';

const queue = process.argv[2];
const service = connect();

const work = async (message, signal) => {
  console.log('started', message.payload.toString());
  await sleep(500, null, { signal }); // Your work.
  console.log('finished', message.payload.toString());
};

// Ignores errors: if the broker does not get a settlement, the lease expires and the message is delivered again.
const settle = (request) =>
  call(service, 'SettleMessages', { queue, ...request }).then(
    ({ results }) => results[0],
    (error) => console.error(error.message),
  );

const extendLease = ({ lease_id, visibility_timeout_ms }) =>
  settle({ extends: [{ lease_id, duration_ms: visibility_timeout_ms }] });

// If the delivery has waited, for example because this process was frozen, another worker may have the message.
const holdsLease = async (delivery) => {
  const now = Date.now();
  const left = delivery.client_deadline_ms - now;
  const full = delivery.visibility_timeout_ms;
  if (left >= Math.max(full / 2, full - 5_000) && left <= full) {
    return true;
  }
  return (await extendLease(delivery)) === 'SETTLE_STATUS_SETTLED' && Date.now() - now < full;
};

const handle = async (delivery) => {
  const { message, lease_id, visibility_timeout_ms, timeout_ms } = delivery;
  if (!(await holdsLease(delivery))) {
    await settle({ releases: [lease_id] });
    return;
  }
  const stop = new AbortController();
  const extend = async () => {
    const status = await extendLease(delivery);
    if (['SETTLE_STATUS_CANCELLED', 'SETTLE_STATUS_LEASE_LOST', 'SETTLE_STATUS_NOT_FOUND'].includes(status)) {
      stop.abort();
    }
  };
  const extensions = setInterval(extend, Math.min(visibility_timeout_ms / 3, 5_000));
  const timeout = timeout_ms ? setTimeout(() => stop.abort(), timeout_ms) : undefined;
  const settlement = await work(message, stop.signal).then(
    () => ({ acks: [lease_id] }),
    (error) => ({ nacks: [{ lease_id, error: String(error) }] }),
  );
  clearInterval(extensions);
  clearTimeout(timeout);
  await settle(settlement);
};

// A signal lets the running job finish. The wait for messages is short, so an idle worker ends soon.
let stopping = false;
process.on('SIGTERM', () => (stopping = true));
process.on('SIGINT', () => (stopping = true));

while (!stopping) {
  try {
    const request = { queue, max_messages: 1, wait_ms: 5_000, client_time_ms: Date.now() };
    const { deliveries } = await call(service, 'Receive', request);
    for (const delivery of deliveries) {
      await handle(delivery);
    }
  } catch (error) {
    if (error.code !== grpc.status.UNAVAILABLE && error.code !== grpc.status.DEADLINE_EXCEEDED) {
      throw error;
    }
    await sleep(1_000); // The broker is restarting, or the leader has changed.
  }
}
service.close();
