// The quota and the versions of a running cluster, from its status.

import { byId, el, redraw, say } from './dom.mjs';
import { size } from './text.mjs';
import { number } from './words.mjs';

/** From this part of a quota on, the nodes warn. */
const NEARLY_FULL = 0.8;

/** Returns the node whose figures stand for the cluster: the leader, or else the one that has applied the most. */
export function reporter(status) {
  const able = (status?.nodes ?? []).filter((node) => typeof node.usedBytes === 'number');
  return able.find(({ id }) => id === status.leader) ?? able.sort((one, other) => other.applied - one.applied)[0];
}

function quota(name, { usedBytes, quotaBytes }) {
  if (quotaBytes === 0) {
    return { name, part: null, text: `${size(usedBytes)}, no quota` };
  }
  const part = usedBytes / quotaBytes;
  return { name, part, text: `${size(usedBytes)} of ${size(quotaBytes)} (${Math.floor(part * 100)} %)` };
}

/** Adds the main group, which every node has, and returns the use of the node whose quota is fullest. */
function fullest(ofShards = [], ofMain = 0) {
  const part = ({ usedBytes, quotaBytes }) => (quotaBytes ? usedBytes / quotaBytes : 0);
  return ofShards.map((use) => ({ ...use, usedBytes: use.usedBytes + ofMain }))
    .sort((one, other) => part(other) - part(one) || other.usedBytes - one.usedBytes)[0];
}

/** Returns the line on a quota that all groups of a node share. */
function shared(name, use) {
  const line = quota(name, use);
  return { ...line, text: `${use.isPartial ? 'at least ' : ''}${line.text} on ${use.node}, all groups` };
}

/**
 * Returns the lines on the heap, the disk and the sessions. A line's `part` is how much of its quota is used.
 *
 * @param shards their summary, if the cluster has some
 */
export function quotas(status, shards) {
  const node = reporter(status);
  if (!node) {
    return [{ name: 'state', part: null, text: 'no node reports its size' }];
  }
  const store = node.store ?? status.nodes.find((other) => other.store)?.store;
  const heap = fullest(shards?.heap, node.usedBytes);
  const disk = fullest(shards?.disk, store?.usedBytes);
  const ofMain = store ? quota('disk', store) : { name: 'disk', part: null, text: 'no state on disk' };
  return [
    heap ? shared('heap', heap) : quota('heap', node),
    disk?.usedBytes ? shared('disk', disk) : ofMain,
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

function drawVersions([id, ...cells]) {
  const titles = ['Balsa', 'format level', 'machines'];
  return el('tr', {}, el('th', { scope: 'row' }, id),
    ...cells.map((text, i) => el('td', { 'data-label': titles[i] }, text)));
}

/**
 * @param status of the cluster; null in a trace, and before the first answer
 */
export function drawUsage(status, programs, shards) {
  byId('quota').hidden = !status;
  byId('versions').hidden = !status;
  if (status) {
    redraw(byId('quotas'), quotas(status, shards), drawQuota);
    redraw(byId('programs'), versions(status, programs), drawVersions);
    say(byId('level'), `The cluster writes format level ${status.formatLevel ?? 1}.`);
  }
}
