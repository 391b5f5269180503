// Moves the messages of a queue from Fila to Vez until SIGTERM or Ctrl-C: node forward.mjs FROM QUEUE
//
// FROM is the address of Fila, and VEZ_ADDR is the address of Vez. Both get VEZ_API_KEY.

import { call, connect } from './connection.mjs';

const [from, queue] = process.argv.slice(2);
const source = connect('fila.v1.FilaService', from);
const target = connect('fila.v1.FilaService');

for await (const { message } of source.Consume({ queue })) {
  await call(target, 'Enqueue', { queue, headers: message.headers, payload: message.payload });
  await call(source, 'Ack', { queue, message_id: message.id });
}
