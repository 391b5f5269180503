// Action buttons. Shown only if the broker's console.actions setting is true and the API key permits the action.
import { call, callForLong, forget, peek } from './api.js';
import { currentCounts } from './counts.js';
import { h } from './dom.js';
import { argument, count, counted, isForDeadLetters, number, sourceOf } from './text.js';

const RECOUNT_MS = 1_000;

const isEnabled = document.body.dataset.actions === 'true';
let permitted = {};

/** Probes the API key's permissions, using calls that need the same permissions as the actions. */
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
    queue && isPermitted('vez.v1.VezAdmin/PreviewScript', { queue }),
  ]);
  permitted = { queue, all, own };
}

/** Whether the API key is an admin of this queue. Limits and pauses need an admin of all queues. */
export const mayChangeQueue = () => isEnabled && permitted.own;

/**
 * A button that asks for confirmation before it acts; null if the action is not permitted.
 * @param change an object with
 *   isOwn: whether permission for the queue is enough
 *   name: what the button changes, if there are several with the same label
 *   isDestructive: whether it deletes messages or interrupts jobs
 *   question: what will happen
 *   details: optional text
 *   count: replaces question and details; an async function that counts the affected messages and returns
 *     { question, details, total, isFinal }. It is repeated while the dialog is open, unless the count is final.
 *   fields: optional list of { name, label, value, hint, ...attributes of the input }
 *   command: function from the values of the fields, and `total`, to the equivalent CLI command
 *   run: function from these values to a promise of the confirmation message
 */
export function button(label, change) {
  const attributes = {
    type: 'button',
    class: change.isDestructive && 'destructive',
    'aria-label': change.name,
    onclick: () => ask(label, change),
  };
  return (change.isOwn ? mayChangeQueue() : isEnabled && permitted.all) && h('button', attributes, label);
}

function ask(label, change) {
  const { fields = [], command, run } = change;
  const dialog = document.getElementById('dialog');
  let total;
  let isRunning = false;
  const values = () => ({ ...Object.fromEntries(new FormData(form)), total });
  const question = h('h2', { id: 'dialog-title' }, change.question ?? 'Counting messages …');
  const details = h('p', {}, change.details);
  const preview = h('code');
  const problem = h('p', { role: 'alert' });
  const submit = h('button', { class: change.isDestructive ? 'primary destructive' : 'primary' }, label);
  const form = h(
    'form',
    {
      oninput: () => (preview.textContent = command(values())),
      onsubmit: async event => {
        event.preventDefault();
        submit.disabled = isRunning = true;
        problem.textContent = '';
        try {
          const result = await run(values());
          if (form.isConnected) dialog.close();
          report(result);
        } catch (failure) {
          problem.textContent = failure.message;
        }
        submit.disabled = isRunning = false;
      },
    },
    question,
    details,
    fields.map(({ label: name, hint, ...attributes }) =>
      h('label', {}, name, h('input', { autocomplete: 'off', ...attributes }), hint && h('small', {}, hint)),
    ),
    h('p', { class: 'command' }, 'Equivalent command:', preview),
    problem,
    h('div', { class: 'controls' }, h('button', { type: 'button', onclick: () => dialog.close() }, 'Back'), submit),
  );

  // The submit button stays disabled until the count has loaded.
  async function recount() {
    try {
      const latest = await change.count();
      if (latest.isFinal || !isRunning) {
        ({ question: question.textContent, details: details.textContent, total } = latest);
        submit.disabled = total === 0;
        form.oninput();
      }
      if (latest.isFinal) return;
    } catch (failure) {
      question.textContent = 'Could not count the messages';
      details.textContent = failure.message;
      submit.disabled = true;
    }
    setTimeout(() => dialog.open && form.isConnected && recount(), RECOUNT_MS);
  }

  form.oninput();
  dialog.replaceChildren(form);
  dialog.showModal();
  if (change.count) {
    submit.disabled = true;
    recount();
  }
}

/** Shows a confirmation message, and refreshes the page. */
export function report(result) {
  const done = document.getElementById('done');
  done.textContent = result;
  setTimeout(() => done.textContent === result && (done.textContent = ''), 8_000);
  forget();
  dispatchEvent(new Event('changed'));
}

