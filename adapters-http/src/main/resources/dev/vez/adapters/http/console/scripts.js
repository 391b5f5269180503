// The Lua scripts of a queue, with an editor and a preview.
import { call } from './api.js';
import { button, commandFor, mayChangeQueue, override, report } from './actions.js';
import { h } from './dom.js';
import { section, table } from './parts.js';
import { count, counted, number } from './text.js';

const ON_ENQUEUE = { name: 'on_enqueue', field: 'onEnqueue', option: '--on-enqueue' };
const ON_FAILURE = { name: 'on_failure', field: 'onFailure', option: '--on-failure' };

let preview = {};

/** Returns a section for each script of a `SettingsView`. A script that defines both hooks has one section. */
export function scripts(view) {
  const { queue } = view.target;
  const { onEnqueue, onFailure } = view.effective ?? {};
  const groups = onEnqueue && onEnqueue === onFailure ? [[ON_ENQUEUE, ON_FAILURE]] : [[ON_ENQUEUE], [ON_FAILURE]];
  return groups.map(hooks => script(view, hooks));
}

function script(view, hooks) {
  const { queue } = view.target;
  const names = hooks.map(hook => hook.name);
  const [id] = names;
  const source = view.effective?.[hooks[0].field] ?? '';
  const broken = view.scripts?.find(each => names.includes(each.function) && each.state !== 'SCRIPT_STATE_ACTIVE');
  const isOverride = hooks.some(hook => view.overridden?.[hook.field] != null);
  const isOnEnqueue = hooks.includes(ON_ENQUEUE);
  const edited = () => document.getElementById(id).value;
  const editor = {
    id,
    'data-key': source, // Replaces the text area when the script changes.
    'aria-label': `Script ${names.join(' and ')}`,
    rows: Math.min(20, source.split('\n').length + 2),
    spellcheck: 'false',
  };
  const help = view.descriptions.filter(({ name }) => names.includes(name)).map(each => each.help);
  return section(
    names.join(' and '),
    [help.join(' '), isOverride && ' This script is an override.'],
    broken &&
      h(
        'p',
        { class: 'alarm' },
        broken.state === 'SCRIPT_STATE_OFF'
          ? 'Scripts are disabled on the broker.'
          : `The script is failing: ${broken.reason}`,
      ),
    mayChangeQueue()
      ? h('textarea', editor, source)
      : source
        ? h('pre', { tabindex: 0 }, source)
        : h('p', {}, 'No script.'),
    mayChangeQueue() &&
      h(
        'div',
        { class: 'controls' },
        isOnEnqueue && h('button', { type: 'button', onclick: () => tryOut(queue, edited()) }, 'Preview'),
        save(view.target, hooks, edited),
        isOverride && reset(view.target, hooks),
      ),
    isOnEnqueue && preview.queue === queue && decisions(preview),
  );
}

const nameOf = hooks => hooks.map(hook => hook.name).join(' and ');

const save = (target, hooks, edited) =>
  button('Save', {
    isOwn: true,
    question: `Change the script ${nameOf(hooks)} of ${target.queue}?`,
    details: 'The script overrides the one that the application declares. Existing messages keep their tenants and limits.',
    command: () => [commandFor(target, 'set'), ...hooks.map(hook => `${hook.option} @script.lua`)].join(' '),
    run: async () => {
      await override(target, { settings: Object.fromEntries(hooks.map(hook => [hook.field, edited()])) });
      return `${target.queue} uses the new script.`;
    },
  });

const reset = (target, hooks) =>
  button('Reset', {
    isOwn: true,
    name: `Reset ${nameOf(hooks)}`,
    question: `Reset ${nameOf(hooks)} of ${target.queue}?`,
    details: 'The override is removed, and the declared script applies again.',
    command: () => [commandFor(target, 'reset'), ...hooks.map(hook => hook.option)].join(' '),
    run: async () => {
      await override(target, { clear: hooks.map(hook => hook.name) });
      return `${nameOf(hooks)} of ${target.queue} is reset.`;
    },
  });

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
  const outcome = ({ present, next, error }) => {
    if (!next) return h('span', { class: 'alarm' }, `fails: ${error}`);
    return text(next) === text(present) ? 'unchanged' : h('strong', {}, text(next));
  };
  return h(
    'div',
    { id: 'preview', role: 'status' },
    h(
      'p',
      {},
      previews.length
        ? `Preview for the first ${previews.length} of ${counted(depth, 'message')}. Nothing has changed yet.`
        : 'The script is valid. There are no pending messages.',
    ),
    previews.length > 0 &&
      table(groups, ([key]) => key, [
        ['Current tenant', '', ([, [first]]) => text(first.present)],
        ['With this script', 'reason', ([, [first]]) => outcome(first)],
        ['Messages', 'figure', ([, list]) => count(list.length)],
      ]),
  );
}
