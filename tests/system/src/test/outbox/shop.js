// An application for OutboxCampaignIT, which describes its protocol: node shop.js URL
'use strict';

const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const pg = require('pg');
const { Message } = require('../../../../../clients/node');

const INSERT = 'INSERT INTO vez_outbox (queue, tenant, type, payload, options) VALUES ($1, $2, $3, $4, $5)';

const connect = async () => {
  for (;;) {
    const database = new pg.Client(process.argv[2]).on('error', () => {}); // The next query fails too.
    try {
      await database.connect();
      return database;
    } catch {
      await sleep(100);
    }
  }
};

const main = async () => {
  let database = await connect();
  for await (const line of createInterface(process.stdin)) {
    const [from, to] = line.split(' ').map(Number);
    for (let number = from; number < to; number++) {
      const tenant = `node-${number % 5}`;
      const row = new Message('orders', String(number), { tenant, lane: 'web' }).outboxRow();
      try {
        await database.query('BEGIN');
        await database.query('INSERT INTO orders VALUES ($1, $2)', [tenant, number]);
        await database.query(INSERT, [row.queue, row.tenant, row.type, row.payload, row.options]);
        await database.query(number % 3 === 0 ? 'ROLLBACK' : 'COMMIT');
      } catch (error) {
        console.error(error);
        await database.end();
        database = await connect();
      }
    }
    console.log('done');
  }
  await database.end();
};

main();
