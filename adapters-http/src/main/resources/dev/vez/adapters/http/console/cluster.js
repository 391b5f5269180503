// The nodes of a cluster, and how far each has applied the log.
import { read } from './api.js';
import { facts, section, table, title } from './parts.js';
import { h } from './dom.js';
import { count, number } from './text.js';

export async function cluster() {
  let status;
  try {
    status = await read('vez.v1.ClusterAdmin/GetStatus', {});
  } catch (failure) {
    if (failure.code !== 'unimplemented') throw failure;
    return [title('A single node', 'This broker is not part of a cluster.')];
  }
  const { nodes = [], group = {} } = status;
  const leader = number(group.leaderNodeId);
  const applied = new Map((group.replicas ?? []).map(each => [each.nodeId, number(each.appliedIndex)]));
  const lag = node => Math.max(0, number(group.committedIndex) - applied.get(node.nodeId));
  const down = nodes.filter(node => !node.reachable);
  return [
    title(leader ? `Node ${leader} is the leader` : 'There is no leader', [
      down.length
        ? `${down.map(node => `Node ${node.nodeId}`).join(' and ')} ${down.length === 1 ? 'does' : 'do'} not answer.`
        : `All ${nodes.length} nodes answer.`,
      !leader && ' The cluster serves no calls until a majority of the voters has elected a leader.',
    ]),
    facts(
      [`${nodes.length - down.length} of ${nodes.length}`, 'nodes answer', down.length > 0],
      [count(group.voters?.length), 'voters'],
      [count(group.term), 'term'],
      [count(group.committedIndex), 'log entries'],
    ),
    section(
      'Nodes',
      '',
      table(
        [
          'Node',
          ['Role', 'reason'],
          ['State', 'reason'],
          ['Address for clients', 'reason optional'],
          ['Behind', 'figure'],
        ],
        nodes.map(node => ({
          key: node.nodeId,
          cells: [
            `Node ${node.nodeId}`,
            number(node.nodeId) === leader ? h('strong', {}, 'leader') : node.voter ? 'voter' : 'learner',
            node.reachable ? 'answers' : h('span', { class: 'alarm' }, 'does not answer'),
            node.clientAddress,
            applied.has(node.nodeId) ? (lag(node) ? `${count(lag(node))} log entries` : 'up to date') : '–',
          ],
        })),
      ),
    ),
  ];
}
