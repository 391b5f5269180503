// One tenant of a queue: what it waits for, when its messages will start, and its running jobs.
import { read } from './api.js';
import { cancelAll, purge, retryIfNeeded, switchPause } from './actions.js';
import { countsOf } from './counts.js';
import { h } from './dom.js';
import { blockingMessage, lanesOf, longestWaitInLanes } from './lanes.js';
import { awaitedLimit } from './limits.js';
import { excerpt } from './lists.js';
import { facts, tabs, title } from './parts.js';
import { causes, errors, otherProblems, problemTitle } from './problems.js';
import { rateFacts, throughput } from './rates.js';
import { counted, duration, number, percent, range, reason, running, soon, steady } from './text.js';

export async function tenant(target) {
  const [explained, settings, inLanes] = await Promise.all([
    read('vez.v1.VezAdmin/Explain', target),
    read('vez.v1.VezAdmin/GetSettings', target, 5_000),
    longestWaitInLanes(target),
  ]);
  const state = steady(target.queue, await countsOf(target, explained));
  const [worst, ...problems] = explained.problems ?? [];
  const isPaused =
    state.reason === 'WAIT_REASON_TENANT_PAUSED' || (settings.overridden?.paused ?? settings.declared?.paused);
  const retry = retryIfNeeded(target, state.retrying, explained.problems);
  const controls = [retry, switchPause(target, isPaused), purge(target, state), cancelAll(target, state)];
  const details = `It has ${counted(state.pending, 'pending message')} and ${counted(state.running, 'running job')}.`;
  return [
    worst
      ? problemTitle(target, worst, controls)
      : title(`${target.tenant} ${isPaused ? 'is paused' : reason(state)}${soon(state)}`, details, controls),
    otherProblems(target, problems),
    tabs(target, state, ''),
    facts(
      [number(state.pending) ? duration(Math.max(number(state.waitedMs), inLanes)) : '–', 'longest wait'],
      state.lastStartIn && [range(state.lastStartIn), 'until its last pending job starts'],
      state.concurrencyLimit != null && [running(state), 'running'],
      state.workerShare != null && [percent(state.workerShare), 'of worker time'],
      // Omit the backlog estimate if the start of the last job is already estimated.
      ...rateFacts(state.lastStartIn && state.rates ? { ...state.rates, emptyIn: undefined } : state.rates),
    ),
    await Promise.all([
      awaitedLimit({ sharedLimit: explained.problems?.find(each => each.sharedLimit)?.sharedLimit, ...state }),
      explained.problems?.some(each => each.kind === 'PROBLEM_KIND_BLOCKED' && !each.lane) && blockingMessage(target),
      causes(target, explained),
      errors(target, explained),
      lanesOf(target),
      excerpt(target, 'running', state),
    ]),
    h('div', { class: 'pair', 'data-key': 'charts' }, throughput(state.rates)),
    await excerpt(target, 'pending', state),
  ];
}
