// The list of projections, from the keys in which they save their offsets (see ProjectionRecord).

import { stored } from './dom.mjs';
import { ROWS } from './listing.mjs';
import { withQuery } from './nodes.mjs';
import { dateAndTime, duration } from './text.mjs';

const PROGRESS = 'balsa-projections/';
const INSTANCES = 'balsa-projection-instances/';

const keys = (prefix, limit, next) => withQuery('/api/v1/kv', { prefix, limit, next });

export const hasProjections = async (nodes) => (await nodes.ask(keys(PROGRESS, 1))).entries.length > 0;

/** Returns `running` or `failing` by the key of each living instance. */
async function readInstances(ask) {
  const states = new Map();
  let page = null;
  do {
    page = await ask(keys(INSTANCES, 500, page?.next));
    page.entries.forEach(({ key, value }) => states.set(key, value === 'failing' ? value : 'running'));
  } while (page.next);
  return states;
}

/** Any client may write these keys, so this returns null for a value that is not a projection's. */
function parsed(value) {
  try {
    const record = JSON.parse(value);
    return typeof record.paused === 'boolean' && typeof record.owner === 'string' ? record : null;
  } catch {
    return null;
  }
}

function projection({ key, keyEncoding, value }, instances) {
  const [name, ...rest] = keyEncoding ? [key] : key.slice(PROGRESS.length).split('/')
    .map((part) => part.replace(/%2[5F]/g, decodeURIComponent));
  const record = parsed(value);
  const state = !record ? 'not a projection'
    : record.paused ? 'paused' : instances.get(INSTANCES + record.owner) ?? 'not running';
  return { id: key, name: [name, keyEncoding], key: rest.join('/'), state, reached: record?.reached ?? {} };
}

async function read(ask, cursor) {
  const { entries, next } = await ask(keys(PROGRESS, ROWS, cursor));
  const instances = await readInstances(ask);
  return { items: entries.map((entry) => projection(entry, instances)), next };
}

const known = (ms, text) => (typeof ms === 'number' ? text(ms) : '–');

export const PROJECTIONS = {
  name: 'projections', role: 'read', polls: true, field: 'items', coversCluster: true, id: ({ id }) => id, read,
  note: () => 'The lag is the age of the last handled event when its offset was saved.',
  columns: [
    { title: 'name', of: ({ name }) => name, draw: (name) => [stored(...name)] },
    { title: 'key', of: ({ key }) => key, draw: (key) => [stored(key)] },
    { title: 'state', of: ({ state }) => state },
    {
      title: 'offset', of: ({ reached }) => reached.offset ?? null,
      draw: (offset) => [typeof offset === 'string' ? stored(offset) : '–'],
    },
    { title: 'saved', of: ({ reached }) => known(reached.savedAt, dateAndTime) },
    { title: 'lag', of: ({ reached }) => known(reached.lag, (ms) => (ms < 1000 ? `${ms} ms` : duration(ms))) },
  ],
};
