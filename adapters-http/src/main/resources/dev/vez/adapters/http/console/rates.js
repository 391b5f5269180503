// Throughput: rates, estimates and charts.
import { h } from './dom.js';
import { section } from './parts.js';
import { range, rate } from './text.js';

const PERIODS = 36;
const PERIOD_SECONDS = 5;

/** Returns the facts about `Rates`; none if they are not measured. */
export function rateFacts(rates) {
  if (!rates) return [];
  const change = rates.backlogChangePerSecond ?? 0;
  return [
    [`${rate(rates.publishedPerSecond)}/s`, 'published'],
    [`${rate(rates.succeededPerSecond)}/s`, 'succeeded'],
    [`${rate(rates.failedPerSecond)}/s`, 'failed', rates.failedPerSecond > (rates.succeededPerSecond ?? 0)],
    change > 0 && [`+${rate(change)}/s`, 'backlog growing'],
    change < 0 && !rates.emptyIn && [`−${rate(-change)}/s`, 'backlog shrinking'],
    rates.emptyIn && [range(rates.emptyIn), 'until the backlog is empty'],
  ];
}

/** Returns the largest number of attempts in a period of a `RateHistory`. */
export const peakOf = ({ succeeded = [], failed = [] } = {}) =>
  Math.max(0, ...succeeded.map((each, i) => each + failed[i]));

/** Draws a bar for each period, with failures on top of successes, and optionally a line. The newest is on the right. */
function plot({ succeeded = [], failed = [] }, peak, line = []) {
  const x = i => PERIODS - succeeded.length + i;
  const y = value => (100 - (100 * value) / (peak || 1)).toFixed(1);
  const bars = (values, baseOf) =>
    values.map((value, i) =>
      value ? `M${x(i) + 0.08} ${y(baseOf(i))}V${y(baseOf(i) + value)}h.84V${y(baseOf(i))}z` : '',
    );
  const steps = line.map((value, i) => `${i ? 'V' : `M${x(0)} `}${y(value)}h1`);
  return h(
    'svg',
    { viewBox: `0 0 ${PERIODS} 100`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    h('path', { class: 'succeeded', d: bars(succeeded, () => 0).join('') }),
    h('path', { class: 'failed', d: bars(failed, i => succeeded[i]).join('') }),
    h('path', { class: 'published', d: steps.join('') }),
  );
}

/** A small chart for a row of a table, with the rate of successes and failures. */
export const trend = ({ history = {}, succeededPerSecond, failedPerSecond } = {}) =>
  h(
    'div',
    {},
    plot(history, peakOf(history)),
    h(
      'span',
      {},
      `${rate(succeededPerSecond)}/s`,
      failedPerSecond > 0 && [', ', h('span', { class: 'critical' }, `${rate(failedPerSecond)}/s failed`)],
    ),
  );

/** The chart of a queue or tenant; false if nothing has happened. */
export function throughput({ history = {} } = {}) {
  const { published = [] } = history;
  // A burst of publishes must not flatten the bars, so the line is capped at twice their height.
  const attempts = peakOf(history);
  const peak = Math.max(attempts, Math.min(Math.max(0, ...published), 2 * attempts || Infinity));
  const line = published.map(each => Math.min(each, peak));
  const isCut = published.some(each => each > peak);
  return (
    peak > 0 &&
    section(
      'Throughput',
      'messages per second',
      h(
        'div',
        { class: 'chart', 'aria-hidden': 'true' },
        h('small', {}, `${rate(peak / PERIOD_SECONDS)}/s${isCut ? ' or more' : ''}`),
        plot(history, peak, line),
        h('small', {}, h('span', {}, '3 min ago'), h('span', {}, 'now')),
      ),
      h(
        'ul',
        { class: 'legend' },
        ['published', 'succeeded', 'failed'].map(name => h('li', {}, h('i', { class: name }), name)),
      ),
    )
  );
}
