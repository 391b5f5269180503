// Shows the page that the address names, and refreshes it each second.
import { forget, post } from './api.js';
import { learn } from './actions.js';
import { cluster } from './cluster.js';
import { h, update } from './dom.js';
import { outage, watchHealth } from './health.js';
import { lookup, outcome } from './jobs.js';
import { lane, lanes } from './lanes.js';
import { deadLetters } from './letters.js';
import { limit, limits } from './limits.js';
import { list, LISTS } from './lists.js';
import { example, message, withKey } from './message.js';
import { overview } from './overview.js';
import { title } from './parts.js';
import { queue } from './queue.js';
import { search } from './search.js';
import { settings } from './settings.js';
import { tenant } from './tenant.js';
import { isForDeadLetters, link, linkTo, originOf, query, time } from './text.js';

const INTERVAL_MS = 1_000;

const main = document.getElementById('main');
const stale = document.getElementById('stale');
const logout = document.getElementById('logout');

let turn = 0;
let timer;
let shown;
let loaded; // the page that is shown, unless it is an error

/**
 * Interprets an address such as `#/queues/jobs/tenants/acme/retrying?page=TOKEN`.
 * @returns an object with
 *   area: the link in the header that the page belongs to
 *   target: the queue and tenant that the page is about, if any
 *   trail: the page's title, after the titles of the pages above it, each as [title, address]
 *   load: function that returns the page's content, or an empty list if another page follows
 */
function route(address) {
  const [path, parameters] = address.slice(2).split('?');
  const [area, name, ...rest] = path.split('/').map(decodeURIComponent);
  const options = Object.fromEntries(new URLSearchParams(parameters));
  if (area === 'cluster') return { area, trail: [['Cluster']], load: cluster };
  if (area === 'search') return { trail: [['Search']], load: () => search(name, options) };
  if (area === 'limits') {
    const trail = [['Shared limits', link('limits')], ...(name ? [[name]] : [])];
    return { area, target: { queue: '' }, trail, load: () => (name ? limit(name) : limits()) };
  }
  if (area !== 'queues' || !name) return { area: 'queues', trail: [['Queues']], load: () => overview(options) };

  const target = { queue: name, tenant: rest[0] === 'tenants' ? rest.splice(0, 2)[1] : undefined };
  const [label, load] = pageOf(target, rest, options);
  const owner = { ...target, queue: isForDeadLetters(name) ? originOf(name) : name };
  const trail = [
    ['Queues', '#/'],
    [owner.queue, link('queues', owner.queue)],
    target.tenant != null && [target.tenant, linkTo(owner)],
    label && [label],
  ];
  return { area, target, trail: trail.filter(Boolean), load };
}

/** Returns the title and the loader of a page of a queue or tenant. */
function pageOf(target, [part, id], options) {
  if (part === 'messages') return ['Message', () => message(target, id, options.place)];
  if (part === 'keys') return ['Message', () => withKey(target, id)];
  if (part === 'errors') return ['Error', () => example(target, id)];
  if (part === 'results') return ['Result', async () => outcome(id, await lookup(target, id))];
  if (part === 'lanes')
    return id ? [`Lane ${id}`, () => lane({ ...target, lane: id }, options)] : ['Lanes', () => lanes(target, options)];
  if (part === 'settings') return ['Settings', () => settings(target)];
  if (Object.hasOwn(LISTS, part)) return [LISTS[part].title, () => list(target, part, options)];
  if (part === 'dead' || isForDeadLetters(target.queue)) return ['Dead letters', () => deadLetters(target, options)];
  return [null, () => (target.tenant == null ? queue(target.queue) : tenant(target))];
}