/** For example "3,057 messages of acme in jobs". */
const messages = (total, target, noun = 'message') =>
  `${counted(total, noun)} ${target.tenant == null ? 'in' : 'of'} ${nameOf(target)}`;

/** For example "2 pending, 3 scheduled", without the states that have no messages. */
const byState = (counts, states) =>
  states
    .filter(state => number(counts[state]) > 0)
    .map(state => (NOUNS[state] ? counted(counts[state], ...NOUNS[state]) : `${count(counts[state])} ${state}`))
    .join(', ') || 'None left';

const NOUNS = { batches: ['batch follow-up', 'batch follow-ups'], schedules: ['recurring schedule'] };

const sum = (counts, states) => states.reduce((total, state) => total + number(counts[state]), 0);

const PURGED = ['pending', 'retrying', 'scheduled', 'batches'];
const CANCELLED = ['pending', 'running', 'retrying', 'scheduled', 'batches', 'schedules'];

const membersWarning = ({ batches }) =>
  number(batches) > 0 ? ' The members of these batches are cancelled, in any queue.' : '';

const option = (name, value) => (value == null ? '' : ` --${name} ${argument(String(value))}`);

/** Names a queue, a tenant, a lane or a shared limit. */
export const nameOf = ({ queue, tenant, lane, limit }) =>
  limit ?? (lane ? `the lane ${lane} of ` : '') + (tenant == null ? queue : `${tenant} in ${queue}`);

/** The beginning of a command for a target, such as "vez tenant set jobs acme". */
export const commandFor = ({ queue, tenant, lane, limit }, verb) =>
  [
    'vez',
    ...(limit ? ['limit', verb, limit] : tenant == null ? ['queue', verb, queue] : ['tenant', verb, queue, tenant]),
  ]
    .map(argument)
    .join(' ') + option('lane', lane);

/** The request fields that address a peeked batch or schedule. */
export const keyOf = (queue, { keyTenant, uniqueKey }) => ({ queue, tenant: keyTenant, uniqueKey });

/** A command for a peeked batch or schedule, such as "vez batch close jobs import-7 --tenant acme". */
export const commandForKey = (command, queue, { keyTenant, uniqueKey }) =>
  `vez ${command} ${argument(queue)} ${argument(uniqueKey)}${option('tenant', keyTenant)}`;

/** The arguments of a bulk command. */
const selection = ({ queue, tenant, lane }, error) =>
  argument(queue) + option('error', error) + option('tenant', tenant) + option('lane', lane);

export const override = (target, change) => call('vez.v1.VezAdmin/Override', { target, ...change });

/** Pauses a queue, a tenant or a shared limit, or ends its pause, even if a worker or script has started it. */
export function switchPause(target, isPaused) {
  const verb = isPaused ? 'Resume' : 'Pause';
  const question = `${verb} ${target.limit ? 'the shared limit ' : ''}${nameOf(target)}?`;
  const effect = subject =>
    isPaused
      ? `${subject} will be delivered, subject to other limits.`
      : `${subject} will wait until you resume delivery, as will new messages. Running jobs continue.`;
  const count = async () => ({
    question,
    details: effect(counted((await currentCounts(target)).pending, 'pending message')),
  });
  return button(verb, {
    name: target.limit && `${verb} ${target.limit}`,
    ...(target.limit ? { question, details: effect('Messages that use this limit, in any queue,') } : { count }),
    command: () => commandFor(target, verb.toLowerCase()),
    run: async () => {
      // Removing the override is enough to resume, unless the application has declared the pause.
      const needsOverride = !isPaused || (await override(target, { clear: ['paused'] })).declared?.paused;
      if (needsOverride) await override(target, { settings: { paused: !isPaused } });
      return `${nameOf(target)} is ${isPaused ? 'resumed' : 'paused'}.`;
    },
  });
}

/** Rows move while a list is open, so each dialog names its message. */
const labelOf = ({ uniqueKey, message }) => uniqueKey || message.id;

