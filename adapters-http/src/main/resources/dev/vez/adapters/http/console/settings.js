// Settings of queues, tenants and shared limits. The broker supplies the list of settings.
import { read } from './api.js';
import { button, commandFor, nameOf, override, purge } from './actions.js';
import { countsOf } from './counts.js';
import { h } from './dom.js';
import { nothing, section, table, tabs, title } from './parts.js';
import { scripts } from './scripts.js';
import { argument, count, exactDuration, linkTo, millis, number } from './text.js';

export const describeAll = async () => (await read('vez.v1.VezAdmin/DescribeSettings', {}, Infinity)).settings;

/** Returns the `SettingsView` of a target, with the `descriptions` of the settings that it has. */
export async function readSettings(target) {
  const kind = target.limit ? 'limit' : target.tenant == null ? 'queue' : 'tenant';
  const [view, all] = await Promise.all([read('vez.v1.VezAdmin/GetSettings', target, 5_000), describeAll()]);
  return { ...view, target, descriptions: all.filter(({ targets }) => targets.includes(kind)) };
}

/** The JSON names of a setting's field: `per_tenant.rate` is ['perTenant', 'rate']. */
const pathOf = ({ name }) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase()).split('.');

const optionOf = ({ name }) => '--' + name.replace(/^per_|_ms$/, '').replace(/[._]/g, '-');

const DURATION_HINTS = {
  duration: 'a duration such as 500ms, 30s or 2h',
  durations: 'a list of durations such as 1s, 10s, 1m',
};

const durationText = ms => (number(ms) ? exactDuration(ms) : '0');

/** Returns the value of a setting in one layer, as the command line accepts it; undefined if it is not set. */
function textOf(setting, layer) {
  const value = pathOf(setting).reduce((part, field) => part?.[field], layer);
  if (setting.type === 'map' && value)
    return Object.entries(value)
      .map(pair => pair.join('='))
      .join(', ');
  if (setting.type in DURATION_HINTS && value != null) return [value].flat().map(durationText).join(', ');
  return value?.toString();
}

/** Returns a layer with only this setting. The broker checks the value. */
function layerOf(setting, text) {
  const parse = part => (setting.type in DURATION_HINTS && part !== '0' ? millis(setting.name, part) : part);
  const isList = ['list', 'durations'].includes(setting.type);
  const value = isList ? text.split(',').map(each => parse(each.trim())) : parse(text);
  return pathOf(setting).reduceRight((part, field) => ({ [field]: part }), value);
}

/** The settings of a target, except for scripts, with buttons to set and remove overrides. */
export const settingsTable = view =>
  table(
    view.descriptions.filter(({ type }) => type !== 'script'),
    setting => setting.name,
    [
      ['Setting', '', setting => [h('code', {}, setting.name), h('small', {}, setting.help.replaceAll('`', ''))]],
      ['Value', 'value', setting => shown(setting, view.effective, 'strong')],
      [
        'Declared',
        'value',
        setting => shown(setting, view.declared, view.hidden?.includes(setting.name) ? 's' : 'span'),
      ],
      ['Overridden', 'value', setting => shown(setting, view.overridden, 'span')],
      ['', 'actions', setting => [reset(view, setting), setting.type !== 'map' && change(view, setting)]],
    ],
    { class: 'settings' },
  );

const shown = (setting, layer, element) =>
  textOf(setting, layer) == null ? nothing() : h(element, {}, textOf(setting, layer));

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
        hint: DURATION_HINTS[setting.type] ?? setting.expected,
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
export const summary = (descriptions, { declared, overridden }) =>
  descriptions
    .map(setting => [setting.name, textOf(setting, overridden) ?? textOf(setting, declared)])
    .filter(([, value]) => value != null)
    .map(pair => pair.join(' '))
    .join(', ');

/** The page with the settings of a queue or tenant. */
export async function settings(target) {
  const isQueue = target.tenant == null;
  const [view, counts, listed, descriptions] = await Promise.all([
    readSettings(target),
    countsOf(target),
    isQueue ? read('vez.v1.VezAdmin/ListSettings', target, 5_000) : {},
    describeAll(),
  ]);
  const tenants = (listed.targets ?? []).filter(each => each.target.tenant != null);
  return [
    title(
      `Settings of ${nameOf(target)}`,
      isQueue
        ? 'The application declares settings, and operators override them.'
        : "These settings take precedence over the queue's per_tenant settings.",
      purge(target, counts),
    ),
    tabs(target, counts, 'settings'),
    section('Settings', '', settingsTable(view)),
    tenants.length > 0 &&
      section(
        'Tenants with their own settings',
        listed.nextPageToken && `the first ${count(tenants.length)}`,
        table(tenants, each => each.target.tenant, [
          ['Tenant', '', each => h('a', { href: linkTo(each.target, 'settings') }, each.target.tenant)],
          ['Settings', 'reason', each => summary(descriptions, each)],
        ]),
      ),
    isQueue && scripts(view),
  ];
}