async function refresh() {
  clearTimeout(timer);
  if (document.hidden) return;
  const mine = ++turn;
  const address = location.hash;
  let page = { trail: [] };
  let content;
  try {
    page = route(address);
    if (page.target) await learn(page.target.queue);
    content = (await page.load()).flat().filter(Boolean);
    if (mine !== turn) return; // There is a newer page.
    loaded = { address, at: Date.now() };
    stale.hidden = true;
  } catch (failure) {
    if (mine !== turn) return;
    content = failed(failure, address);
    if (content) {
      loaded = undefined;
      stale.hidden = true;
    }
  }
  if (content?.length) show(address, page, content);
  const isLogin = main.querySelector('.login') != null;
  logout.hidden = isLogin || !localStorage.getItem('session');
  if (!isLogin) timer = setTimeout(refresh, INTERVAL_MS);
}

function show(address, { area, trail }, content) {
  const all = trail.length > 1 && !content[0].matches('.login') ? [breadcrumbs(trail), ...content] : content;
  if (shown === address) {
    update(main, all);
  } else {
    main.replaceChildren(...all);
    if (shown !== undefined) main.focus({ preventScroll: true });
    scrollTo(0, 0);
    shown = address;
  }
  main.inert = false;
  const titles = trail.slice(trail.length > 1 ? 1 : 0).map(([name]) => name);
  document.title = [...titles.toReversed(), 'Vez'].join(' – ');
  for (const each of document.querySelectorAll('header nav a'))
    each.setAttribute('aria-current', each.id === area ? 'page' : 'false');
}

const breadcrumbs = trail =>
  h(
    'nav',
    { class: 'trail', 'aria-label': 'Breadcrumbs' },
    trail.map(([name, href], i) => (i < trail.length - 1 ? h('a', { href }, name) : h('strong', {}, name))),
  );

/** Returns an error page, or null to keep the current page. */
function failed(failure, address) {
  switch (failure.code ?? failure.name) {
    case 'unauthenticated':
      return login(localStorage.getItem('session') && 'The session has expired, or its API key is no longer valid.');
    case 'permission_denied':
      return [title('This API key cannot view this page', failure.message)];
    case 'not_found':
    case 'invalid_argument':
    case 'URIError': // The address is malformed.
      return [title('Not found', failure.message)];
    default:
      // Stale numbers would suggest that all is well.
      if (outage() && address !== '#/cluster') return [outage()];
      if (loaded?.address !== address)
        return [title('This page cannot be loaded', `${failure.message ?? failure}. The console keeps trying.`)];
      stale.textContent = `${failure.message ?? failure}. Showing data as of ${time(loaded.at).slice(-8)}.`;
      stale.hidden = false;
      return null;
  }
}

function login(message) {
  const onsubmit = async event => {
    event.preventDefault();
    const form = event.target;
    try {
      const { secret } = await post('login', {}, { headers: { Authorization: `Bearer ${form.elements.key.value}` } });
      localStorage.setItem('session', secret);
      location.reload();
    } catch (failure) {
      form.reset();
      form.querySelector('[role=alert]').textContent = failure.message;
    }
  };
  return [
    h(
      'form',
      { class: 'login', onsubmit },
      h('h1', {}, 'Log in'),
      h(
        'label',
        {},
        'API key',
        h('input', {
          name: 'key',
          type: 'password',
          autocomplete: 'current-password',
          required: true,
          autofocus: true,
        }),
      ),
      h('p', { role: 'alert' }, message),
      h('button', { class: 'primary' }, 'Log in'),
    ),
  ];
}

/** Works without the broker, too: the cookie is useless without the secret of the session. */
async function logOut() {
  turn++;
  clearTimeout(timer);
  localStorage.removeItem('session');
  await post('logout', {}).catch(() => {});
  location.reload(); // Forgets what the API key was permitted to see.
}

function changed() {
  forget();
  refresh();
}

document.getElementById('search').onsubmit = event => {
  event.preventDefault();
  location.hash = link('search', event.target.elements.text.value.trim()) + query(route(location.hash).target ?? {});
};
logout.onclick = logOut;
addEventListener('hashchange', () => {
  // Disables this page's buttons until the next page has loaded.
  main.inert = true;
  document.getElementById('dialog').close();
  changed();
});
addEventListener('changed', changed);
addEventListener('visibilitychange', refresh);
watchHealth();
refresh();
