// Settings and scripts of a queue.
import { call, read } from './api.js';
import { button, changeSetting, mayChangeQueue, purgeQueue, report } from './actions.js';
import { h } from './dom.js';
import { section, table, title } from './parts.js';
import { argument, count, counted, duration, link, number } from './text.js';

const HOOKS = [
  {
    hook: 'on_enqueue',
    field: 'onEnqueueScript',
    option: '--on-enqueue',
    details: 'chooses the tenant and the limits of a message',
  },
  { hook: 'on_failure', field: 'onFailureScript', option: '--on-failure', details: 'decides about retries' },
];

/** Settings of the runtime configuration, with their defaults. */
const known = queue => [
  { key: `queue.${queue}.fair_by`, label: 'Tenants share equally', standard: 'messages', hint: 'messages or time' },
  {
    key: `queue.${queue}.max_attempts`,
    label: 'Attempts until a message is a dead letter',
    standard: 'that of the broker',
    hint: 'a whole number; 0 for no limit',
  },
  {
    key: `queue.${queue}.max_retry_delay_ms`,
    label: 'Longest delay of a retry, in milliseconds',
    standard: '600000',
    hint: 'a whole number',
  },
  {
    key: `concurrency.${queue}/*`,
    label: 'Messages in flight of each tenant',
    standard: 'no limit',
    hint: 'a whole number',
  },
  {
    key: `throttle.${queue}/*`,
    label: 'Deliveries per second of each tenant',
    standard: 'no limit',
    hint: 'RATE,BURST such as 10,20',
  },
  { key: `backlog.${queue}/*`, label: 'Waiting messages of each tenant', standard: 'no limit', hint: 'a whole number' },
];

let preview = {};

/** The queue whose messages get new keys because somebody has saved its script here. */
let rekeyed;

export async function settings(queue) {
  const prefixes = [
    `queue.${queue}.`,
    ...['concurrency', 'throttle', 'backlog', 'weight', 'paused'].map(each => `${each}.${queue}/`),
  ];
  const [state, explained, rekey, ...lists] = await Promise.all([
    read('vez.v1.VezAdmin/GetQueue', { queue }, 5_000),
    read('vez.v1.VezAdmin/Explain', { queue, longestWaitFirst: true }),
    rekeyed === queue ? read('vez.v1.VezAdmin/GetRekeyProgress', { queue }) : {},
    ...prefixes.map(prefix => read('fila.v1.FilaAdmin/ListConfig', { prefix }, 5_000)),
  ]);
  const entries = new Map(lists.flatMap(list => list.entries ?? []).map(({ key, value }) => [key, value]));
  const general = known(queue).map(each => ({ ...each, value: entries.get(each.key) }));
  general.forEach(({ key }) => entries.delete(key));
  const change = (key, rest) => changeSetting(key, { label: key, queue, pending: explained.pending, ...rest });
  return [
    title(
      `Settings of ${queue}`,
      [h('a', { href: link('queues', queue) }, queue), ` has ${counted(explained.pending, 'waiting message')}.`],
      await purgeQueue(queue, explained.pending),
    ),
    HOOKS.map(hook => script(queue, hook, state, explained.pending, rekey)),
    section(
      'Settings',
      '',
      table(
        ['Setting', 'Value', ['From', 'reason'], ['', 'figure']],
        [
          { key: '', cells: ['Duration of a lease', duration(state.visibilityTimeoutMs), 'the queue', ''] },
          ...general.map(({ key, label, value, standard, hint }) => ({
            key,
            cells: [
              label,
              value ?? standard,
              value == null ? 'default' : h('code', {}, key),
              change(key, { label, value, hint }),
            ],
          })),
        ],
      ),
    ),
    entries.size > 0 &&
      section(
        'Settings of single tenants',
        counted(entries.size, 'setting'),
        table(
          ['Setting', ['Value', 'reason'], ['', 'figure']],
          [...entries].slice(0, 100).map(([key, value]) => ({
            key,
            cells: [h('code', {}, key), value, change(key, { value, hint: 'a new value' })],
          })),
        ),
      ),
  ].flat();
}

