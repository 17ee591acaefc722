// The list of the readers of events, and how far each is behind.

import { nameOf } from './scopes.mjs';
import { setOf } from './shards.mjs';
import { duration } from './text.mjs';
import { number } from './words.mjs';

const AGE = /^raft_reader_lag_seconds\{(.*)\} (\S+)$/gm;

/** Returns from the metrics of a node how long the oldest unconfirmed event of each reader has waited. */
function ages(exposition) {
  return [...exposition.matchAll(AGE)].map(([, labels, seconds]) => {
    const named = Object.fromEntries([...labels.matchAll(/(\w+)="([^"]*)"/g)].map((label) => label.slice(1)));
    return { ...named, ms: 1000 * Number(seconds) };
  }).filter(({ machine }) => machine === '(main)');
}

function covers(scope, age) {
  return !scope || nameOf(scope) === (scope.startsWith('sets/') ? setOf(age) : age.group);
}

/** Returns the age in the slowest group. There the smallest counts, because a replica may have missed confirmations. */
function ageOf({ name, scope }, all) {
  const groups = new Map();
  all.filter((age) => age.reader === name && covers(scope, age))
    .forEach(({ group, ms }) => groups.set(group, Math.min(ms, groups.get(group) ?? Infinity)));
  return Math.max(0, ...groups.values());
}

/** Adds the ages. The lag in the list ends at the newest event, so it stands still when writers and a reader stop. */
async function withAges(page, nodes, signal) {
  if (!page.readers.some(({ behind }) => behind)) {
    return page;
  }
  const metrics = await Promise.all(nodes.candidates().map((address) =>
    nodes.text(address, '/metrics', { signal }).catch(() => '')));
  const all = metrics.flatMap(ages);
  return { ...page, readers: page.readers.map((reader) => ({ ...reader, ageMs: ageOf(reader, all) })) };
}

function waited({ behind, lagMs, ageMs }) {
  if (!behind) {
    return '–';
  }
  if (!ageMs) {
    return lagMs < 1000 ? 'unknown' : `at least ${duration(lagMs)}`;
  }
  return Math.max(ageMs, lagMs) < 1000 ? 'under 1 s' : duration(Math.max(ageMs, lagMs));
}

export const READERS = {
  name: 'readers', path: '/api/v1/readers', role: 'read', polls: true, hasPrefix: false, field: 'readers',
  id: ({ name }) => name, coversSets: true, isWhole: true, complete: withAges,
  note: () => 'The readers of the state machines in raft.machines are not listed here.',
  columns: [
    { title: 'reader', of: ({ name }) => name },
    { title: 'events behind', of: ({ behind }) => number(behind) },
    { title: 'age of the oldest', of: waited },
  ],
};
