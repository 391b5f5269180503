// Settings of queues, tenants and shared limits, and scripts. The broker describes which settings there are.
import { call, read } from './api.js';
import { button, commandFor, mayChangeQueue, nameOf, override, purgeQueue, report } from './actions.js';
import { h } from './dom.js';
import { section, table, title } from './parts.js';
import { argument, count, counted, link, number } from './text.js';

const UNITS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

const describeAll = async () => (await read('vez.v1.VezAdmin/DescribeSettings', {}, Infinity)).settings;

/** Returns the `SettingsView` of a target, with the `descriptions` of the settings that it has. */
export async function readSettings(target) {
  const kind = target.limit ? 'limit' : target.tenant == null ? 'queue' : 'tenant';
  const [view, all] = await Promise.all([read('vez.v1.VezAdmin/GetSettings', target, 5_000), describeAll()]);
  return { ...view, target, descriptions: all.filter(({ targets }) => targets.includes(kind)) };
}

/** The JSON names of a setting's field: `per_tenant.rate` is ['perTenant', 'rate']. */
const pathOf = ({ name }) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase()).split('.');

const optionOf = ({ name }) => '--' + name.replace(/^per_|_ms$/, '').replace(/[._]/g, '-');

/** Returns the value of a setting in one layer, as the command line accepts it; undefined if it is not set. */
function textOf(setting, layer) {
  const value = pathOf(setting).reduce((part, field) => part?.[field], layer);
  if (setting.type !== 'duration' || !number(value)) return value?.toString();
  const [unit, size] = Object.entries(UNITS).find(([, each]) => value % each === 0);
  return value / size + unit;
}

/** Returns a layer with only this setting. The broker checks the value. */
function layerOf(setting, text) {
  let value = setting.type === 'list' ? text.split(',').map(each => each.trim()) : text;
  if (setting.type === 'duration' && text !== '0') {
    const [, amount, unit] = text.match(/^(\d+) ?(ms|s|m|h|d)$/) ?? [];
    if (!unit) throw new Error(`${setting.name}: expected a whole number with a unit, such as 500ms, 30s or 2h`);
    value = amount * UNITS[unit];
  }
  return pathOf(setting).reduceRight((part, field) => ({ [field]: part }), value);
}

/** The settings of a target, except for scripts, with buttons to set and remove overrides. */
export const settingsTable = view =>
  table(
    ['Setting', 'Value', ['Declared', 'optional'], ['Overridden', 'optional'], ['', 'figure']],
    view.descriptions
      .filter(({ type }) => type !== 'script')
      .map(setting => ({
        key: setting.name,
        cells: [
          [h('code', {}, setting.name), h('small', {}, setting.help.replaceAll('`', ''))],
          h('strong', {}, textOf(setting, view.effective) ?? '–'),
          h(view.hidden?.includes(setting.name) ? 's' : 'span', {}, textOf(setting, view.declared) ?? '–'),
          textOf(setting, view.overridden) ?? '–',
          [reset(view, setting), ' ', change(view, setting)],
        ],
      })),
    { class: 'settings' },
  );

const change = ({ target, effective }, setting) =>
  button('Change', {
    isOwn: !setting.requiresGlobalAdmin,
    name: `Change ${setting.name}`,
    question: `Override ${setting.name} of ${nameOf(target)}?`,
    details: 'An override takes precedence over the value that the application declares, until you reset it.',
    fields: [
      {
        name: 'value',
        label: setting.name,
        value: textOf(setting, effective),
        required: true,
        hint: setting.type === 'duration' ? 'a duration such as 500ms, 30s or 2h' : setting.expected,
      },
    ],
    command: ({ value }) => `${commandFor(target, 'set')} ${optionOf(setting)}=${argument(value)}`,
    run: async ({ value }) => {
      const view = await override(target, { settings: layerOf(setting, value.trim()) });
      return `${setting.name} of ${nameOf(target)} is ${textOf(setting, view.effective)}.`;
    },
  });

const reset = ({ target, declared, overridden }, setting) =>
  textOf(setting, overridden) != null &&
  button('Reset', {
    isOwn: !setting.requiresGlobalAdmin,
    name: `Reset ${setting.name}`,
    question: `Reset ${setting.name} of ${nameOf(target)}?`,
    details: `The override is removed, and the ${textOf(setting, declared) == null ? 'default' : 'declared value'} applies again.`,
    command: () => `${commandFor(target, 'reset')} ${optionOf(setting)}`,
    run: async () => {
      await override(target, { clear: [setting.name] });
      return `${setting.name} of ${nameOf(target)} is reset.`;
    },
  });

