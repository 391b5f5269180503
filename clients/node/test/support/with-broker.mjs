// Runs a command while a broker runs: node with-broker.mjs COMMAND ARGUMENT...
// The variable VEZ names the program `vez`. The command gets VEZ_ADDR, and VEZ_HTTP for the JSON API.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, until } from './index.mjs';

const folder = mkdtempSync(join(tmpdir(), 'vez-'));
const [grpc, http] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
const settings = [`server.listen_addr=${grpc}`, `http.listen_addr=${http}`, 'server.max_message_bytes=65536'];
const broker = spawn(
  process.env.VEZ ?? 'vez',
  ['server', '--data-dir', folder, ...settings.flatMap((setting) => ['--set', setting])],
  { stdio: ['ignore', 'ignore', 'inherit'] },
);
const exited = once(broker, 'exit');
try {
  await until(() =>
    fetch(`http://${http}/health`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  const env = { ...process.env, VEZ_ADDR: `http://${grpc}`, VEZ_HTTP: `http://${http}` };
  const [status] = await once(spawn(process.argv[2], process.argv.slice(3), { env, stdio: 'inherit' }), 'exit');
  process.exitCode = status ?? 1;
} finally {
  broker.kill();
  await exited;
  rmSync(folder, { recursive: true });
}
