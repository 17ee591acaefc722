// The list of keys with their values and expiry, and the dialog with one whole value.

import { byId, el, say, stored } from './dom.mjs';
import { READ_MS } from './listing.mjs';
import { withQuery } from './nodes.mjs';
import { within } from './scopes.mjs';
import { bytes, duration, hex, lines, size } from './text.mjs';

export const LISTED_BYTES = 160;
const LISTED_BINARY_BYTES = 16;
const MAX_KEY_BYTES = 4096;

export function expiry({ ttlMs, endsWithSession }, { knowsExpiries }) {
  if (endsWithSession) {
    return 'with its session';
  }
  return ttlMs ? `in ${duration(Math.max(1000, ttlMs))}` : knowsExpiries ? 'never' : 'unknown';
}

/**
 * Reads an entry with its whole value. A path cannot name a binary key, so this lists one entry after the bytes just
 * before the key.
 */
export async function readWhole({ key, keyEncoding, scope }, nodes) {
  const before = [...bytes(key, keyEncoding)];
  const last = before.pop();
  if (last > 0) {
    before.push(last - 1, ...Array(MAX_KEY_BYTES - before.length - 1).fill(0xff));
  }
  const next = btoa(String.fromCharCode(...before)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  const path = within(scope, '/api/v1/kv');
  const { entries: [entry] } = await nodes.ask(withQuery(path, { limit: 1, next }), { timeout: READ_MS });
  if (entry?.key !== key || entry.keyEncoding !== keyEncoding) {
    throw new Error('The key is gone');
  }
  return entry;
}

let wanted = null;

async function showWhole(listed, nodes, read) {
  const turn = {};
  wanted = turn;
  byId('h-whole').replaceChildren(stored(listed.key, listed.keyEncoding));
  byId('value').textContent = '';
  say(byId('about'), 'Reading…');
  byId('whole').showModal();
  const [about, text, isHex = false] = await read(listed, nodes).then(({ value, encoding }) => {
    const all = bytes(value, encoding);
    const length = size(all.length);
    return encoding ? [`${length}, binary, in hexadecimal`, hex(all), true] : [length, lines(value)];
  }, (failure) => [`The value cannot be read. ${failure.message}.`, '']);
  if (wanted === turn) {
    say(byId('about'), about);
    byId('value').textContent = text;
    byId('value').classList.toggle('hex', isHex);
  }
}

/** Draws the beginning of a value, and a button that will `read` the rest. */
export function drawValue(entry, nodes, read = readWhole) {
  const { value, encoding, valueBytes, isPart } = entry;
  const all = bytes(value, encoding);
  const cut = valueBytes !== undefined || (encoding && all.length > LISTED_BINARY_BYTES);
  const shown = encoding ? el('code', {}, hex(all.slice(0, LISTED_BINARY_BYTES))) : stored(value);
  const open = () => el('button', { type: 'button', onclick: () => showWhole(entry, nodes, read) },
    `Show ${isPart ? 'the first' : 'all'} ${size(valueBytes ?? all.length)}`);
  return [encoding ? el('i', {}, 'binary ') : null, shown, cut ? '… ' : ' ',
    cut || value.includes('\n') ? open() : null];
}

export const KEYS = {
  name: 'keys', path: '/api/v1/kv', parameters: { maxValueBytes: LISTED_BYTES }, role: 'read', polls: true,
  hasPrefix: true, field: 'entries', id: ({ key, keyEncoding }) => `${keyEncoding} ${key}`, coversSets: true,
  ofKeyValues: true,
  note: () => '',
  columns: [
    { title: 'key', of: ({ key, keyEncoding }) => [key, keyEncoding], draw: (key) => [stored(...key)] },
    { title: 'value', of: (entry) => ({ ...entry, ttlMs: undefined }), draw: drawValue },
    { title: 'expires', of: expiry },
  ],
};
