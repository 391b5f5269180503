// Problems of the broker itself, which appear above every page: no leader, a node that is down, a full disk, an old backup.
import { read } from './api.js';
import { h, update } from './dom.js';
import { title } from './parts.js';

const INTERVAL_MS = 3_000;

let problems = [];

/** The node that receives this call answers it, even without a leader. */
export const health = () => read('vez.v1.VezAdmin/GetHealth', {}, INTERVAL_MS);

const toCluster = () => h('a', { href: '#/cluster' }, 'Show nodes');

/** Keeps the banners current. Does not wait for the page, whose calls can hang without a leader. */
export async function watchHealth() {
  if (!document.hidden && !document.querySelector('.login')) {
    ({ problems = [] } = await health().catch(() => ({}))); // The page reports why calls fail.
    const linked = problems.find(({ kind }) => /NO_LEADER|GROUP_UNAVAILABLE|NODE_DOWN|REPLICAS_DIVERGED/.test(kind));
    const banner = each =>
      h('p', { class: each.critical && 'critical' }, `${each.summary}.`, each === linked && toCluster());
    update(document.getElementById('health'), problems.map(banner));
  }
  setTimeout(watchHealth, INTERVAL_MS);
}

/** Returns what a page shows instead of its content while the cluster has no leader; otherwise false. */
export const outage = () =>
  problems.some(({ kind }) => kind === 'PROBLEM_KIND_NO_LEADER') &&
  title('The cluster is unavailable', [
    'It accepts and delivers no messages until a majority of its nodes has elected a leader. ',
    toCluster(),
  ]);
