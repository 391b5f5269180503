// Publishes one message for each text: node producer.mjs QUEUE TENANT TEXT...

import { randomUUID } from 'node:crypto';
import { call, connect } from './connection.mjs';

const [queue, tenant, ...texts] = process.argv.slice(2);
const service = connect();

// With idempotency keys, a repeated call stores nothing twice.
const messages = texts.map((text) => ({ tenant, payload: Buffer.from(text), idempotency_key: randomUUID() }));
const { results, failure } = await call(service, 'PublishMessages', { queue, messages });
service.close();

// The call can succeed although the batch or one of its messages was rejected.
texts.forEach((text, index) => {
  const rejection = failure ?? results[index].failure;
  if (rejection) {
    console.error('rejected', text, rejection.message);
    process.exitCode = 1;
  } else {
    console.log('published', text, results[index].message_id);
  }
});
