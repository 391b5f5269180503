// Components shared by several pages.
import { h } from './dom.js';
import { count, linkTo, number } from './text.js';

/** The first lines of a page: its headline, a line with details, and links and buttons. */
export const title = (headline, details, ...controls) =>
  h('div', { class: 'title' }, h('h1', {}, headline), h('p', {}, details), h('div', { class: 'controls' }, controls));

/** Large numbers. Each fact is [value, label], and [value, label, true] if somebody should act. */
export const facts = (...list) =>
  h(
    'dl',
    { class: 'facts' },
    list
      .filter(Boolean)
      .map(([value, label, alarm]) => h('div', { class: alarm && 'alarm' }, h('dt', {}, label), h('dd', {}, value))),
  );

export const section = (name, details, ...content) =>
  h('section', { 'data-key': name }, h('h2', {}, name, details && h('small', {}, details)), content);

/** A number in a table. Zeros recede, so that the other numbers stand out. */
export const figure = (value, attributes = {}) =>
  number(value) ? h(attributes.href ? 'a' : 'span', attributes, count(value)) : nothing('0');

export const nothing = (text = '–') => h('span', { class: 'nothing' }, text);

/**
 * A table with a row for each item.
 * @param columns a list of [name, class, function from an item to its cell]; false is left out
 * @param keyOf function from an item to a text that identifies it
 */
export function table(items, keyOf, columns, attributes = {}) {
  const shown = columns.filter(Boolean);
  const cell = ([name, style, contentOf], item) =>
    h('td', { class: style, 'data-label': typeof name === 'string' && name }, contentOf(item));
  return h(
    'table',
    attributes,
    h(
      'thead',
      {},
      h(
        'tr',
        {},
        shown.map(([name, style]) => h('th', { scope: 'col', class: style }, name)),
      ),
    ),
    h(
      'tbody',
      {},
      items.map(item =>
        h(
          'tr',
          { 'data-key': keyOf(item) },
          shown.map(column => cell(column, item)),
        ),
      ),
    ),
  );
}

/** Links to other pages of a list. Each is [label, address]; false is left out. */
export const pager = (...links) =>
  links.some(Boolean) &&
  h(
    'p',
    { class: 'more controls' },
    links.filter(Boolean).map(([label, href]) => h('a', { href }, label)),
  );

/**
 * The pages of a queue or tenant, with the number of its messages in each state.
 * @param counts a response of `Explain` or one of its tenants, with `deadLetters`
 * @param current the last part of the present page's address; empty for the summary
 */
export function tabs(target, counts, current) {
  const tab = (part, label, value, isAlarm) =>
    h(
      'a',
      {
        'data-key': part,
        href: part ? linkTo(target, part) : linkTo(target),
        'aria-current': part === current && 'page',
      },
      label,
      value != null && h('small', { class: isAlarm && number(value) > 0 && 'alarm' }, count(value)),
    );
  return h(
    'nav',
    { class: 'tabs', 'aria-label': 'Pages' },
    tab('', 'Summary'),
    tab('pending', 'Pending', counts.pending ?? 0),
    tab('running', 'Running', counts.running ?? 0),
    tab('retrying', 'Retrying', counts.retrying ?? 0, true),
    tab('scheduled', 'Scheduled', counts.scheduled ?? 0),
    tab('dead', 'Dead', counts.deadLetters ?? 0, true),
    counts.batches > 0 && tab('batches', 'Batches', counts.batches),
    counts.schedules > 0 && tab('schedules', 'Schedules', counts.schedules),
    tab('settings', 'Settings'),
  );
}
