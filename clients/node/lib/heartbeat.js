// Touches the file in VEZ_HEARTBEAT_FILE while all consumers of this process are healthy.
'use strict';

const { closeSync, openSync, utimesSync } = require('node:fs');

const INTERVAL_MS = 1_000;

const clients = new Set();
let timer;

/** It is synchronous, because handlers may occupy all threads of the pool. */
const touch = (path) => {
  closeSync(openSync(path, 'a'));
  utimesSync(path, new Date(), new Date());
};

const beat = (path) => {
  try {
    clients.forEach((client) => client.health());
    touch(path);
  } catch {
    // The probe notices that the file is old.
  }
};

/** Makes the heartbeat depend on a client's health. Throws if the file cannot be written. */
const watch = (client) => {
  const path = process.env.VEZ_HEARTBEAT_FILE;
  if (path) {
    try {
      touch(path);
    } catch (cause) {
      throw new Error(`VEZ_HEARTBEAT_FILE must name a file that this process can write: ${cause.message}`, { cause });
    }
    clients.add(client);
    timer ??= setInterval(beat, INTERVAL_MS, path).unref();
  }
};

const forget = (client) => {
  if (clients.delete(client) && clients.size === 0) {
    clearInterval(timer);
    timer = undefined;
  }
};

module.exports = { forget, watch };
