// The problems that the broker has found in a queue, and the errors of failed attempts.
import { stopAll } from './actions.js';
import { h } from './dom.js';
import { nothing, section, table, title } from './parts.js';
import { count, duration, linkTo, linkToKey, number } from './text.js';

/**
 * For each kind of problem: the page of the queue or tenant that shows its cause, the label of a link to that page, and
 * optionally advice.
 */
const KINDS = {
  NO_WORKER: ['', 'Show queue', 'Start a worker, or check why the workers cannot connect.'],
  FAILING: ['', 'Show errors'],
  LONG_RUNNING: ['running', 'Show running jobs'],
  PAUSED: ['', 'Show queue'],
  SHARED_LIMIT: ['', 'Show limit'],
  TENANT_LIMIT: ['', 'Show tenant'],
  BACKLOG: ['', 'Show queue', 'Add workers, or make the jobs faster.'],
  DEAD_LETTERS: ['dead', 'Show dead letters'],
  RETRYING: ['retrying', 'Show retrying messages'],
  BLOCKED: ['', 'Show blocking message'],
  BATCH_STALLED: ['', 'Show batch'],
  SCHEDULE_SKIPPING: ['', 'Show schedule'],
  SCHEDULE_OVERDUE: ['settings', 'Show script', 'Check the on_enqueue script, the free disk space, the tenant’s dead letters and the broker’s log.'],
  NO_DEAD_LETTER_QUEUE: ['dead', 'Show dead letters', 'Create the dead-letter queue again.'],
  EXPIRING: ['settings', 'Show settings', 'Remove the cause of the wait, or raise the time to live.'],
  SLOTS_HELD: ['running', 'Show running jobs', 'If these jobs hang, stop them and set a timeout. If they are meant to take long, limit the tenant’s concurrency.'],
  DECLINED: ['', 'Show declined jobs', 'Deploy workers that can run them. Vez does not route by type, so specialised workers need their own queues.'],
  HANDLERS_HANG: ['', 'Show hung handlers', 'Make the handler obey its stop signal. Only a restart of its worker ends a hung handler.'],
  WORKERS_LOST: ['', 'Show queue', 'Check the workers’ logs for crashes and out-of-memory kills.'],
};

/** Returns the address of the page that shows the cause of a problem, a label for it, and advice. */
export function causeOf({ queue, tenant }, problem) {
  const kind = problem.kind?.replace('PROBLEM_KIND_', '');
  const [page, label, advice] = KINDS[kind] ?? ['', 'Show queue'];
  if (problem.lane) return { href: linkTo({ queue, tenant: problem.tenant }, 'lanes', problem.lane), label };
  if (problem.uniqueKey && !page) return { href: linkToKey(queue, problem.tenant, problem.uniqueKey), label };
  // Workers belong to the queue, whichever tenant suffers most.
  const target = advice && kind !== 'SLOTS_HELD' ? { queue } : { queue, tenant: problem.tenant ?? tenant };
  return { href: page ? linkTo(target, page) : linkTo(target), label, advice };
}

/** Marks a text as a problem. */
export const marked = (problem, ...text) => h('span', { class: problem.critical ? 'dot severe' : 'dot' }, text);

/** For example "for 3 min"; empty if that is not known. */
export const since = ({ durationMs }) => (number(durationMs) >= 1_000 ? `for ${duration(durationMs)}` : '');

/** The text of `since`, as a note after the summary of a problem. */
export const sinceNote = problem => since(problem) && [' ', h('span', { class: 'since' }, `· ${since(problem)}`)];

/** The first lines of the page of a queue or tenant that has a problem. */
export function problemTitle(target, problem, ...controls) {
  const { href, label, advice } = causeOf(target, problem);
  const details = [
    since(problem) && `Ongoing ${since(problem)}. `,
    advice && `${advice} `,
    href !== linkTo(target) && h('a', { href }, label),
  ];
  const stop = problem.kind === 'PROBLEM_KIND_SLOTS_HELD' && stopAll({ ...target, tenant: problem.tenant });
  return title(marked(problem, problem.summary), details, stop, ...controls);
}