/** For example "concurrency 3, rate 5": the settings that either layer sets. */
const summary = (descriptions, { declared, overridden }) =>
  descriptions
    .map(setting => [setting.name, textOf(setting, overridden) ?? textOf(setting, declared)])
    .filter(([, value]) => value != null)
    .map(pair => pair.join(' '))
    .join(', ');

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
        table(
          ['Shared limit', ['Settings', 'reason'], ['Tokens', 'figure']],
          targets.map(view => {
            const name = view.target.limit;
            return {
              key: name,
              cells: [
                h('a', { href: link('limits', name) }, name),
                summary(descriptions, view),
                tokens.get(name) ?? '–',
              ],
            };
          }),
        ),
      ),
  ];
}

/** The page of a shared limit, or of a prefix such as `customer:*`. */
export async function limit(name) {
  return [
    title(name, 'A limit that tenants and queues share.'),
    section('Settings', '', settingsTable(await readSettings({ limit: name }))),
  ];
}

let preview = {};

/** The queue that is being rekeyed because somebody has saved its script here. */
let rekeyed;

/** The page with the settings and scripts of a queue. */
export async function settings(queue) {
  const [view, listed, descriptions, { pending }, rekey] = await Promise.all([
    readSettings({ queue }),
    read('vez.v1.VezAdmin/ListSettings', { queue }, 5_000),
    describeAll(),
    read('vez.v1.VezAdmin/Explain', { queue, longestWaitFirst: true }),
    rekeyed === queue ? read('vez.v1.VezAdmin/GetRekeyProgress', { queue }) : {},
  ]);
  const tenants = (listed.targets ?? []).filter(({ target }) => target.tenant != null);
  return [
    title(
      `Settings of ${queue}`,
      [h('a', { href: link('queues', queue) }, queue), ` has ${counted(pending, 'pending message')}.`],
      await purgeQueue(queue),
    ),
    section('Settings', '', settingsTable(view)),
    tenants.length > 0 &&
      section(
        'Tenants with their own settings',
        listed.nextPageToken && `the first ${count(tenants.length)}`,
        table(
          ['Tenant', ['Settings', 'reason']],
          tenants.map(each => ({
            key: each.target.tenant,
            cells: [
              h('a', { href: link('queues', queue, 'tenants', each.target.tenant) }, each.target.tenant),
              summary(descriptions, each),
            ],
          })),
        ),
      ),
    view.descriptions.filter(({ type }) => type === 'script').map(setting => script(view, setting, pending, rekey)),
  ].flat();
}

function script(view, setting, pending, rekey) {
  const { queue } = view.target;
  const hook = setting.name;
  const source = textOf(setting, view.effective) ?? '';
  const { state: condition, reason } = view.scripts?.find(each => each.function === hook) ?? {};
  const isBroken = condition && condition !== 'SCRIPT_STATE_ACTIVE';
  const edited = () => document.getElementById(hook).value;
  const isOnEnqueue = hook === 'on_enqueue';
  return section(
    hook,
    [setting.help, textOf(setting, view.overridden) != null && ' This script is an override.'],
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
            'data-key': source, // Replaces the text area when the script changes.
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
        isOnEnqueue && h('button', { type: 'button', onclick: () => tryOut(queue, edited()) }, 'Preview'),
        button('Save', {
          isOwn: true,
          question: `Change the script ${hook} of ${queue}?`,
          details: `${queue} has ${counted(pending, 'pending message')}. The script overrides the one that the application declares.`,
          fields: isOnEnqueue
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
            `${commandFor(view.target, 'set')} ${optionOf(setting)} @script.lua${values.rekey ? ' --rekey' : ''}`,
          run: async values => {
            await override(view.target, { settings: layerOf(setting, edited()) });
            if (values.rekey) {
              await call('vez.v1.VezAdmin/StartRekey', { queue });
              rekeyed = queue;
            }
            return `${queue} uses the new script.`;
          },
        }),
        reset(view, setting),
      ),
    isOnEnqueue && preview.queue === queue && decisions(preview),
    isOnEnqueue &&
      rekey.id &&
      h(
        'p',
        {},
        `${counted(rekey.changed, 'pending message')} rekeyed${rekey.done ? '' : ' so far'}${rekey.failed ? `; the script failed for ${count(rekey.failed)}` : ''}.`,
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
  const text = ({ tenant, weight, sharedLimits = [] }) =>
    [tenant, number(weight) > 1 && `weight ${weight}`, ...sharedLimits].filter(Boolean).join(', ');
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
        : 'The script is valid. There are no pending messages.',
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
