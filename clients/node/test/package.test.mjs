// Tests the package as users get it: installed into an empty project with the commands of the README.

import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { PACKAGE, createQueue, depth, node, until } from './support/index.mjs';

const readme = readFileSync(join(PACKAGE, 'README.md'), 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'vez-'));
const project = join(folder, 'project');

const write = (name, content) => writeFileSync(join(project, name), content);

/** Runs Node.js in the project, which must succeed. */
const run = async (t, ...args) => {
  const child = node(t, args, { cwd: project });
  assert.equal(await child.status, 0, child.out + child.log);
  return child;
};

describe('the installed package', () => {
  before(async () => {
    mkdirSync(project);
    symlinkSync(join(PACKAGE, '../..'), join(folder, 'vez'));
    write('package.json', '{}');
    // Without what `npm test` passes on about its own project.
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_.*prefix$/.test(name)));
    const shell = (command) =>
      promisify(exec)(command, {
        cwd: project,
        env: { ...env, npm_config_audit: 'false', npm_config_prefer_offline: 'true' },
      });
    // This source tree and $VEZ stand in for published packages.
    const commands = readme
      .match(/^ {4}npm .*/gm)
      .filter((command) => !command.endsWith(' vez-server'))
      .map((command) => command.replace(/ vez-client$/, ' "./$(npm pack --silent ../vez/clients/node)"'));
    await shell(commands.join(' && '));
    rmSync(join(folder, 'vez'));
    await shell('npm install');
  });

  after(() => rmSync(folder, { recursive: true }));

  it('runs the examples of the README', async (t) => {
    const samples = [...readme.matchAll(/```js\n(.*?)```/gs)].map(([, code]) => code);
    const names = ['render.mjs', 'main.mjs', 'render.test.mjs', 'mail.mjs', 'producer.mjs', 'sentry.mjs'];
    assert.equal(samples.length, names.length);
    names.forEach((name, index) => write(name, samples[index]));

    const worker = node(t, ['main.mjs'], { cwd: project });
    await until(() => worker.out.split('\n').length > 101);
    worker.kill('SIGTERM');
    await Promise.all([run(t, 'render.test.mjs'), run(t, 'producer.mjs')]);

    assert.match((await run(t, 'mail.mjs')).out, /^ann@example.com ordered in \d{4}\n$/);
    assert.equal(await worker.status, 0);
    assert.match(worker.out, /^(acme \d+\n){0,3}zenith 0\n/);
    assert.deepEqual([await depth('reports'), await depth('llm')], [0, 1]);
  });

  it('loads with require and import, in threads and clusters, and from bundles', async (t) => {
    const queue = await createQueue();
    const use = `new Client().publish('${queue}', 'x')`;
    const programs = {
      'require.cjs': `const { Client } = require('vez-client'); ${use}`,
      'import.mjs': `import { Client, VezError } from 'vez-client'; ${use}`,
      'dynamic.cjs': `import('vez-client').then(({ Client }) => ${use})`,
      'thread.cjs': `new (require('node:worker_threads').Worker)('./require.cjs')`,
      'cluster.cjs': `const cluster = require('node:cluster'); const { Client } = require('vez-client');
        cluster.isPrimary ? cluster.fork() : ${use}.then(() => process.disconnect())`,
    };
    Object.entries(programs).forEach(([name, source]) => write(name, source));
    // Outside of the project, where the bundles find no node_modules.
    const bundle = (outfile, options) =>
      build({
        absWorkingDir: project,
        entryPoints: ['import.mjs'],
        bundle: true,
        platform: 'node',
        outfile,
        ...options,
      });
    await bundle('../bundle.cjs', { format: 'cjs', minify: true });
    await bundle('../bundle.mjs', { format: 'esm', banner: { js: readme.match(/--banner:js="(.*)"/)[1] } });
    const files = [...Object.keys(programs), '../bundle.cjs', '../bundle.mjs'];

    for (const file of files) {
      assert.equal((await run(t, file)).log, '', file);
    }

    assert.equal(await depth(queue), files.length);
  });

  it('has types for every module resolution of TypeScript', async (t) => {
    const source = `import { Client, Message, VezError, jobType, route, type Job, type Published } from 'vez-client';
      import { run } from 'vez-client/testing';
      const client = new Client({ onOutcome: (job, { kind, isError }) => isError && kind === 'dead' });
      client.health();
      const published: Promise<Published> = client.publish('q', { doc: 42 }, { tenant: 'acme' });
      published.catch((error) => error instanceof VezError && error.reason);
      const handle = (job: Job<{ doc: number }>) => job.json().doc.toFixed();
      client.consume('q', handle).stop();
      run(handle, new Message('q', { doc: 42 }), { attempts: 1 });
      client.consume('q', async (job: Job<number>) => {
        job.chain(new Message('next', job.counts?.failed));
        return (await Promise.resolve(job)).json().toFixed();
      });
      async function passOn(job: Job) {
        return job;
      }
      client.lookup('q', 'k', { waitMs: 1_000, signal: AbortSignal.timeout(500) });
      client
        .batch(new Message('q', 'x'), (batch) => batch.publish('q', 'x'), { timeoutMs: 1_000 })
        .then((followUp) => client.lookup<number>(followUp))
        .then(({ result }) => result?.toFixed());
      // @ts-expect-error
      client.declareQueue('q', { concurrency: 3 });
      // @ts-expect-error
      client.publish('q', 'x', { delay: 1 });
      const sms = jobType<{ phone: string }>('sms', { queue: 'q' });
      client.publish(sms.message({ phone: '1' })).then((each) => client.cancel(each));
      client.consume('q', route(sms.handler((job, { phone }) => phone.trim()), handle));
      // @ts-expect-error
      sms.message({ phone: 1 });
      // @ts-expect-error
      sms.handler((job, payload: { phone: string; more: string }) => payload);
      // @ts-expect-error
      client.publish(sms);`;
    const withSchema = `import { jobType } from 'vez-client';
      import { z } from 'zod';
      const schema = z.object({ to: z.string(), at: z.coerce.date<Date>(), copies: z.number().default(1) });
      const mail = jobType('mail', { queue: 'q', schema });
      mail.message({ to: 'ann', at: new Date() });
      mail.handler((job, { at, copies }) => at.getTime() + copies);
      // @ts-expect-error
      mail.message({ to: 'ann', at: 'today' });
      // @ts-expect-error
      mail.message({ at: new Date() });
      // @ts-expect-error
      mail.handler((job, payload) => payload.phone);
      // @ts-expect-error
      jobType<{ phone: string }>('sms', { queue: 'q', schema });`;
    write('schema.ts', withSchema);
    ['types.ts', 'types.mts'].forEach((name) => write(name, source));
    const tsc = [
      join(PACKAGE, 'node_modules/typescript/bin/tsc'),
      '--strict',
      '--noEmit',
      '--target',
      'es2022',
      '--lib',
      'es2022',
    ];

    await run(t, ...tsc, '--module', 'nodenext', 'types.ts', 'types.mts');
    for (const [module, resolution] of [
      ['node16', 'node16'],
      ['esnext', 'bundler'],
      ['commonjs', 'node10'],
    ]) {
      const files = resolution === 'bundler' ? ['types.ts', 'schema.ts'] : ['types.ts'];
      await run(t, ...tsc, '--skipLibCheck', '--module', module, '--moduleResolution', resolution, ...files);
    }
  });
});
