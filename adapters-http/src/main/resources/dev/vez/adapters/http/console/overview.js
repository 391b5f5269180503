// The first page: all queues, those with problems first.
import { read } from './api.js';
import { h } from './dom.js';
import { figure, nothing, pager, table, title } from './parts.js';
import { causeOf, marked, since, sinceNote } from './problems.js';
import { peakOf, trend } from './rates.js';
import { count, counted, duration, link, number, query } from './text.js';

const ROWS = 50;

/** The broker does not compute the overview more often than this. */
const AGE_MS = 2_000;

/** With fewer queues, a filter would only be clutter. */
const FILTER_FROM = 10;

export async function overview({ filter = '', from }) {
  const offset = Math.max(0, parseInt(from) || 0);
  const request = { nameContains: filter, offset, limit: ROWS };
  const response = await read('vez.v1.VezAdmin/GetOverview', request, AGE_MS);
  const { queues = [], totalQueues = 0, problems = [] } = response;
  if (!totalQueues && !filter && !problems.length)
    return [title('There are no queues yet', ['Create one: ', h('code', {}, 'vez queue create orders')])];
  const page = (label, start) => [label, '#/' + query({ filter, from: Math.max(0, start) })];
  return [
    title(...headline(response, filter, offset), (filter || totalQueues >= FILTER_FROM) && filterForm(filter)),
    queues.length > 0 && h('section', { 'aria-label': 'Queues' }, queueTable(queues)),
    pager(
      offset > 0 && page('Previous page', offset - ROWS),
      offset + ROWS < totalQueues && page('Next page', offset + ROWS),
    ),
  ];
}

function headline({ queues = [], totalQueues = 0, queuesWithProblems = 0, problems = [] }, filter, offset) {
  if (problems.length)
    return [marked(problems[0], 'Some queues are unavailable'), problems.map(each => `${each.summary}. `)];
  const all = counted(totalQueues, 'queue') + (filter && ` with “${filter}” in the name`);
  const affected = `${count(queuesWithProblems)} of ${all} ${queuesWithProblems === 1 ? 'has a problem' : 'have problems'}.`;
  if (!queues.length) return ['No matching queues', `There ${totalQueues === 1 ? 'is' : 'are'} ${all}.`];
  if (offset > 0) return [`Queues ${count(offset + 1)} to ${count(offset + queues.length)}`, affected];
  const [{ queue, problem }] = queues;
  if (!problem) return ['No queue has a problem', `${all}.`];
  const { href, label } = causeOf({ queue: queue.name }, problem);
  return [
    marked(problem, `${queue.name}: ${problem.summary}`),
    [
      since(problem) && `Ongoing ${since(problem)}. `,
      totalQueues > 1 && `${affected} `,
      h('a', { href }, label),
    ],
  ];
}

function filterForm(filter) {
  const onsubmit = event => {
    event.preventDefault();
    location.hash = '#/' + query({ filter: event.target.elements.filter.value.trim() });
  };
  const label = 'Filter queues by name';
  const input = { type: 'search', name: 'filter', value: filter, placeholder: label, 'aria-label': label };
  return h('form', { class: 'filter', onsubmit }, h('input', input));
}

function queueTable(queues) {
  const name = ({ queue, problem }) => [
    h('a', { href: link('queues', queue.name) }, queue.name),
    problem &&
      h(
        'small',
        {},
        marked(problem, h('a', { href: causeOf({ queue: queue.name }, problem).href }, problem.summary)),
        sinceNote(problem),
      ),
  ];
  const state = (label, field, style) => [
    label,
    'figure',
    ({ queue }) => figure(queue[field], { href: link('queues', queue.name, label.toLowerCase()), class: style }),
  ];
  return table(
    queues,
    each => each.queue.name,
    [
      ['Queue', '', name],
      state('Pending', 'pending'),
      state('Running', 'running'),
      state('Retrying', 'retrying', 'alarm'),
      state('Scheduled', 'scheduled'),
      state('Dead', 'deadLetters', 'alarm'),
      ['Longest wait', 'figure', each => (number(each.queue.pending) ? duration(each.longestWaitMs) : nothing())],
      ['Workers', 'figure', each => figure(each.queue.workers)],
      ['Throughput, last 3 min', 'trend', each => (peakOf(each.rates?.history) ? trend(each.rates) : nothing())],
    ],
    { id: 'overview' },
  );
}
