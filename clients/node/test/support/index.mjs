// What the tests share. They need a broker: see with-broker.mjs.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Client, Message } from 'vez-client';

export const PACKAGE = fileURLToPath(new URL('../..', import.meta.url));

/** Waits for a condition. */
export const until = async (condition) => {
  const deadline = performance.now() + 60_000;
  while (!(await condition())) {
    assert.ok(performance.now() < deadline, `Waited a minute for ${condition}`);
    await sleep(20);
  }
};

const listen = async (server) => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
};

/** Nothing listens here, and unlike a port that was free a moment ago, no other test can get it. */
export const CLOSED_PORT = 1;

/** Only applies with RESPONSE_TIMES=1, because a busy machine can exceed any bound. */
export const assertResponseTime = (start, limitMs) => {
  const tookMs = performance.now() - start;
  assert.ok(!process.env.RESPONSE_TIMES || tookMs < limitMs, `Took ${tookMs} ms`);
};

/** Calls the JSON API of the broker. */
export const call = async (method, request) => {
  const response = await fetch(`${process.env.VEZ_HTTP}/api/${method}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(request),
  });
  const body = await response.json();
  assert.ok(response.ok, JSON.stringify(body));
  return body;
};

export const createQueue = async ({ name = randomUUID(), ...settings } = {}) => {
  await call('vez.v1.VezAdmin/Declare', { target: { queue: name }, settings });
  return name;
};

export const depth = async (queue) => Number((await call('fila.v1.FilaAdmin/GetStats', { queue })).depth ?? 0);
export const drained = (queue) => until(async () => (await depth(queue)) === 0);

/** Returns a client that is closed after the test. */
export const clientOf = (t, options) => {
  const client = new Client(options);
  t.after(() => client.close());
  return client;
};

export const messagesOf = (queue, payloads, options) => payloads.map((each) => new Message(queue, each, options));

/** Consumes a number of messages, and returns their jobs. */
export const take = async (queue, count) => {
  const client = new Client();
  const jobs = [];
  client.consume(queue, (job) => void jobs.push(job), { concurrency: 50 });
  await until(() => jobs.length >= count).finally(() => client.close());
  return jobs;
};

/** Collects what clients in this process log. Returns a function that returns it. */
export const logOf = (t) => {
  const lines = [];
  ['warn', 'error'].forEach((level) => t.mock.method(console, level, (text) => void lines.push(text)));
  return () => lines.join('\n');
};

/** Starts Node.js. The result has the output so far, and `status`, a promise. */
export const node = (t, args, { env, cwd = PACKAGE } = {}) => {
  const child = spawn(process.execPath, args, { cwd, env: { ...process.env, ...env } });
  t.after(() => child.kill('SIGKILL'));
  Object.assign(child, { out: '', log: '', status: once(child, 'close').then(([status]) => status) });
  child.stdout.on('data', (data) => (child.out += data));
  child.stderr.on('data', (data) => (child.log += data));
  return child;
};

/** Starts a program in which `Client` and `Message` are imported. */
export const program = (t, source, env) =>
  node(t, ['--input-type=module', '--eval', `import { Client, Message } from 'vez-client'; ${source}`], { env });

/** If a socket is reset while it is shutting down, Node.js never closes it, and the process hangs at its exit. */
const reset = (socket) => (socket.writableEnded ? socket.destroy() : socket.resetAndDestroy());

/**
 * Starts a TCP proxy for the broker. While `isSilent` is set, it drops all data, and new connections never get an
 * answer. After `forget`, it resets the existing connections when the client next uses them, as a NAT gateway does.
 */
export const proxyOf = async (t) => {
  const sockets = new Set();
  const forgotten = new Set();
  const proxy = {
    isSilent: false,
    dropsAnswers: false,
    reset: () => sockets.forEach(reset),
    forget: () => sockets.forEach((socket) => forgotten.add(socket)),
  };
  const server = createServer({ noDelay: true }, (client) => {
    sockets.add(client);
    client.on('close', () => sockets.delete(client));
    if (proxy.isSilent) {
      client.on('error', () => {});
      return;
    }
    const broker = connect({ port: new URL(process.env.VEZ_ADDR).port, host: '127.0.0.1', noDelay: true });
    for (const [from, to] of [
      [client, broker],
      [broker, client],
    ]) {
      const drops = () => proxy.isSilent || (proxy.dropsAnswers && from === broker);
      from.on('data', (data) => (forgotten.has(from) ? reset(from) : drops() || to.write(data)));
      from.on('error', () => {}).on('close', () => to.destroy());
    }
  });
  proxy.address = `http://127.0.0.1:${await listen(server)}`;
  t.after(() => {
    server.close();
    proxy.reset();
  });
  return proxy;
};
