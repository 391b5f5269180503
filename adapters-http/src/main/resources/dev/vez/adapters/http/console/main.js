// Shows the page that the address names, and refreshes it each second.
import { forget, post, read } from './api.js';
import { learn } from './actions.js';
import { cluster } from './cluster.js';
import { h, update } from './dom.js';
import { deadLetters } from './letters.js';
import { message } from './message.js';
import { title } from './parts.js';
import { queue } from './queue.js';
import { search } from './search.js';
import { limit, limits, settings } from './settings.js';
import { tenant } from './tenant.js';
import { count, depth, isForDeadLetters, link, originOf, time } from './text.js';

const INTERVAL_MS = 1_000;

const main = document.getElementById('main');
const problem = document.getElementById('problem');
const logout = document.getElementById('logout');

let turn = 0;
let timer;
let shown;
let live = [];
let loaded; // the page that is shown, unless it is an error

/** Returns the content of the page with an address such as `#/queues/jobs/tenants/acme`. */
function page([first, name, second, tenantName, , id], queues) {
  if (first === 'search') return search(name);
  if (first === 'limits') return name ? limit(name) : limits();
  if (first === 'queues' && second === 'settings') return settings(name);
  if (first === 'queues' && second === 'tenants') return id ? message(name, tenantName, id) : tenant(name, tenantName);
  if (first === 'queues' && name) return isForDeadLetters(name) ? deadLetters(name) : queue(name);
  if (queues.length > 0) {
    const [longest] = queues.toSorted((a, b) => depth(b) - depth(a));
    location.replace(link('queues', longest.name));
    return [];
  }
  return [title('There are no queues yet', ['Create one: ', h('code', {}, 'vez queue create orders')])];
}

async function refresh() {
  clearTimeout(timer);
  if (document.hidden) return;
  const mine = ++turn;
  const address = location.hash;
  let content;
  try {
    const path = address.slice(2).split('/').map(decodeURIComponent);
    const listed = read('vez.v1.VezAdmin/ListQueues', {}, 5_000).then(({ queues = [] }) => {
      live = queues.filter(({ name }) => !isForDeadLetters(name));
    });
    if (path[0] === 'cluster') {
      listed.catch(() => {}); // The list needs a leader, and this page must work without one.
      content = await cluster();
    } else {
      await listed;
      if (path[0] === 'queues' && path[1]) await learn(path[1]);
      if (path[0] === 'limits') await learn('');
      content = await page(path, live);
    }
    content = content.filter(Boolean); // Empty if another page follows.
    if (mine !== turn) return; // There is a newer page.
    header(path, live);
    loaded = { address, at: Date.now() };
    problem.hidden = true;
  } catch (failure) {
    if (mine !== turn) return;
    content = failed(failure, address);
    if (content) {
      loaded = undefined;
      problem.hidden = true;
    }
  }
  if (content?.length) show(address, content);
  const isLogin = main.querySelector('.login') != null;
  logout.hidden = isLogin || !localStorage.getItem('session');
  if (!isLogin) timer = setTimeout(refresh, INTERVAL_MS);
}

function show(address, content) {
  if (shown === address) {
    update(main, content);
  } else {
    main.replaceChildren(...content);
    if (shown !== undefined) main.focus();
    shown = address;
    main.inert = false;
  }
  document.title = `${main.querySelector('h1')?.textContent} – Vez`;
}

/** Returns a page that says why there is none; null if the present one remains. */
function failed(failure, address) {
  switch (failure.code ?? failure.name) {
    case 'unauthenticated':
      return login(localStorage.getItem('session') && 'The session has ended, or its API key is no longer valid.');
    case 'permission_denied':
      return [title('This API key may not see this page', failure.message)];
    case 'not_found':
    case 'invalid_argument':
    case 'URIError': // The address is malformed.
      return [title('There is nothing here', failure.message)];
    default:
      if (loaded?.address !== address)
        return [
          title('This page cannot be loaded', [
            `${failure.message ?? failure}. The console keeps trying. `,
            address !== '#/cluster' && h('a', { href: '#/cluster' }, 'Show which nodes are down'),
          ]),
        ];
      problem.textContent = `${failure.message ?? failure}. The page shows the state of ${time(loaded.at).slice(-8)}.`;
      problem.hidden = false;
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

function header([first, name], queues) {
  const shownQueue = first === 'queues' && name && (isForDeadLetters(name) ? originOf(name) : name);
  update(
    document.getElementById('queues'),
    queues.map(queue =>
      h(
        'a',
        {
          'data-key': queue.name,
          href: link('queues', queue.name),
          'aria-current': queue.name === shownQueue && 'page',
        },
        queue.name,
        h('small', {}, count(depth(queue))),
      ),
    ),
  );
  for (const id of ['limits', 'cluster'])
    document.getElementById(id).setAttribute('aria-current', first === id ? 'page' : 'false');
}

function changed() {
  forget();
  refresh();
}

document.getElementById('search').onsubmit = event => {
  event.preventDefault();
  location.hash = link('search', event.target.elements.text.value.trim());
};
logout.onclick = logOut;
addEventListener('hashchange', () => {
  // Until the next page is there, nobody should use the buttons of this one.
  main.inert = true;
  document.getElementById('dialog').close();
  changed();
});
addEventListener('changed', changed);
addEventListener('visibilitychange', refresh);
refresh();
