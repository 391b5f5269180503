// Changes. They exist only if the broker's setting console.actions is true, and the API key permits them.
import { call, callForLong, forget, read } from './api.js';
import { h } from './dom.js';
import { argument, count, counted, number, originOf } from './text.js';

const isEnabled = document.body.dataset.actions === 'true';
let permitted = {};

/** Finds out what the API key permits, with calls that need the same permissions as changes. */
export async function learn(queue) {
  if (!isEnabled || permitted.queue === queue) return;
  const isPermitted = (method, request) =>
    call(method, request).then(
      () => true,
      failure => {
        if (['unreachable', 'unavailable'].includes(failure.code)) throw failure;
        return failure.code !== 'permission_denied';
      },
    );
  const [all, own] = await Promise.all([
    isPermitted('fila.v1.FilaAdmin/GetConfig', { key: 'console' }),
    isPermitted('vez.v1.VezAdmin/GetRekeyProgress', { queue }),
  ]);
  permitted = { queue, all, own };
}

/** Whether messages can be deleted here, and scripts changed. Everything else needs permission for all queues. */
export const mayChangeQueue = () => isEnabled && permitted.own;

/**
 * A button that asks before it changes something; null if that is not permitted.
 * @param change an object with
 *   isOwn: whether permission for the queue is enough
 *   name: what the button changes, if there are several with the same label
 *   question: what will happen, with the queue and the number of messages
 *   details: optional text
 *   fields: optional list of { name, label, value, hint, ...attributes of the input }
 *   command: function from the values of the fields to the command that does the same
 *   run: function from these values to a promise of a text, which says what has happened
 */
export function button(label, change) {
  return (
    (change.isOwn ? mayChangeQueue() : isEnabled && permitted.all) &&
    h('button', { type: 'button', 'aria-label': change.name, onclick: () => ask(label, change) }, label)
  );
}

function ask(label, { question, details, fields = [], command, run }) {
  const dialog = document.getElementById('dialog');
  const values = () => Object.fromEntries(new FormData(form));
  const preview = h('code');
  const problem = h('p', { role: 'alert' });
  const submit = h('button', { class: 'primary' }, label);
  const form = h(
    'form',
    {
      oninput: () => (preview.textContent = command(values())),
      onsubmit: async event => {
        event.preventDefault();
        submit.disabled = true;
        problem.textContent = '';
        try {
          const result = await run(values());
          dialog.close();
          report(result);
        } catch (failure) {
          problem.textContent = failure.message;
        }
        submit.disabled = false;
      },
    },
    h('h2', { id: 'dialog-title' }, question),
    details && h('p', {}, details),
    fields.map(({ label: name, hint, ...attributes }) =>
      h('label', {}, name, h('input', { autocomplete: 'off', ...attributes }), hint && h('small', {}, hint)),
    ),
    h('p', { class: 'command' }, 'The same in a terminal:', preview),
    problem,
    h('div', { class: 'controls' }, h('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'), submit),
  );
  form.oninput();
  dialog.replaceChildren(form);
  dialog.showModal();
}

/** Says what has happened, and shows it at once. */
export function report(result) {
  const done = document.getElementById('done');
  done.textContent = result;
  setTimeout(() => done.textContent === result && (done.textContent = ''), 8_000);
  forget();
  dispatchEvent(new Event('changed'));
}

const setConfig = (key, value) => call('fila.v1.FilaAdmin/SetConfig', { key, value });

/** For example "3,057 messages of acme in jobs". */
const messages = (number, queue, tenant) =>
  `${counted(number, 'message')} ${tenant == null ? `in ${queue}` : `of ${tenant} in ${queue}`}`;

const keyOption = tenant => (tenant == null ? '' : ` --key ${argument(tenant)}`);

