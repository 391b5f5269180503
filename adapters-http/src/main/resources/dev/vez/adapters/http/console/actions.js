// Changes. They exist only if the broker's setting console.actions is true, and the API key permits them.
import { call, callForLong, forget, read } from './api.js';
import { h } from './dom.js';
import { argument, count, counted, depth, number, originOf } from './text.js';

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
    isPermitted('vez.v1.VezAdmin/GetConfig', { key: 'console' }),
    isPermitted('vez.v1.VezAdmin/GetRekeyProgress', { queue }),
  ]);
  permitted = { queue, all, own };
}

/** Whether the API key is an admin of this queue. Limits, pauses and redrives need an admin of all queues. */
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

/** For example "3,057 messages of acme in jobs". */
const messages = (number, queue, tenant) =>
  `${counted(number, 'message')} ${tenant == null ? `in ${queue}` : `of ${tenant} in ${queue}`}`;

const tenantOption = tenant => (tenant == null ? '' : ` --tenant ${argument(tenant)}`);

/** Names a queue, a tenant or a shared limit. */
export const nameOf = ({ queue, tenant, limit }) => limit ?? (tenant == null ? queue : `${tenant} in ${queue}`);

/** The beginning of a command for a target, such as "vez tenant set jobs acme". */
export const commandFor = ({ queue, tenant, limit }, verb) =>
  [
    'vez',
    ...(limit ? ['limit', verb, limit] : tenant == null ? ['queue', verb, queue] : ['tenant', verb, queue, tenant]),
  ]
    .map(argument)
    .join(' ');

export const override = (target, change) => call('vez.v1.VezAdmin/Override', { target, ...change });

/** Pauses a queue or one of its tenants, or ends the pause. */
export function switchPause(target, isPaused, pending) {
  const verb = isPaused ? 'Resume' : 'Pause';
  return button(verb, {
    question: `${verb} ${nameOf(target)}?`,
    details: isPaused
      ? `${counted(pending, 'pending message')} will be delivered, and scheduled ones when they are due.`
      : `${counted(pending, 'pending message')} will wait until you resume it, and so will scheduled and new ones. Running jobs continue.`,
    command: () => commandFor(target, verb.toLowerCase()),
    run: async () => {
      // Removing the override is enough to resume, unless the application has declared the pause.
      const needsOverride = !isPaused || (await override(target, { clear: ['paused'] })).declared?.paused;
      if (needsOverride) await override(target, { settings: { paused: !isPaused } });
      return `${nameOf(target)} is ${isPaused ? 'resumed' : 'paused'}.`;
    },
  });
}

/** Tells a running job to stop. */
export function stop(queue, messageId) {
  return button('Stop', {
    isOwn: true,
    name: `Stop ${messageId}`,
    question: 'Stop this job?',
    details:
      'Its handler is told to stop, which counts as a failed attempt. Its lease cannot be extended beyond 30 seconds from now.',
    fields: [{ name: 'drop', type: 'checkbox', label: 'Drop the message instead of retrying it' }],
    command: ({ drop }) => `vez stop ${argument(queue)} ${messageId}${drop ? ' --drop' : ''}`,
    run: async ({ drop }) => {
      await call('vez.v1.VezService/StopJob', { queue, messageId, drop: Boolean(drop) });
      return 'The job has been told to stop.';
    },
  });
}

/** Cancels all messages of a tenant, including its running jobs. */
export function cancelAll(queue, tenant, status) {
  return (
    depth(status) > 0 &&
    button('Cancel all', {
      isOwn: true,
      question: `Cancel ${messages(depth(status), queue, tenant)}?`,
      details: `${counted(status.running, 'running job')} will be told to stop. All other messages are deleted, including any that arrive until you confirm. They cannot be restored.`,
      command: () => `vez cancel ${argument(queue)}${tenantOption(tenant)} --all`,
      run: async () => {
        const { cancelled } = await callForLong('vez.v1.VezService/CancelAll', { queue, tenant });
        return `${messages(cancelled, queue, tenant)} cancelled. Running jobs have been told to stop.`;
      },
    })
  );
}

/** Deletes all messages of a queue that are not running. */
export async function purgeQueue(queue) {
  if (!mayChangeQueue()) return null;
  const { queues = [] } = await read('vez.v1.VezAdmin/ListQueues', {});
  return purge(queue, null, queues.find(({ name }) => name === queue) ?? {});
}

/** Deletes the messages of a tenant that are not running, or of all tenants if `tenant` is null. */
export function purge(queue, tenant, { pending, scheduled }) {
  const all = number(pending) + number(scheduled);
  return (
    all > 0 &&
    button('Delete messages', {
      isOwn: true,
      question: `Delete ${messages(all, queue, tenant)}?`,
      details: `${count(pending)} pending, ${count(scheduled)} scheduled or retrying, and any that arrive until you confirm. They cannot be restored. Running jobs remain.`,
      command: () => `vez queue purge ${argument(queue)}${tenantOption(tenant)}`,
      run: async () => {
        const { purged } = await callForLong('vez.v1.VezAdmin/PurgeMessages', {
          queue,
          tenant: tenant ?? undefined,
        });
        return `${messages(purged, queue, tenant)} deleted.`;
      },
    })
  );
}

/**
 * Moves dead letters back to their queue.
 * @param letters their number, as a text
 * @param only an object with the `error` or `tenant` of the messages to move; empty for all
 */
export function redrive(deadLetterQueue, letters, { error, tenant }) {
  const queue = originOf(deadLetterQueue);
  return button('Redrive', {
    name: error == null ? undefined : `Redrive: ${error}`,
    question: `Redrive ${letters} to ${queue}?`,
    details: `${error == null ? '' : `Only messages with the error “${error}”. `}Their attempts are counted from the beginning.`,
    fields: [
      tenant == null && { name: 'only', label: 'Only this tenant', hint: 'empty for all' },
      {
        name: 'rate',
        label: 'Messages per second',
        type: 'number',
        min: 1,
        max: 1_000_000,
        hint: 'empty for no limit',
      },
    ].filter(Boolean),
    command: ({ only, rate }) =>
      [
        `vez redrive ${argument(deadLetterQueue)}`,
        error != null && `--error ${argument(error)}`,
        (tenant ?? only) && `--tenant ${argument(tenant ?? only)}`,
        rate && `--rate ${rate}`,
      ]
        .filter(Boolean)
        .join(' '),
    run: async ({ only, rate }) => {
      const { redriven } = await callForLong('vez.v1.VezAdmin/Redrive', {
        deadLetterQueue,
        error,
        tenant: (tenant ?? only) || undefined,
        ratePerSecond: number(rate),
      });
      return `${counted(redriven, 'dead letter')} redriven to ${queue}.`;
    },
  });
}
