// Described in testing.d.ts.
'use strict';

const { spawn } = require('node:child_process');
const { randomUUID } = require('node:crypto');
const { once } = require('node:events');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { Client } = require('./client.js');
const { finished } = require('./consumer.js');
const { Stopped, jobOf, verdictOf } = require('./job.js');
const validate = require('./validate.js');

const START_MS = 60_000;
const DRAIN_MS = 60_000;

const createJob = (payload, { attempts = 0, isLastAttempt = false, stopReason, ...options } = {}) => {
  const message = validate.message(payload, options);
  const controller = new AbortController();
  if (stopReason) {
    controller.abort(new Stopped(stopReason));
  }
  const fields = { id: randomUUID(), queue: 'test', tenant: message.tenant || 'default', publishedAt: new Date() };
  return jobOf({ ...fields, payload: message.payload, headers: message.headers, attempts, isLastAttempt }, controller);
};

const run = async (handler, payload, options) => {
  validate.handler(handler);
  const job = createJob(payload, options);
  try {
    await finished(handler(job));
    return { verdict: 'ack', used: job.used };
  } catch (error) {
    return { verdict: 'retry', ...verdictOf(error), error, used: job.used };
  }
};

/** Returns the lines `address` and `console` that a temporary broker prints. */
const addressesOf = async (child, command) => {
  await once(child, 'spawn').catch((cause) => {
    throw new Error(
      `Cannot start a broker: ${cause.message}. Install Vez as described in its docs/installation.md, ` +
        'or set the variable VEZ to the script vez in its source tree',
      { cause },
    );
  });
  const timer = setTimeout(() => child.kill(), START_MS);
  const printed = {};
  for await (const line of createInterface(child.stdout)) {
    const [name, value] = line.split(': ');
    printed[name] = value;
    if (printed.console) {
      break;
    }
  }
  clearTimeout(timer);
  if (!printed.console) {
    throw new Error(`${command} did not start a broker; its standard error has the reason`);
  }
  return printed;
};

/** Whether a job is running or could start. */
const hasWork = async (url, queue) => {
  const response = await fetch(`${url}/api/vez.v1.VezAdmin/Explain`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ queue }),
  });
  const body = await response.json();
  if (!response.ok) {
    throw new Error(`Cannot drain the queue ${queue}: ${body.message}`);
  }
  return Number(body.workersWanted) > 0;
};

const broker = async (test, args = []) => {
  const command = process.env.VEZ || 'vez';
  const child = spawn(command, ['server', '--temporary', ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = new Promise((resolve) => child.once('exit', resolve));
  const printed = await addressesOf(child, command);
  // A broker that is never closed must not keep the tests from ending. It ends with them.
  child.unref();
  child.stdout.unref();
  const client = new Client({ address: printed.address });

  const drain = async (queue, handler) => {
    validate.handler(handler);
    let jobs = 0;
    let assertion;
    const consumer = client.consume(queue, async (job) => {
      jobs++;
      try {
        await finished(handler(job));
      } catch (error) {
        assertion ??= error?.name === 'AssertionError' || error?.matcherResult ? error : undefined; // Jest has the latter.
        throw error;
      }
    });
    try {
      for (const deadline = performance.now() + DRAIN_MS; await hasWork(printed.console, queue); await sleep(10)) {
        if (performance.now() > deadline) {
          throw new Error(`The queue ${queue} still has work after ${DRAIN_MS} ms and ${jobs} jobs`);
        }
      }
    } finally {
      await consumer.stop();
    }
    if (assertion) {
      throw assertion;
    }
    return jobs;
  };

  const close = async () => {
    await client.close();
    child.ref();
    child.kill();
    await exited;
  };

  test?.after(close);
  return { address: printed.address, console: printed.console, client, drain, close };
};

module.exports = { broker, createJob, run };
