// Runs a command while a broker runs: node with-broker.mjs COMMAND ARGUMENT...
// The variable VEZ names the program `vez`. The command gets VEZ_ADDR, and VEZ_HTTP for the JSON API.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as testing from 'vez-client/testing';

const broker = await testing.broker(undefined, ['--set', 'server.max_message_bytes=65536']);
const env = { ...process.env, VEZ_ADDR: broker.address, VEZ_HTTP: broker.console };
const [status] = await once(spawn(process.argv[2], process.argv.slice(3), { env, stdio: 'inherit' }), 'exit');
process.exitCode = status ?? 1;
await broker.close();
