// The persistence ids in the journal of Pekko Persistence, and the records of one: its state, snapshots and events.

import { el, stored } from './dom.mjs';
import { LISTED_BYTES, drawValue } from './keys.mjs';
import { withQuery } from './nodes.mjs';
import { bytes, dateAndTime } from './text.mjs';
import { number } from './words.mjs';

export const hasJournal = (status) =>
  status?.nodes.some(({ versions }) => versions?.some(({ machine }) => machine === 'journal'));

/**
 * Reads the next items of each kind that has more. A kind has a `query` with its `body`, the `field` of the reply, the
 * parameter `from` which the query continues, and the `key` of an item that goes there.
 *
 * @param cursor the last key of each kind that has more; absent for the first page
 */
async function readKinds(kinds, id, ask, cursor) {
  const open = Object.entries(kinds).filter(([kind]) => !cursor || kind in cursor);
  const parts = await Promise.all(open.map(async ([kind, { query, body, field, from, key, mayFail }]) => {
    const json = { ...body, id, [from]: cursor?.[kind] };
    const { reply, failure } = await ask(`/api/v1/queries/${query}?machine=journal`, json)
      .catch((refusal) => (mayFail ? { failure: refusal } : Promise.reject(refusal)));
    const items = reply?.[field].map((item) => ({ ...item, kind })) ?? [];
    return { items, failure, next: reply?.more && items.length ? [[kind, items.at(-1)[key]]] : [] };
  }));
  const next = parts.flatMap((part) => part.next);
  return {
    items: parts.flatMap(({ items }) => items), next: next.length > 0 && Object.fromEntries(next),
    failure: parts.find(({ failure }) => failure)?.failure,
  };
}

const IDS = { query: 'ListIds', field: 'ids', from: 'after', key: 'id' };
const EVENTS = { query: 'ShowEvents', field: 'events', from: 'after', key: 'sequenceNr' };
const STATES = { body: { of: 'STATES' } };

/** Version 1 of the journal refuses this query. */
const SNAPSHOTS = { query: 'ShowSnapshots', field: 'snapshots', from: 'before', key: 'sequenceNr', mayFail: true };

export const ENTITIES = {
  name: 'entities', one: 'entity', role: 'read', polls: true, field: 'items', coversCluster: true,
  id: ({ kind, id }) => `${kind} ${id}`, note: () => '',
  read: (ask, cursor) => readKinds({ events: IDS, 'durable state': { ...IDS, ...STATES } }, undefined, ask, cursor),
  columns: [
    {
      title: 'persistence id', of: ({ id }) => id,
      draw: (id) => [el('a', { href: withQuery('#/records', { prefix: id }) }, stored(id))],
    },
    { title: 'has', of: ({ kind }) => kind },
    { title: 'highest number', of: ({ highest }) => number(highest) },
  ],
};

/** The journal sends only the beginning of a large value. */
function drawData([key, value]) {
  if (!value) {
    return ['deleted'];
  }
  const whole = { value: value.data, encoding: value.encoding === 'base64' };
  const sent = bytes(whole.value, whole.encoding).length;
  const cut = whole.value.length > LISTED_BYTES && { value: whole.value.slice(0, LISTED_BYTES), valueBytes: sent };
  return drawValue({ key, ...whole, ...cut, isPart: sent < value.size }, null, async () => whole);
}

const nameOf = ({ kind, sequenceNr }) => `${kind} ${number(sequenceNr)}`;

export const RECORDS = {
  name: 'records', role: 'read', polls: false, field: 'items', coversCluster: true, under: ENTITIES,
  hasPrefix: true, sought: 'Persistence id', id: nameOf,
  note: (page) => (page?.failure ? `The snapshots cannot be read. ${page.failure.message}.` : ''),
  read: (ask, cursor, id) =>
    readKinds({ 'durable state': { ...EVENTS, ...STATES }, snapshot: SNAPSHOTS, event: EVENTS }, id, ask, cursor),
  columns: [
    { title: 'record', of: nameOf },
    { title: 'time', of: ({ time }) => dateAndTime(time) },
    { title: 'tags', of: ({ tags = [] }) => tags, draw: (tags) => tags.flatMap((tag) => [stored(tag), ' ']) },
    { title: 'manifest', of: ({ value }) => value?.manifest ?? '', draw: (text) => [text ? stored(text) : '–'] },
    { title: 'data', of: (record) => [nameOf(record), record.value], draw: drawData },
  ],
};
