// The locks, semaphores and elections that clients hold: the first ones on the overview, and the list of all.

import { byId, drawTitles, el, redraw, say, stored } from './dom.mjs';
import { withQuery } from './nodes.mjs';
import { PLACE, nameOf } from './scopes.mjs';
import { pieces } from './text.mjs';
import { list as joined, number } from './words.mjs';

const NAMED = 3;

const client = ({ value, encoding }) => pieces(value, encoding).join('') || '(no name)';

/** Returns the names of the first clients, and a `label` that opens the `rest`. A node lists only a hundred. */
function some(names, count) {
  const unlisted = count > names.length ? [`and ${number(count - names.length)} that are not listed`] : [];
  return {
    first: names.slice(0, NAMED).join(', ') || '–', rest: [...names.slice(NAMED), ...unlisted].join(', '),
    label: `and ${number(count - NAMED)} more`,
  };
}

function holders({ limit, holders: all, holderCount }) {
  return some(all.map((one) => client(one) + (limit === 1 ? '' : ` (${one.permits} of ${limit})`)), holderCount);
}

function drawSome({ first, label, rest }) {
  return [first, ...(rest ? [el('details', {}, el('summary', {}, label), rest)] : [])];
}

export const LOCKS = {
  name: 'locks', path: '/api/v1/locks', role: 'read', polls: true, hasPrefix: true, field: 'locks',
  id: ({ name }) => name, note: () => '', coversSets: true,
  columns: [
    { title: 'name', of: ({ name }) => name, draw: (name) => [stored(name)] },
    { title: 'held by', of: holders, draw: drawSome },
    { title: 'fence', of: ({ fence }) => number(fence) },
    { title: 'waiting', of: ({ waiting, waitingCount }) => some(waiting.map(client), waitingCount), draw: drawSome },
    {
      title: 'session', of: ({ name, scope }) => withQuery('#/sessions', { in: scope, lock: name }),
      draw: (href) => [el('a', { href }, 'show')],
    },
  ],
};

/** Draws the first locks on the overview, and hides their table when there are none. */
export function drawLocks({ list, more, unread = [] }, isOld) {
  const columns = [...LOCKS.columns, ...(list[0]?.scope ? [PLACE] : [])];
  byId('locks').hidden = list.length === 0 && !unread.some(Boolean);
  byId('locks').toggleAttribute('data-stale', isOld || unread.length > 0);
  byId('unlisted').hidden = !more;
  say(byId('unread'), unread.some(Boolean) ? `The locks of ${joined(unread.map(nameOf))} cannot be read.` : '');
  drawTitles(byId('held'), list.length ? columns.map(({ title }) => title) : []);
  redraw(byId('held'), list, (lock) => el('tr', {}, ...columns.map(({ title, of, draw = (text) => [text] }, i) =>
    (i === 0 ? el('th', { scope: 'row' }, ...draw(of(lock))) : el('td', { 'data-label': title }, ...draw(of(lock)))))));
}
