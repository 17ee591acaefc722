// What the overview says about sets of shards: a row for each set, and the use of the quotas that all groups share.

import { byId, el, redraw } from './dom.mjs';
import { setOf } from './shards.mjs';
import { size } from './text.mjs';
import { number } from './words.mjs';

/** A rate covers this time, because the reports of the shards reach a node in steps. */
const RATE_MS = 6000;

const TITLES = ['shards', 'leaders', 'size', 'version', 'writes/s'];

const sum = (numbers) => numbers.reduce((total, one) => total + one, 0);

/** Follows how fast the logs of the shards grow. Needs no browser. */
export class Growth {
  samples = [];

  /** Takes the reports of the leaders, and returns the entries per second of each shard that has reported before. */
  rates(reports, t) {
    this.samples = this.samples.filter((sample) => sample.t >= t - RATE_MS && sample.t < t);
    const rates = reports.flatMap(({ group, applied, replaying }) => {
      const first = this.samples.find((sample) => sample.applied.has(group));
      return first && !replaying
        ? [{ group, rate: (Math.max(0, applied - first.applied.get(group)) * 1000) / (t - first.t) }] : [];
    });
    // A leader that replays its log applies old entries, which are no writes.
    const current = reports.filter(({ replaying }) => !replaying);
    this.samples.push({ t, applied: new Map(current.map(({ group, applied }) => [group, applied])) });
    return rates;
  }
}

/** Counts how often each value occurs, in the order of the values. */
function tally(values) {
  const counts = new Map();
  values.forEach((value) => counts.set(value, (counts.get(value) ?? 0) + 1));
  return [...counts].sort(([one], [other]) => String(one).localeCompare(String(other), 'en', { numeric: true }));
}

function leaders(shards) {
  const led = tally(shards.map(({ leader }) => leader).filter(Boolean)).map(([node, count]) => `${node}: ${count}`);
  const without = shards.filter(({ leader }) => !leader).length;
  return [...(without ? [`${without} without a leader`] : []), ...led].join(', ');
}

/** Only a leader reports the size of its shard. */
function stored(shards) {
  const led = shards.filter(({ leader }) => leader);
  const bytes = size(sum(led.map(({ usedBytes }) => usedBytes)));
  return led.length === shards.length ? bytes : led.length ? `at least ${bytes}` : '–';
}

function version(reports) {
  const counts = tally(reports.map((report) => report.version).filter(Boolean));
  return counts.map(([one, count]) => (counts.length > 1 ? `${one} in ${count}` : one)).join(', ') || '–';
}

const total = (rates) => (rates.length ? number(sum(rates)) : '–');

function row(name, { shards, reports = [] }, rates) {
  const own = (all) => all.filter((one) => setOf(one) === name);
  return {
    name,
    lacksLeader: own(shards).some(({ leader }) => !leader),
    cells: [number(own(shards).length), leaders(own(shards)), stored(own(shards)), version(own(reports)),
      total(own(rates).map(({ rate }) => rate))],
  };
}

/** Returns what the shards on each node take of one of its quotas. */
function uses({ shards, reports = [], limits = [] }, field) {
  const sizes = new Map(reports.map((report) => [report.group, report[field]]));
  return limits.map(({ node, [field]: quotaBytes }) => {
    const own = shards.filter(({ nodes }) => nodes.includes(node)).map(({ group }) => sizes.get(group));
    return { node, usedBytes: sum(own.map((bytes) => bytes ?? 0)), quotaBytes, isPartial: own.includes(undefined) };
  });
}

/**
 * Returns what the overview shows of the shards. The time line keeps this, because the whole list may be large.
 *
 * @param list the answer of /api/v1/shards
 * @param rates of a `Growth`
 */
export function summary(list, rates) {
  return {
    sets: [...new Set(list.shards.map(setOf))].map((name) => row(name, list, rates)),
    rate: total(rates.map(({ rate }) => rate)),
    heap: uses(list, 'heapBytes'),
    disk: uses(list, 'diskBytes'),
  };
}

function drawRow({ name, lacksLeader, cells }) {
  return el('tr', { class: lacksLeader ? 'leaderless' : null },
    el('th', { scope: 'row' }, el('a', { href: '#/shards' }, name)),
    ...cells.map((text, i) => el('td', { 'data-label': TITLES[i] }, text)));
}

export function drawSets(sets) {
  byId('sets').hidden = sets.length === 0;
  redraw(byId('set-rows'), sets, drawRow);
}
