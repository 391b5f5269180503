// One round of the group "peers" for Node.js. See Peers.java. Usage: node peers.js vez|bullmq PORT
'use strict';

const { randomBytes } = require('node:crypto');

const QUEUE = 'jobs';
const CONCURRENCY = 10;
const SINGLE = 5_000;
const JOBS = 20_000;
const BULK = 1_000;

const [library, port] = process.argv.slice(2);

const payload = () => ({ text: randomBytes(768).toString('base64') });

/** Each library has publish, publishAll, and consume, which returns a function that ends the worker. */
const libraries = {
  vez() {
    const { Client, Message } = require('../../clients/node');
    const client = new Client({ address: `http://127.0.0.1:${port}` });
    return {
      publish: (data) => client.publish(QUEUE, data),
      publishAll: (all) => client.publishAll(all.map((data) => new Message(QUEUE, data))),
      consume(handler) {
        client.consume(QUEUE, async (job) => handler(job.json()), { concurrency: CONCURRENCY });
        return () => client.close();
      },
    };
  },
  bullmq() {
    const { Queue, Worker } = require('bullmq');
    const connection = { host: '127.0.0.1', port: Number(port) };
    const queue = new Queue(QUEUE, { connection, defaultJobOptions: { removeOnComplete: true } });
    return {
      publish: (data) => queue.add('job', data),
      publishAll: (all) => queue.addBulk(all.map((data) => ({ name: 'job', data }))),
      consume(handler) {
        const worker = new Worker(QUEUE, async (job) => handler(job.data), { connection, concurrency: CONCURRENCY });
        return () => Promise.all([worker.close(), queue.close()]);
      },
    };
  },
};

/** Prints the events per second: of all times, and then without the first half, which is the warm-up. */
const printRates = (times) => {
  for (const measured of [times, times.slice(times.length / 2)]) {
    console.log(((measured.length - 1) * 1_000) / (measured.at(-1) - measured[0]));
  }
};

const main = async ({ publish, publishAll, consume }) => {
  const published = [];
  for (const data of Array.from({ length: SINGLE }, payload)) {
    await publish(data);
    published.push(performance.now());
  }
  printRates(published);

  for (let count = SINGLE; count < JOBS; count += BULK) {
    await publishAll(Array.from({ length: BULK }, payload));
  }
  const started = [];
  let close;
  await new Promise((resolve) => {
    close = consume(() => {
      if (started.push(performance.now()) === JOBS) {
        resolve();
      }
    });
  });
  await close();
  printRates(started);
};

main(libraries[library]());
