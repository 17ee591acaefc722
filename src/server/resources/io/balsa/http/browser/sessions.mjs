// The list of sessions with what they hold. Their ids are secrets, so only administrators get it. The audit log
// records each request for it, so the page reads it only when asked.

import { el, stored } from './dom.mjs';
import { READ_MS } from './listing.mjs';
import { withQuery } from './nodes.mjs';
import { within } from './scopes.mjs';
import { duration, pieces } from './text.mjs';
import { reporter } from './usage.mjs';
import { number } from './words.mjs';

const KINDS = { lock: 'lock', wait: 'waits for', key: 'key' };
const MORE = 100;

function drawHolding({ kind, name, nameEncoding, fence, client, clientEncoding }) {
  return el('li', {}, `${KINDS[kind] ?? kind} `, stored(name, nameEncoding), fence ? `, fence ${number(fence)}` : null,
    ...(client ? [', as ', stored(client, clientEncoding)] : []));
}

/** Reads the next holdings of a session. A node lists ten at a time. */
export async function readMore({ session, scope, holdingCount }, known, nodes) {
  const read = [];
  while (read.length < MORE && known + read.length < holdingCount) {
    const path = withQuery(within(scope, SESSIONS.path), { session, skip: known + read.length });
    const { sessions: [row] } = await nodes.ask(path, { timeout: READ_MS });
    if (!row?.holdings.length) {
      throw new Error('The session has changed or ended, or the leader is too old to list more');
    }
    read.push(...row.holdings);
  }
  return read;
}

function drawMore(listed, known, nodes) {
  const open = async () => {
    button.disabled = true;
    item.replaceWith(...await readMore(listed, known, nodes).then(
      (read) => [...read.map(drawHolding), ...drawMore(listed, known + read.length, nodes)],
      (failure) => [el('li', {}, `The rest cannot be read. ${failure.message}.`), ...drawMore(listed, known, nodes)]));
  };
  const button = el('button', { type: 'button', onclick: open }, `and ${number(listed.holdingCount - known)} more`);
  const item = el('li', {}, button);
  return known < listed.holdingCount ? [item] : [];
}

function drawHoldings(listed, nodes) {
  const { holdings } = listed;
  return [holdings.length === 0 ? 'nothing'
    : el('ul', {}, ...holdings.map(drawHolding), ...drawMore(listed, holdings.length, nodes))];
}

function matches({ session, holdings }, text) {
  const fields = holdings.flatMap(({ name, nameEncoding, client, clientEncoding }) =>
    [pieces(name, nameEncoding).join(''), pieces(client ?? '', clientEncoding).join('')]);
  return [String(session), ...fields].some((field) => field.includes(text));
}

function note(page, picture, { lock }) {
  if (lock) {
    return `Only the holders of the lock ${lock} are listed, and only that lock.`;
  }
  if (page?.unsearched) {
    return `Of ${number(page.unsearched)} more, only the first ten locks and keys were searched.`;
  }
  const count = reporter(picture.status)?.sessions;
  const where = picture.status?.sets ? ` in ${picture.status.group}` : '';
  return count === undefined ? '' : `Open${where}: ${number(count)}.`;
}

export const SESSIONS = {
  name: 'sessions', path: '/api/v1/sessions', role: 'admin', polls: false, hasPrefix: false, field: 'sessions',
  id: ({ session }) => session, note, matches, isCut: ({ holdings, holdingCount }) => holdingCount > holdings.length,
  columns: [
    { title: 'session', of: ({ session }) => String(session) },
    { title: 'holds', of: (session) => ({ ...session, idleMs: undefined }), draw: drawHoldings },
    { title: 'idle', of: ({ idleMs }) => duration(idleMs) },
    { title: 'time to live', of: ({ ttlMs }) => duration(ttlMs) },
  ],
};
