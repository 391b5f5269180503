// Dead letters and retrying messages, grouped by their errors.
import { peek } from './api.js';
import { h } from './dom.js';
import { section, table } from './parts.js';
import { tenantLinks } from './problems.js';
import { count, linkToMessage } from './text.js';

/** The errors are grouped for this many messages. */
const GROUPED = 500;
const ERRORS = 10;
const TENANTS = 5;

/**
 * The section with the most frequent errors of a target's messages in a state; false if there are none.
 * @param queue and `page`: where the links of tenants lead
 * @param repairs function from a pattern of errors to its buttons
 */
export async function byError(target, state, total, { queue, page, repairs }) {
  const { messages } = await peek(
    { ...target, state: 'MESSAGE_STATE_' + state },
    { wanted: GROUPED, pages: 10, maxAgeMs: 10_000 },
  );
  const withErrors = messages.filter(each => each.errorPattern);
  const groups = [...Map.groupBy(withErrors, each => each.errorPattern).values()].sort((a, b) => b.length - a.length);
  const isPart = messages.length === GROUPED && total > GROUPED;
  const error = ([first]) => h('a', { class: 'clipped', href: linkToMessage(target.queue, first) }, first.error);
  const tenantsOf = group => {
    const tenants = [...new Set(group.map(each => each.message.metadata.tenant))];
    const others = tenants.length - TENANTS;
    return [tenantLinks(queue, tenants.slice(0, TENANTS), page), others > 0 && `, and ${others} more`];
  };
  return (
    groups.length > 0 &&
    section(
      groups.length > ERRORS ? `The ${ERRORS} most frequent errors` : 'Errors',
      isPart ? `of the first ${GROUPED} messages` : 'errors that differ only in IDs and numbers are grouped',
      table(
        groups.slice(0, ERRORS),
        ([first]) => first.errorPattern,
        [
          ['Error', '', error],
          ['Tenants', 'reason', tenantsOf],
          ['Messages', 'figure', group => count(group.length) + (isPart ? ' or more' : '')],
          ['', 'actions', ([first]) => repairs(first.errorPattern)],
        ],
        { class: 'errors' },
      ),
    )
  );
}