/** Tells a running job to stop. */
export function stop(queue, peeked, { isDropped = false } = {}) {
  const { id } = peeked.message;
  return button('Stop', {
    isOwn: true,
    isDestructive: true,
    name: `Stop ${id}`,
    question: `Stop the job ${labelOf(peeked)}?`,
    details:
      'The handler is asked to stop, which counts as a failed attempt. The lease ends within 30 seconds, even if the handler hangs.',
    fields: [{ name: 'drop', type: 'checkbox', checked: isDropped, label: 'Drop the message instead of retrying it' }],
    command: ({ drop }) => `vez stop ${argument(queue)} ${id}${drop ? ' --drop' : ''}`,
    run: async ({ drop }) => {
      await call('vez.v1.VezAdmin/StopJob', { queue, messageId: id, drop: Boolean(drop) });
      return 'Stop requested.';
    },
  });
}

/** Tells all running jobs of a tenant to stop. */
export const stopAll = target =>
  button(`Stop jobs of ${target.tenant}`, {
    isOwn: true,
    isDestructive: true,
    count: async () => {
      const total = number((await currentCounts(target)).running);
      return {
        total,
        question: `Stop ${messages(total, target, 'running job')}?`,
        details:
          'Each stop counts as a failed attempt. Pause the tenant or limit its concurrency first, or its next jobs can take the slots again.',
      };
    },
    command: () => `vez stop ${selection(target)} --all`,
    run: async () => {
      const request = { ...target, state: 'MESSAGE_STATE_RUNNING' };
      const { messages: jobs } = await peek(request, { wanted: Infinity, pages: COUNTED_PAGES });
      let stopped = 0;
      for (const { message } of jobs) {
        try {
          await call('vez.v1.VezAdmin/StopJob', { queue: target.queue, messageId: message.id });
          stopped++;
        } catch (failure) {
          if (failure.code !== 'not_found') throw failure; // A job that has ended meanwhile is not found.
        }
      }
      return `Stop requested for ${messages(stopped, target, 'job')}.`;
    },
  });

/** A button that changes one peeked message, which it addresses by its place. */
const forMessage = (label, queue, { message, place }, { verb, method, result, ...change }) =>
  button(label, {
    name: `${label} ${message.id}`,
    command: () => `vez message ${verb} ${argument(queue)} ${argument(place)}`,
    run: () => call('vez.v1.VezAdmin/' + method, { queue, place }).then(() => result),
    ...change,
  });

/** Ends the delay of a scheduled or retrying message. A job that waits for its key has none. */
export function retryNow(queue, peeked) {
  if (peeked.blocked) return false;
  const verb = peeked.state === 'MESSAGE_STATE_RETRYING' ? 'Retry' : 'Run';
  return forMessage(`${verb} now`, queue, peeked, {
    isOwn: true,
    question: `${verb} the message ${labelOf(peeked)} now?`,
    details: 'The message becomes pending, at the back of its tenant’s backlog.',
    verb: 'retry',
    method: 'RetryMessage',
    result: 'The message is pending.',
  });
}

/** The buttons for a failed message that blocks its lane or tenant. */
export const unblock = (queue, peeked) => [
  forMessage('Retry now', queue, peeked, {
    isOwn: true,
    question: `Retry the message ${labelOf(peeked)} now?`,
    details: 'The pause ends, and the message keeps its place.',
    verb: 'retry',
    method: 'RetryMessage',
    result: 'The message is pending.',
  }),
  deadLetter(queue, peeked),
];

export const deadLetter = (queue, peeked) =>
  forMessage('Move to dead letters', queue, peeked, {
    isOwn: true,
    isDestructive: true,
    question: `Move the message ${labelOf(peeked)} to the dead letters?`,
    details: 'The messages behind it overtake it. You can redrive it later.',
    verb: 'dead-letter',
    method: 'DeadLetterMessage',
    result: 'The message is a dead letter.',
  });

export const redriveMessage = (queue, peeked, source) =>
  forMessage('Redrive', queue, peeked, {
    isOwn: true,
    question: `Redrive the dead letter ${labelOf(peeked)} to ${source}?`,
    details: 'Its attempt count is reset.',
    verb: 'redrive',
    method: 'RedriveMessage',
    result: `Message redriven to ${source}.`,
  });

