// The nodes of a cluster, and how far each has applied the log.
import { orElse, read } from './api.js';
import { h } from './dom.js';
import { health } from './health.js';
import { facts, nothing, section, table, title } from './parts.js';
import { count, counted, duration, number, rate } from './text.js';

function state({ reachable, joining, snapshotCopy: copy }) {
  if (!reachable) return h('span', { class: 'critical' }, 'unreachable');
  if (!copy) return joining ? 'joining' : 'reachable';
  const [copied, total, speed] = [copy.copiedBytes, copy.totalBytes, copy.bytesPerSecond].map(each => number(each) / 1e6);
  if (copied >= total) return `installing a snapshot of ${count(Math.ceil(total))} MB`;
  const rest = speed ? ` at ${rate(speed)} MB/s, ${duration(number(copy.remainingSeconds) * 1_000)} left` : '';
  return `copying a snapshot: ${count(Math.floor(copied))} of ${count(Math.ceil(total))} MB${rest}`;
}

/** The Raft groups other than "default". On a standalone broker, they have no nodes. */
function groupTable(groups, clustered) {
  const leader = ({ hasLeader, raft }) =>
    hasLeader ? (raft ? `Node ${raft.leaderNodeId}` : 'this node') : h('span', { class: 'critical' }, 'no leader');
  const nodes = ({ nodes = [], leavingNodes = [] }) =>
    nodes.join(', ') + (leavingNodes.length ? ` (leaving: ${leavingNodes.join(', ')})` : '');
  const lag = ({ nodes = [], raft: { replicas = [] } = {} }) => {
    const missing = nodes.filter(node => !replicas.some(each => each.nodeId === node));
    if (missing.length || !replicas.length) return `${nodes.length - missing.length} of ${nodes.length} replicas up`;
    const applied = replicas.map(each => number(each.appliedIndex));
    return counted(Math.max(...applied) - Math.min(...applied), 'entry', 'entries');
  };
  return section(
    'Groups',
    'all other queues belong to “default”, which is on every node',
    table(groups, group => group.number, [
      ['Group', '', group => group.name],
      ['Leader', 'reason', leader],
      clustered && ['Nodes', 'reason', nodes],
      ['Queues', 'reason', group => group.queues?.join(', ') || nothing()],
      ['Limits', 'reason', group => group.limits?.join(', ') || nothing()],
      clustered && ['Lag', 'figure', lag],
    ]),
  );
}

export async function cluster() {
  const { clustered } = await health();
  const listing = read('vez.v1.VezAdmin/ListGroups', {});
  const [status, { groups = [] }] = await Promise.all([
    clustered && read('vez.v1.ClusterAdmin/GetStatus', {}),
    clustered ? listing : listing.catch(orElse({})), // The page of a single node does not require view:*.
  ]);
  const named = groups.length > 0 && groupTable(groups, clustered);
  if (!clustered) return [title('A single node', 'This broker is not part of a cluster.'), named];
  const { nodes = [], group = {} } = status;
  const leader = number(group.leaderNodeId);
  const applied = new Map((group.replicas ?? []).map(each => [each.nodeId, number(each.appliedIndex)]));
  const lag = node => Math.max(0, number(group.committedIndex) - applied.get(node.nodeId));
  const down = nodes.filter(node => !node.reachable);
  const role = node =>
    number(node.nodeId) === leader ? h('strong', {}, 'leader') : node.voter ? 'follower' : 'learner';
  return [
    title((leader ? `Node ${leader} is the leader` : 'There is no leader') + (named ? ' of group “default”' : ''), [
      down.length
        ? `${down.map(node => `Node ${node.nodeId}`).join(' and ')} ${down.length === 1 ? 'is' : 'are'} unreachable.`
        : `All ${nodes.length} nodes are reachable.`,
      !leader && !named && ' The cluster serves no calls until a majority of the voters has elected a leader.',
    ]),
    facts(
      [`${nodes.length - down.length} of ${nodes.length}`, 'nodes reachable', down.length > 0],
      [count(group.voters?.length), 'voters'],
      [count(group.term), 'term'],
      [count(group.committedIndex), 'log entries'],
    ),
    section(
      'Nodes',
      '',
      table(nodes, node => node.nodeId, [
        ['Node', '', node => `Node ${node.nodeId}`],
        ['Role', 'reason', role],
        ['State', 'reason', state],
        ['Client address', 'reason', node => node.clientAddress],
        ['Lag', 'figure', node => (applied.has(node.nodeId) ? counted(lag(node), 'entry', 'entries') : nothing())],
      ]),
    ),
    named,
  ];
}