function script(queue, { hook, field, option, details }, state, pending, rekey) {
  const source = state[field] ?? '';
  const { state: condition, reason } = state.scripts?.find(each => each.function === hook) ?? {};
  const isBroken = condition && condition !== 'SCRIPT_STATE_ACTIVE';
  const edited = () => document.getElementById(hook).value;
  const isKey = hook === 'on_enqueue';
  return section(
    hook,
    details,
    isBroken &&
      h(
        'p',
        { class: 'alarm' },
        condition === 'SCRIPT_STATE_OFF' ? 'Scripts are disabled on the broker.' : `The script fails: ${reason}`,
      ),
    mayChangeQueue()
      ? h(
          'textarea',
          {
            id: hook,
            'aria-label': `Script ${hook}`,
            rows: Math.min(20, source.split('\n').length + 2),
            spellcheck: 'false',
          },
          source,
        )
      : source
        ? h('pre', { tabindex: 0 }, source)
        : h('p', {}, 'No script.'),
    mayChangeQueue() &&
      h(
        'div',
        { class: 'controls' },
        isKey && h('button', { type: 'button', onclick: () => tryOut(queue, edited()) }, 'Preview'),
        button('Save', {
          isOwn: true,
          question: `Change the script ${hook} of ${queue}?`,
          details: `${counted(pending, 'message')} wait in ${queue}.`,
          fields: isKey
            ? [
                {
                  name: 'rekey',
                  type: 'checkbox',
                  checked: true,
                  label: 'Also choose new tenants for all its messages, including scheduled and running ones',
                },
              ]
            : [],
          command: values =>
            `vez queue update ${argument(queue)} ${option} @script.lua${values.rekey ? ' --rekey' : ''}`,
          run: async values => {
            await call('vez.v1.VezAdmin/UpdateQueue', { queue, [field]: edited() });
            if (values.rekey) {
              await call('vez.v1.VezAdmin/StartRekey', { queue });
              rekeyed = queue;
            }
            return `${queue} uses the new script.`;
          },
        }),
      ),
    isKey && preview.queue === queue && decisions(preview),
    isKey &&
      rekey.id &&
      h(
        'p',
        {},
        `${counted(rekey.changed, 'waiting message')} ${rekey.done ? 'got new keys' : 'have new keys so far'}${rekey.failed ? `; the script failed for ${count(rekey.failed)}` : ''}.`,
      ),
  );
}

async function tryOut(queue, onEnqueueScript) {
  try {
    preview = { queue, ...(await call('vez.v1.VezAdmin/PreviewScript', { queue, onEnqueueScript })) };
  } catch (failure) {
    preview = { queue, problem: failure.message };
  }
  report('');
}

/** Shows what a script would change, by tenant. */
function decisions({ problem, previews = [], depth }) {
  if (problem) return h('p', { class: 'alarm', role: 'alert' }, problem);
  const text = keys =>
    [keys.fairnessKey, number(keys.weight) > 1 && `weight ${keys.weight}`, ...(keys.throttleKeys ?? [])]
      .filter(Boolean)
      .join(', ');
  const groups = [
    ...Map.groupBy(previews, each =>
      JSON.stringify([text(each.present), each.next ? text(each.next) : null, each.error ?? '']),
    ),
  ];
  return h(
    'div',
    { id: 'preview', role: 'status' },
    h(
      'p',
      {},
      previews.length
        ? `What it would decide about the first ${previews.length} of ${counted(depth, 'message')}. Nothing has changed yet.`
        : 'The script is valid. No messages wait.',
    ),
    previews.length > 0 &&
      table(
        ['Tenant now', ['With this script', 'reason'], ['Messages', 'figure']],
        groups.map(([key, list]) => {
          const [before, after, error] = JSON.parse(key);
          return {
            key,
            cells: [
              before,
              after == null
                ? h('span', { class: 'alarm' }, `fails: ${error}`)
                : after === before
                  ? 'the same'
                  : h('strong', {}, after),
              count(list.length),
            ],
          };
        }),
      ),
  );
}