/** Pauses a queue or one of its tenants, or ends the pause. */
export function switchPause(queue, tenant, isPaused, pending) {
  const name = tenant == null ? queue : `${tenant} in ${queue}`;
  const verb = isPaused ? 'Resume' : 'Pause';
  return button(verb, {
    question: `${verb} ${name}?`,
    details: isPaused
      ? `${counted(pending, 'pending message')} will be delivered, and scheduled ones when they are due.`
      : `${counted(pending, 'pending message')} will wait until you resume it, and so will scheduled and new ones. Running jobs continue.`,
    command: () => `vez queue ${verb.toLowerCase()} ${argument(queue)}${keyOption(tenant)}`,
    run: async () => {
      await setConfig(`paused.${queue}${tenant == null ? '' : '/' + tenant}`, isPaused ? '' : 'true');
      return `${name} is ${isPaused ? 'delivered again' : 'paused'}.`;
    },
  });
}

/** Changes a setting that concerns a queue. */
export function changeSetting(key, { label, value = '', hint, queue, pending }) {
  return button('Change', {
    name: `Change ${key}`,
    question: `${label} in ${queue}`,
    details: `The change also applies to the ${counted(pending, 'pending message')} there, and to scheduled ones.`,
    fields: [{ name: 'value', label: key, value, hint: `${hint}; empty to remove the setting` }],
    command: ({ value }) => `vez config set ${argument(key)} ${value === '' ? '""' : argument(value)}`,
    run: async ({ value }) => {
      await setConfig(key, value);
      return value === '' ? `${key} is removed.` : `${key} is ${value}.`;
    },
  });
}

/** Deletes all messages of a queue that are not in flight. */
export async function purgeQueue(queue, pending) {
  if (!mayChangeQueue()) return null;
  const { depth, inFlight } = await read('fila.v1.FilaAdmin/GetStats', { queue });
  const all = number(depth) - number(inFlight);
  return purge(queue, null, { pending: Math.min(all, number(pending)), delayed: Math.max(0, all - number(pending)) });
}

/** Deletes the pending and delayed messages of a tenant, or of all tenants if it is null. */
export function purge(queue, tenant, { pending, delayed }) {
  const all = number(pending) + number(delayed);
  return (
    all > 0 &&
    button('Delete messages', {
      isOwn: true,
      question: `Delete ${messages(all, queue, tenant)}?`,
      details: `${count(pending)} pending, ${count(delayed)} scheduled or waiting for a retry, and any that arrive until you confirm. They cannot be restored. Messages in flight remain.`,
      command: () => `vez queue purge ${argument(queue)}${keyOption(tenant)}`,
      run: async () => {
        const { purged } = await callForLong('vez.v1.VezAdmin/PurgeMessages', {
          queue,
          fairnessKey: tenant ?? undefined,
        });
        return `${messages(purged, queue, tenant)} deleted.`;
      },
    })
  );
}

/**
 * Moves dead letters back to their queue.
 * @param letters their number, as a text
 * @param only an object with the `error` or `tenant` of those to move; empty for all
 */
export function redrive(dlqQueue, letters, { error, tenant }) {
  const queue = originOf(dlqQueue);
  return button('Move back', {
    name: error == null ? undefined : `Move back: ${error}`,
    question: `Move ${letters} back to ${queue}?`,
    details: `${error == null ? '' : `Only those with the error “${error}”. `}Their attempts are counted from the beginning.`,
    fields: [
      tenant == null && { name: 'key', label: 'Only of the tenant', hint: 'empty for all' },
      {
        name: 'rate',
        label: 'Messages per second',
        type: 'number',
        min: 1,
        max: 1_000_000,
        hint: 'empty for no limit',
      },
    ].filter(Boolean),
    command: ({ key, rate }) =>
      [
        `vez redrive ${argument(dlqQueue)}`,
        error != null && `--error ${argument(error)}`,
        (tenant ?? key) && `--key ${argument(tenant ?? key)}`,
        rate && `--rate ${rate}`,
      ]
        .filter(Boolean)
        .join(' '),
    run: async ({ key, rate }) => {
      const { redriven } = await callForLong('vez.v1.VezAdmin/Redrive', {
        dlqQueue,
        error,
        fairnessKey: (tenant ?? key) || undefined,
        ratePerSecond: number(rate),
      });
      return `${counted(redriven, 'dead letter')} moved back to ${queue}.`;
    },
  });
}
