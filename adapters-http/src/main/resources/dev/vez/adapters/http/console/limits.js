// Shared limits: their list, the page of each, and the part of a tenant's page about the limit that it waits for.
import { orElse, read } from './api.js';
import { switchPause } from './actions.js';
import { h } from './dom.js';
import { facts, nothing, section, table, title } from './parts.js';
import { describeAll, readSettings, settingsTable, summary } from './settings.js';
import { count, duration, link, number, rate, running } from './text.js';

/** The page that lists the shared limits. */
export async function limits() {
  const [{ targets = [], nextPageToken }, { limits: levels = [] }, descriptions] = await Promise.all([
    read('vez.v1.VezAdmin/ListSettings', { onlyLimits: true }, 5_000),
    read('vez.v1.VezAdmin/ListSharedLimits', {}),
    describeAll(),
  ]);
  const tokens = new Map(levels.map(level => [level.name, count(Math.floor(number(level.tokens)))]));
  return [
    title('Shared limits', ['Set one: ', h('code', {}, 'vez limit set NAME --rate 100/s')]),
    targets.length > 0 &&
      section(
        'Limits with settings',
        nextPageToken && `the first ${count(targets.length)}`,
        table(targets, view => view.target.limit, [
          ['Shared limit', '', ({ target }) => h('a', { href: link('limits', target.limit) }, target.limit)],
          ['Settings', 'reason', view => summary(descriptions, view)],
          ['Tokens', 'figure', ({ target }) => tokens.get(target.limit) ?? nothing()],
        ]),
      ),
  ];
}

/** The page of a shared limit, or of a prefix such as `customer:*`. */
export async function limit(name) {
  const view = await readSettings({ limit: name });
  return [
    title(name, 'A limit that tenants and queues share.', switchPause(view.target, view.effective?.paused)),
    section('Settings', '', settingsTable(view)),
  ];
}

/** Shows the shared limit that a `TenantStatus` waits for, and lets an operator end its pause. */
export async function awaitedLimit({ sharedLimit: name, limit: level, reason, waitMs }) {
  if (!name) return false;
  const target = { limit: name };
  const { effective = {} } = await read('vez.v1.VezAdmin/GetSettings', target, 5_000).catch(orElse({}));
  const isPaused = reason === 'WAIT_REASON_SHARED_LIMIT_PAUSED';
  return section(
    `Shared limit ${name}`,
    isPaused && (waitMs == null ? 'paused until resumed' : 'paused by a worker or script'),
    facts(
      isPaused && waitMs != null && [duration(waitMs), 'until the pause ends', true],
      effective.rate != null && [`${rate(effective.rate)}/s`, 'rate'],
      effective.rate != null && level && [count(level.tokens), 'tokens available'],
      level?.concurrencyLimit != null && [running(level), 'running'],
    ),
    h(
      'div',
      { class: 'controls' },
      isPaused && switchPause(target, true),
      h('a', { href: link('limits', name) }, 'Limit settings'),
    ),
  );
}