/** The problems below the headline. */
export const otherProblems = (target, problems) =>
  problems.length > 0 &&
  h(
    'ul',
    { class: 'problems' },
    problems.map(problem => {
      const { href } = causeOf(target, problem);
      const summary = href === linkTo(target) ? problem.summary : h('a', { href }, problem.summary);
      return h('li', {}, marked(problem, summary), sinceNote(problem));
    }),
  );

/** For each kind of `ProblemCause`: the heading and note of its table, and the label of its count. */
const CAUSES = {
  WORKERS_LOST: ['Suspects', 'their workers were lost while they ran; most losses first', 'Losses'],
  DECLINED: ['Declined jobs', 'offered again without using an attempt; Vez does not route by type', 'Declines'],
  HANDLERS_HANG: ['Hung handlers', 'abandoned because they ignored their stop signal', 'Abandoned'],
};

/** The jobs behind the problems in a response of `Explain`. */
export const causes = ({ queue }, { causes: all = [] }) =>
  Object.entries(CAUSES).map(([kind, [heading, note, counts]]) => {
    const rows = all.filter(each => each.kind === 'PROBLEM_KIND_' + kind);
    const isSuspect = kind === 'WORKERS_LOST';
    const job = ({ jobType = 'no type', messageId, tenants: [tenant] }) =>
      h('a', { class: isSuspect && 'id', href: linkTo({ queue, tenant }, 'messages', messageId) }, isSuspect ? messageId : jobType);
    const error = each => each.error || (each.unknownType && 'no handler for this type') || nothing();
    const keyOf = each => (isSuspect ? each.messageId : [each.jobType, each.unknownType, kind !== 'DECLINED' && each.tenants].join());
    return (
      rows.length > 0 &&
      section(
        heading,
        note,
        table(rows, keyOf, [
          [isSuspect ? 'Job' : 'Type', isSuspect ? 'message' : 'name', job],
          ['Tenants', 'name', each => tenantLinks(queue, each.tenants)],
          isSuspect && ['Status', 'reason', each => (each.dead ? 'dead letter' : 'suspect')],
          rows.some(each => each.error || each.unknownType) && ['Error', 'reason', each => h('span', { class: 'clipped' }, error(each))],
          [counts, 'figure', each => count(each.count)],
          !isSuspect && ['First seen', 'figure', each => `${duration(each.firstAgoMs)} ago`],
          ['Last seen', 'figure', each => `${duration(each.lastAgoMs)} ago`],
        ], { class: 'causes' }),
      )
    );
  });

const NO_ERRORS =
  'No recent errors. The Retrying and Dead lists show the error of each message. ' +
  'Errors are shown only to API keys with admin permission for the queue.';

/** The errors in a response of `Explain`. Each leads to a message that has it. */
export function errors(target, { errors: groups = [], problems = [] }) {
  if (!groups.length)
    return (
      problems.some(({ kind }) => kind === 'PROBLEM_KIND_FAILING') &&
      section('Latest errors', '', h('p', {}, NO_ERRORS))
    );
  const error = ({ pattern = '', example, tenants = [] }) =>
    h(
      'a',
      { class: 'clipped', href: linkTo({ ...target, tenant: target.tenant ?? tenants[0] }, 'errors', pattern) },
      example || 'no error message',
    );
  return section(
    'Latest errors',
    'errors that differ only in IDs and numbers are grouped',
    table(
      // In the broker's order, the rows of two frequent errors would swap all the time.
      groups.toSorted((a, b) => isRecent(b) - isRecent(a) || number(b.firstAgoMs) - number(a.firstAgoMs)),
      group => group.pattern ?? '',
      [
        ['Error', '', error],
        ['Tenants', 'reason', group => tenantLinks(target.queue, group.tenants)],
        [target.tenant == null ? 'Attempts' : 'Attempts, all tenants', 'figure', group => count(group.count)],
        ['First seen', 'figure', group => `${duration(group.firstAgoMs)} ago`],
        ['Last seen', 'figure', group => `${duration(group.lastAgoMs)} ago`],
      ],
      { class: 'errors' },
    ),
  );
}

const isRecent = group => number(group.lastAgoMs) < 60_000;

/** Links to a page of each tenant, with commas between them. */
export const tenantLinks = (queue, tenants = [], ...page) =>
  tenants.toSorted().map((tenant, i) => [i > 0 && ', ', h('a', { href: linkTo({ queue, tenant }, ...page) }, tenant)]);
