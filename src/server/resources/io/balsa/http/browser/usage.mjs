// The quota, the versions and the sets of a running cluster.

import { byId, drawTable, el, redraw, say } from './dom.mjs';
import { setOf } from './scopes.mjs';
import { size } from './text.mjs';
import { number } from './words.mjs';

/** From this part of a quota on, the nodes warn. */
const NEARLY_FULL = 0.8;

/** Returns the node whose figures stand for the cluster: the leader, or else the one that has applied the most. */
export function reporter(status) {
  const able = (status?.nodes ?? []).filter((node) => typeof node.usedBytes === 'number');
  return able.find(({ id }) => id === status.leader) ?? able.sort((one, other) => other.applied - one.applied)[0];
}

const stored = (bytes, partial) => (partial ? 'at least ' : '') + size(bytes);

/** Only a quota that all groups share has a `node`. */
function quota(name, { usedBytes, quotaBytes, node, partial }) {
  const part = quotaBytes ? usedBytes / quotaBytes : null;
  const limit = quotaBytes ? ` of ${size(quotaBytes)} (${Math.floor(part * 100)} %)` : ', no quota';
  return { name, part, text: stored(usedBytes, partial) + limit + (node ? ` on ${node}, all groups` : '') };
}

/** Returns the lines on the heap, the disk and the sessions. A line's `part` is how much of its quota is used. */
export function quotas(status, shards) {
  const node = reporter(status);
  if (!node) {
    return [{ name: 'state', part: null, text: 'no node reports its size' }];
  }
  const store = shards?.fullest.disk ?? node.store ?? status.nodes.find((other) => other.store)?.store;
  return [
    quota('heap', shards?.fullest.heap ?? node),
    store ? quota('disk', store) : { name: 'disk', part: null, text: 'no state on disk' },
    { name: 'sessions', part: null, text: `${number(node.sessions)} open${shards ? ` in ${status.group}` : ''}` },
  ];
}

function machine({ machine: name, played, oldest, newest }) {
  return `${name} ${played}${newest > oldest ? ` (supports ${oldest} to ${newest})` : ''}`;
}

/**
 * Returns a row for each node: its id, the version of Balsa, its format level and the versions of its machines.
 *
 * @param programs the versions of Balsa by node, from a diagnosis
 */
export function versions(status, programs) {
  const named = new Map(Object.entries(programs ?? {}));
  return status.nodes.map(({ id, reachable, formatLevel, versions: machines = [] }) => (reachable
    ? [id, named.get(id) ?? '–', String(formatLevel ?? '–'), machines.map(machine).join(', ') || '–']
    : [id, 'does not answer', '–', '–']));
}

function drawQuota({ name, part, text }) {
  const meter = { value: part, high: NEARLY_FULL, low: NEARLY_FULL, optimum: 0, 'aria-label': `quota of the ${name}` };
  return el('div', {}, el('dt', {}, name), el('dd', {}, text, part === null ? null : el('meter', meter)));
}

export function ofSet({ name, shards, leaderless, leaders, usedBytes, versions: all, writesPerSecond: rate }, each) {
  const alarmed = each.filter(({ group, alarms }) => setOf(group) === name && alarms.length).length;
  const troubles = [leaderless && `${leaderless} without a leader`, alarmed && `${alarmed} with an alarm`];
  const led = Object.entries(leaders).map(([node, count]) => `${node}: ${count}`);
  return [name, number(shards), [...troubles.filter(Boolean), ...led].join(', '),
    stored(usedBytes, leaderless), all.join(', ') || '–', rate === null ? '–' : number(rate)];
}

/** A picture has no status in a trace, and before the first answer. */
export function drawUsage(picture, programs) {
  const { status, shards } = picture;
  const isOld = shards !== null && !picture.isCurrent(shards);
  ['sets', 'quota'].forEach((id) => byId(id).toggleAttribute('data-stale', isOld));
  byId('sets').hidden = !shards;
  byId('quota').hidden = !status;
  byId('versions').hidden = !status;
  if (status) {
    redraw(byId('quotas'), quotas(status, shards), drawQuota);
    drawTable(byId('programs'), ['node', 'Balsa', 'format level', 'machines'], versions(status, programs));
    drawTable(byId('set-rows'), ['set', 'shards', 'leaders', 'size', 'version', 'writes/s'],
      shards?.sets.map((set) => ofSet(set, shards.all)) ?? []);
    say(byId('level'), `The cluster writes format level ${status.formatLevel ?? 1}.`);
  }
}
