// The locks, semaphores and elections that clients hold: the first ones on the overview, and the list of all.

import { byId, drawTable, stored } from './dom.mjs';
import { pieces } from './text.mjs';
import { number } from './words.mjs';

const NAMED = 3;

const client = ({ value, encoding }) => pieces(value, encoding).join('') || '(no name)';

/** Returns the names of the first clients, and how many more there are. */
function some(names, count) {
  const shown = names.slice(0, NAMED);
  const rest = count > shown.length ? ` and ${number(count - shown.length)} more` : '';
  return shown.join(', ') + rest;
}

/** Returns the texts for one lock: its name, its holders, the newest fence, and the clients that wait. */
export function texts({ name, limit, fence, holders, holderCount, waiting, waitingCount }) {
  const held = holders.map((one) => (limit === 1 ? client(one) : `${client(one)} (${one.permits} of ${limit})`));
  const queue = waitingCount ? some(waiting.map(client), waitingCount) : '–';
  return [name, some(held, holderCount), number(fence), queue];
}

const TITLES = ['name', 'held by', 'fence', 'waiting'];

/** Draws the first locks on the overview, and hides their table when there are none. */
export function drawLocks({ list, more }) {
  byId('locks').hidden = list.length === 0;
  byId('unlisted').hidden = !more;
  drawTable(byId('held'), TITLES, list.map(texts), stored);
}

export const LOCKS = {
  name: 'locks', path: '/api/v1/locks', role: 'read', polls: true, hasPrefix: true, field: 'locks',
  id: ({ name }) => name, note: () => '', coversSets: true,
  columns: TITLES.map((title, i) =>
    ({ title, of: (lock) => texts(lock)[i], draw: (text) => [i === 0 ? stored(text) : text] })),
};
