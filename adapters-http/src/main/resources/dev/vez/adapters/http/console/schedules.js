// The repairs of a recurring schedule, and its unfinished run.
import { call } from './api.js';
import { button, commandForKey, keyOf, stop } from './actions.js';
import { h } from './dom.js';
import { runTime } from './jobs.js';
import { section } from './parts.js';
import { counted, duration, linkToMessage, stateOf, workerName } from './text.js';

const CHANGES = {
  RUN_NOW: {
    label: 'Run now',
    verb: 'Run',
    details: 'An extra run starts now. If a run is retrying or snoozed, it continues instead. The next planned time stays.',
    result: 'Run requested.',
  },
  PAUSE: {
    verb: 'Pause',
    details: 'No runs start until you resume the schedule, even after a deployment. An unfinished run continues.',
    result: 'Schedule paused.',
  },
  RESUME: {
    verb: 'Resume',
    details: 'The schedule continues at its next planned time. Skipped runs are not made up.',
    result: 'Schedule resumed.',
  },
};

/** The buttons for a peeked schedule. */
export const scheduleRepairs = (queue, peeked) =>
  ['RUN_NOW', peeked.paused ? 'RESUME' : 'PAUSE'].map(action => {
    const { verb, label = verb, details, result } = CHANGES[action];
    return button(label, {
      isOwn: true,
      name: `${label} ${peeked.uniqueKey}`,
      question: `${verb} the schedule ${peeked.uniqueKey}?`,
      details,
      command: () => commandForKey('schedule ' + verb.toLowerCase(), queue, peeked),
      run: async () => {
        await call('vez.v1.VezAdmin/ChangeSchedule', { ...keyOf(queue, peeked), action: 'SCHEDULE_ACTION_' + action });
        return result;
      },
    });
  });

/** The section about the run that a schedule waits for; false if there is none. */
export async function unfinishedRun(queue, { runPlace, lastRunMs, repeat }) {
  const run = runPlace && (await call('vez.v1.VezAdmin/PeekMessages', { queue, place: runPlace })).messages?.[0];
  if (!run) return false;
  return section(
    'Unfinished run',
    repeat.catchUpMs > 0 ? 'further runs are made up when it ends' : 'further runs are skipped until it ends',
    h('p', {}, `The run of ${runTime(lastRunMs)} ${statusOf(run)}.`),
    run.error && h('p', { class: 'error' }, run.error),
    h(
      'div',
      { class: 'controls' },
      stateOf(run) === 'RUNNING' && stop(queue, run, { isDropped: true }),
      h('a', { href: linkToMessage(queue, run) }, 'Show run'),
    ),
  );
}

function statusOf(run) {
  switch (stateOf(run)) {
    case 'RUNNING':
      return run.worker ? `has been running for ${duration(run.worker.runningMs)} on ${workerName(run.worker)}` : 'is running';
    case 'RETRYING':
      return `has ${counted(run.message.metadata.attempts, 'failed attempt')}, and is retried in ${duration(run.remainingMs)}`;
    case 'SCHEDULED':
      return `is snoozed for another ${duration(run.remainingMs)}`;
    default:
      return 'is waiting for a worker or a limit';
  }
}
