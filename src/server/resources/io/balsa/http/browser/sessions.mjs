// The list of sessions with what they hold. Their ids are secrets, so only administrators get it. The audit log
// records each request for it, so the page reads it only when asked.

import { el, stored } from './dom.mjs';
import { duration } from './text.mjs';
import { reporter } from './usage.mjs';
import { number } from './words.mjs';

const KINDS = { lock: 'lock', wait: 'waits for', key: 'key' };

function drawHolding({ kind, name, nameEncoding, fence, client, clientEncoding }) {
  return el('li', {}, `${KINDS[kind] ?? kind} `, stored(name, nameEncoding), fence ? `, fence ${number(fence)}` : null,
    ...(client ? [', as ', stored(client, clientEncoding)] : []));
}

function drawHoldings({ holdings, holdingCount }) {
  const rest = holdingCount - holdings.length;
  const more = rest > 0 ? el('li', {}, `and ${number(rest)} more`) : null;
  return [holdingCount === 0 ? 'nothing' : el('ul', {}, ...holdings.map(drawHolding), more)];
}

function note(page, picture) {
  const count = reporter(picture.status)?.sessions;
  const where = picture.status?.sets ? ` in ${picture.status.group}` : '';
  return count === undefined ? '' : `Open now${where}: ${number(count)}.`;
}

export const SESSIONS = {
  name: 'sessions', path: '/api/v1/sessions', role: 'admin', polls: false, hasPrefix: false, field: 'sessions',
  id: ({ session }) => session, note,
  columns: [
    { title: 'session', of: ({ session }) => String(session) },
    { title: 'holds', of: ({ holdings, holdingCount }) => ({ holdings, holdingCount }), draw: drawHoldings },
    { title: 'idle', of: ({ idleMs }) => duration(idleMs) },
    { title: 'time to live', of: ({ ttlMs }) => duration(ttlMs) },
  ],
};