export const deleteMessage = (queue, peeked) =>
  forMessage('Delete', queue, peeked, {
    isOwn: true,
    isDestructive: true,
    question: `Delete the message ${labelOf(peeked)}?`,
    details: peeked.repeat ? 'This ends the schedule, and cancels its unfinished run.' : 'This cannot be undone.',
    verb: 'delete',
    method: 'DeleteMessage',
    result: 'Message deleted.',
  });

/** Cancels all messages of a tenant, including its running jobs. */
export const cancelAll = (target, shown) =>
  sum(shown, CANCELLED) > 0 &&
  button('Cancel all', {
    isOwn: true,
    isDestructive: true,
    count: async () => {
      const counts = await currentCounts(target);
      const total = sum(counts, CANCELLED);
      return {
        total,
        question: `Cancel ${counts.schedules ? 'up to ' : ''}${messages(total, target)}?`,
        details:
          `${byState(counts, CANCELLED)}.${membersWarning(counts)} Running jobs are asked to stop. ` +
          `${counts.schedules ? 'Declared schedules remain. ' : ''}All other messages are permanently deleted.`,
      };
    },
    command: () => `vez cancel ${argument(target.queue)}${option('tenant', target.tenant)} --all`,
    run: async () => {
      const { cancelled } = await callForLong('vez.v1.VezService/CancelAll', target);
      return `${messages(cancelled, target)} cancelled. Running jobs were asked to stop.`;
    },
  });

/** Deletes the messages of a queue, tenant or lane that are not running. */
export const purge = (target, shown, noun = 'message') =>
  sum(shown, PURGED) > 0 &&
  button(`Delete ${noun}s`, {
    name: target.lane && `Delete messages of ${target.lane}`,
    isOwn: true,
    isDestructive: true,
    count: async () => {
      const counts = await currentCounts(target);
      const total = sum(counts, PURGED);
      return {
        total,
        question: `Delete ${counts.isIncomplete ? 'at least ' : ''}${messages(total, target, noun)}?`,
        details:
          noun === 'message'
            ? `${byState(counts, PURGED)}.${membersWarning(counts)} This cannot be undone. Running jobs${counts.schedules ? ' and recurring schedules' : ''} remain.`
            : 'This cannot be undone.',
      };
    },
    command: () => `vez queue purge ${selection(target)}`,
    run: async () => {
      const { purged } = await callForLong('vez.v1.VezAdmin/PurgeMessages', target);
      return `${messages(purged, target, noun)} deleted.`;
    },
  });

/** A dry run cannot filter by lane, error or source, so the console counts by reading up to this many pages of 100. */
const COUNTED_PAGES = 100;

/** Counts the messages of a target that are in a state and, optionally, have a pattern of errors. */
async function countMatches(target, state, error) {
  const only = each => error == null || each.errorPattern === error;
  const request = { ...target, state: 'MESSAGE_STATE_' + state };
  const { messages: found, nextPageToken } = await peek(request, { wanted: Infinity, pages: COUNTED_PAGES, only });
  return { total: found.length, atLeast: nextPageToken ? 'at least ' : '', isFinal: true };
}

const onlyWith = error => (error == null ? '' : `Only messages with the error “${error}”. `);

/** Ends the retry delays in a queue, tenant or lane; with `error`, only of messages with this pattern of errors. */
export const retryAll = (target, error) =>
  button(error == null ? 'Retry all' : 'Retry', {
    isOwn: true,
    name: error == null ? undefined : `Retry: ${error}`,
    count: async () => {
      const found =
        error == null && !target.lane
          ? { total: number((await currentCounts(target)).retrying), atLeast: '' }
          : await countMatches(target, 'RETRYING', error);
      return {
        ...found,
        question: `Retry ${found.atLeast}${messages(found.total, target)} now?`,
        details: `${onlyWith(error)}Limits still apply. If the cause persists, each message uses up another attempt.`,
      };
    },
    ...retryOf(target, error),
  });

