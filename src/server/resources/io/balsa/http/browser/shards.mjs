// The list of shards. The page links to it only in a cluster that has some.

import { number } from './words.mjs';

const names = (nodes) => nodes.join(', ');

function note(page) {
  return page?.drained.length ? `Drained: ${names(page.drained)}.` : '';
}

export const SHARDS = {
  name: 'shards', path: '/api/v1/shards', role: 'read', polls: true, hasPrefix: false, field: 'shards',
  id: ({ group }) => group, note, needsNoLeader: true,
  columns: [
    { title: 'shard', of: ({ group }) => group },
    { title: 'leader', of: ({ leader }) => leader ?? 'none' },
    { title: 'nodes', of: ({ nodes }) => names(nodes) },
    { title: 'missing', of: ({ missing }) => names(missing) },
    { title: 'bytes', of: ({ leader, usedBytes }) => (leader ? number(usedBytes) : '') },
    { title: 'move', of: ({ state, wanted }) => (state === 'settled' ? '' : `${state}: to ${names(wanted)}`) },
    { title: 'alarms', of: ({ alarms }) => names(alarms) },
  ],
};
