// The group "outbox". See Outbox.java. Usage: node outbox.js vez|graphile DATABASE_URL BROKER_ADDRESS FLOOD_ROWS
'use strict';

const { randomBytes } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const pg = require('pg');

const CONCURRENCY = 10;
const SINGLE = 400;
const JOBS = 10_000;
const ROWS = 50_000;
const PAYLOAD = JSON.stringify({ text: randomBytes(768).toString('base64') });

const [library, connectionString, address, floodRows] = process.argv.slice(2);
const database = new pg.Client(connectionString);

/** Each library has insert, and consume, whose handler gets the payload. */
const { insert, consume } = {
  vez: {
    insert: (count, { queue = 'jobs', tenant = 'quiet', payload = PAYLOAD } = {}) =>
      database.query(
        'INSERT INTO vez_outbox (queue, tenant, payload) SELECT $1, $2, $3 FROM generate_series(1, $4)',
        [queue, tenant, Buffer.from(payload), count],
      ),
    consume(handler) {
      const { Client } = require('../../clients/node');
      new Client({ address }).consume('jobs', async (job) => handler(job.json()), { concurrency: CONCURRENCY });
    },
  },
  graphile: {
    insert: (count) =>
      database.query("SELECT count(graphile_worker.add_job('job', $1)) FROM generate_series(1, $2)", [PAYLOAD, count]),
    consume(handler) {
      const { Logger, run } = require('graphile-worker');
      const logger = new Logger(() => () => {});
      return run({ connectionString, concurrency: CONCURRENCY, logger, taskList: { job: handler } });
    },
  },
}[library];

let onJob = () => {};

const jobsStarted = (count) =>
  new Promise((resolve) => {
    onJob = () => --count === 0 && resolve();
  });

const outboxEmptied = async () => {
  while ((await database.query('SELECT max(id) FROM vez_outbox')).rows[0].max !== null) {
    await sleep(20);
  }
};

/** Inserts jobs in one transaction. Returns the milliseconds from sending its COMMIT until `finished` resolves. */
const time = async (count, finished, options) => {
  await database.query('BEGIN');
  await insert(count, options);
  const start = performance.now();
  await Promise.all([database.query('COMMIT'), finished(count)]);
  return performance.now() - start;
};

/** Returns the rate of the second run. The first is the warm-up. */
const rate = async (count, finished, options) => {
  await time(count, finished, options);
  return (count * 1_000) / (await time(count, finished, options));
};

/** Returns the sorted latencies of single jobs. Random pauses keep them out of step with polling. */
const latencies = async (count) => {
  const millis = [];
  while (millis.length < count) {
    await sleep(Math.random() * 20);
    millis.push(await time(1, jobsStarted));
  }
  return millis.sort((a, b) => a - b);
};

const main = async () => {
  await database.connect();
  await consume((payload) => void (payload.text && onJob()));
  const rows = library === 'vez' && (await rate(ROWS, outboxEmptied, { queue: 'rows' }));
  console.log(await rate(JOBS, jobsStarted));

  await database.query('VACUUM');
  const millis = await latencies(SINGLE);
  console.log(millis[SINGLE * 0.5 - 1]);
  console.log(millis[SINGLE * 0.99 - 1]);

  if (library === 'vez') {
    console.log(rows);
    await insert(floodRows, { tenant: 'noisy', payload: '{}' });
    console.log((await latencies(20)).at(-1));
  }
  process.exit();
};

main();