const retryOf = (target, error) => ({
  command: () => `vez retry ${selection(target, error)}`,
  run: async () => {
    const { retried } = await callForLong('vez.v1.VezAdmin/RetryMessages', { ...target, error });
    return `${messages(retried, target)} retried.`;
  },
});

/** "Retry all" for a summary page, if anything awaits a retry. The broker does not count blocked lanes. */
export const retryIfNeeded = (target, retrying, problems = []) =>
  problems.some(({ kind }) => kind === 'PROBLEM_KIND_BLOCKED')
    ? button('Retry all', {
        isOwn: true,
        question: `Retry all failed messages of ${nameOf(target)} now?`,
        details: 'This includes the first message of each blocked lane or tenant.',
        ...retryOf(target),
      })
    : retrying > 0 && retryAll(target);

/** Deletes the dead letters of a lane, or those with a pattern of errors. */
export const deleteLetters = (target, error) =>
  button(error == null ? 'Delete dead letters' : 'Delete', {
    isOwn: true,
    isDestructive: true,
    name: error == null ? undefined : `Delete: ${error}`,
    count: async () => {
      const found = await countMatches(target, 'PENDING', error);
      return {
        ...found,
        question: `Delete ${found.atLeast}${messages(found.total, target, 'dead letter')}?`,
        details: `${onlyWith(error)}Matching dead letters that arrive before you confirm are deleted too. This cannot be undone.`,
      };
    },
    command: () => `vez queue purge ${selection(target, error)}`,
    run: async () => {
      const { purged } = await callForLong('vez.v1.VezAdmin/PurgeMessages', { ...target, error });
      return `${messages(purged, target, 'dead letter')} deleted.`;
    },
  });

const RATE = {
  name: 'rate',
  label: 'Messages per second',
  type: 'number',
  min: 1,
  max: 1_000_000,
  hint: 'empty for no limit',
};

/**
 * Redrives dead letters to their source queues. Moves at most the number shown in the dialog, so newer ones stay.
 * @param target the dead-letter queue, and optionally a tenant and a lane
 * @param error only moves dead letters with this pattern of errors; undefined for all
 */
export function redrive(target, error) {
  const request = { deadLetterQueue: target.queue, tenant: target.tenant, lane: target.lane, error };
  const hasDryRun = error == null && !target.lane && isForDeadLetters(target.queue);
  const countAll = async () => {
    const { redriven } = await call('vez.v1.VezAdmin/Redrive', { ...request, dryRun: true });
    return { total: number(redriven), which: '' };
  };
  const countByReading = async () => {
    // A dead letter stays where it is if its source no longer exists.
    const { queues = [] } = await call('vez.v1.VezAdmin/DescribeQueues', {});
    const names = new Set(queues.map(each => each.name));
    const only = each => (error == null || each.errorPattern === error) && names.has(sourceOf(target.queue, each));
    const { messages: found, nextPageToken } = await peek(
      { ...target, state: 'MESSAGE_STATE_PENDING' },
      { wanted: Infinity, pages: COUNTED_PAGES, only },
    );
    return { total: found.length, which: onlyWith(error) + (nextPageToken ? 'More may remain afterwards. ' : '') };
  };
  return button(error == null ? 'Redrive all' : 'Redrive', {
    isOwn: true,
    name: error == null ? undefined : `Redrive: ${error}`,
    count: async () => {
      const { total, which } = await (hasDryRun ? countAll() : countByReading());
      return {
        total,
        isFinal: true,
        question: `Redrive ${messages(total, target, 'dead letter')}?`,
        details: `${which}Each message returns to its source queue, and its attempt count is reset. It stays if an unfinished job holds its unique key.`,
      };
    },
    fields: [RATE],
    command: ({ total, rate }) =>
      `vez redrive ${selection(target, error)}${option('count', total)}${option('rate', rate || null)}`,
    run: async ({ total, rate }) => {
      const { redriven, left } = await callForLong('vez.v1.VezAdmin/Redrive', {
        ...request,
        count: total,
        ratePerSecond: number(rate),
      });
      const rest = number(left) ? ` ${count(left)} left, because unfinished jobs hold the same unique keys.` : '';
      return `${counted(redriven, 'dead letter')} redriven.${rest}`;
    },
  });
}
