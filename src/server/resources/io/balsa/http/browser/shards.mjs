// The list of shards, and their map. The page links to it only in a cluster that has some.

import { el } from './dom.mjs';
import { KEYS } from './keys.mjs';
import { LOCKS } from './locks.mjs';
import { READERS } from './readers.mjs';
import { offers, setOf } from './scopes.mjs';
import { SESSIONS } from './sessions.mjs';
import { size } from './text.mjs';
import { asSeen } from './words.mjs';

const names = (nodes) => nodes.join(', ');

function note(page) {
  return page?.drained.length ? `Drained: ${names(page.drained)}.` : '';
}

/** A shard has no quota of its own. It can grow into the room that is left on its nodes, as their other groups can. */
function room({ group, leader, usedBytes }, { quotas = [] }) {
  const quota = quotas.find((one) => one.group === group);
  return leader && quota ? `${size(Math.max(0, quota.quotaBytes - usedBytes))}, shared` : '';
}

/** Returns the lists that the state machine of a shard can have. */
function lists({ group }, page, status) {
  const offered = [KEYS, LOCKS, SESSIONS, READERS].filter((subject) => offers(subject, setOf(group), status));
  return { group, offered: offered.map(({ name }) => name) };
}

function drawLinks({ group, offered }) {
  return offered.flatMap((list) =>
    [el('a', { href: `#/${list}?in=groups/${group}`, 'aria-label': `${list} of ${group}` }, list), ' ']);
}

const drawBad = (text) => [el('b', { class: 'bad' }, text)];

function roleOn(node, { leader, nodes, wanted, missing, alarms }, down) {
  if (leader === node) {
    return alarms.length ? 'alarm' : 'leads';
  }
  if (!nodes.includes(node)) {
    return wanted.includes(node) ? 'arrives' : '';
  }
  if (missing.includes(node) || down.includes(node)) {
    return 'missing';
  }
  return leader && alarms.length === 0 ? 'follows' : 'waits';
}

/**
 * Returns a row for each node in each set, with the node's role in each shard of that set.
 *
 * @param members the nodes in the status of the cluster
 */
export function replicaMap({ shards }, members) {
  const down = members.filter(({ reachable }) => !reachable).map(({ id }) => id);
  const ids = members.map(({ id }) => id);
  const nodes = [...new Set([...ids, ...shards.flatMap((shard) => [...shard.nodes, ...shard.wanted])])].sort();
  const ofSet = (set) => shards.filter(({ group }) => setOf(group) === set).map((one) => asSeen(one, members));
  return [...new Set(shards.map(({ group }) => setOf(group)))].flatMap((set) => nodes.map((node) =>
    ({ set, node, roles: ofSet(set).map((one) => roleOn(node, one, down)) })));
}

export function drawReplicas({ set, node, roles }) {
  const count = (...some) => roles.filter((role) => some.includes(role)).length;
  return el('li', {},
    el('span', {}, el('b', {}, node),
      ` has ${count('leads', 'alarm', 'follows', 'waits', 'missing')} of ${set}, leads ${count('leads', 'alarm')}`),
    el('span', { class: 'replicas', 'aria-hidden': 'true' }, ...roles.map((role, i) =>
      el('span', { class: role, title: role && `${set}-${i}: ${role}` }, role && String(i)))));
}

export const SHARDS = {
  name: 'shards', path: '/api/v1/shards', role: 'read', polls: true, hasPrefix: false, field: 'shards',
  id: ({ group }) => group, note, needsNoLeader: true, coversCluster: true,
  columns: [
    { title: 'shard', of: ({ group }) => group },
    {
      title: 'leader', of: (shard, page, status) => asSeen(shard, status.nodes).leader,
      draw: (leader) => (leader ? [leader] : drawBad('none')),
    },
    { title: 'nodes', of: ({ nodes }) => names(nodes) },
    { title: 'missing', of: ({ missing }) => names(missing) },
    { title: 'size', of: ({ leader, usedBytes }) => (leader ? size(usedBytes) : '') },
    { title: 'room on its nodes', of: room },
    { title: 'move', of: ({ state, wanted }) => (state === 'settled' ? '' : `${state}: to ${names(wanted)}`) },
    { title: 'alarms', of: ({ alarms }) => names(alarms), draw: drawBad },
    { title: 'lists', of: lists, draw: drawLinks },
  ],
};
