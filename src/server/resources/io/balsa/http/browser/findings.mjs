// The findings of `diagnose` with their next steps. Without a diagnosis, the alarms that nodes raise stand in for them.

import { byId, el, redraw, say } from './dom.mjs';
import { duration, timeOfDay } from './text.mjs';
import { ofShards } from './words.mjs';

const AGAIN_MS = 5000;

/** A node waits some seconds for a silent member. */
const DIAGNOSIS_MS = 20000;

const CRITICAL = ['no-quorum', 'no-leader', 'node-down'];

/** Returns each alarm once, with the nodes that raise it in the same words; the critical ones first. */
export function raised(picture) {
  const found = new Map();
  for (const { id, alarms } of picture.servers()) {
    for (const alarm of alarms) {
      const key = JSON.stringify(alarm);
      found.set(key, { ...alarm, nodes: [...(found.get(key)?.nodes ?? []), id] });
    }
  }
  return [...found.values()].sort((one, other) => other.critical - one.critical);
}

/** Returns a text that changes when a diagnosis is out of date. */
function situation(picture) {
  const servers = picture.servers().map(({ id, up, alarms }) => [id, up, alarms.map(({ name }) => name)]);
  const shards = ofShards(picture).filter(([mood]) => mood !== 'unknown');
  return JSON.stringify([picture.leader()?.id, servers, shards]);
}

/** The newest diagnosis of a running cluster. Needs no browser. */
export class Diagnosis {
  constructor(nodes, told) {
    Object.assign(this, { nodes, told, report: null, failure: null, asking: false, about: null, at: 0 });
  }

  /** Asks again if the cluster has changed, or some seconds have passed. */
  async keepUp(picture, now) {
    const about = situation(picture);
    if (this.asking || (about === this.about && now < this.at + AGAIN_MS)) {
      return;
    }
    this.asking = true;
    const outcome = await this.nodes.ask('/api/v1/diagnosis', { timeout: DIAGNOSIS_MS })
      .then((report) => ({ report, failure: null }), (failure) => ({ report: null, failure }));
    Object.assign(this, outcome, { asking: false, about, at: Date.now() });
    this.told();
  }

  /** Returns the findings to show, a verdict on them, and whether they are stale, or else a current diagnosis. */
  shown(picture, now) {
    const alarms = raised(picture);
    if (!this.report) {
      const verdict = this.failure
        ? `There is no diagnosis. ${this.failure.message}. Next: run bin/client.sh diagnose.`
        : 'Looking for problems…';
      return { ...ofAlarms(alarms), verdict };
    }
    const critical = CRITICAL.concat(alarms.filter((alarm) => alarm.critical).map(({ name }) => name),
      picture.shards?.all.flatMap((shard) => shard.alarms) ?? []);
    const findings = this.report.findings.map((one) => ({ ...one, critical: critical.includes(one.kind) }));
    const stale = this.about !== situation(picture) || now > this.at + DIAGNOSIS_MS;
    const count = ['Nothing looks wrong', 'One thing looks wrong'][findings.length]
      ?? `${findings.length} things look wrong, the worst first`;
    const time = timeOfDay(this.at);
    const verdict = stale ? `Looking again. The last look was at ${time}.` : `${count} (${time}).`;
    return { findings, stale, isCurrent: !stale, verdict };
  }
}

/** Returns alarms in the form of `Diagnosis.shown`, for a moment of the past. */
export function ofAlarms(alarms) {
  const findings = alarms.map(({ name, critical, problem, nextStep, nodes }) =>
    ({ kind: name, critical, where: nodes.join(', '), what: problem, next: nextStep }));
  return { findings, stale: false, verdict: '' };
}

/** Leaves unchanged findings alone, so that a command in them can be selected and copied. */
export function drawFindings({ findings, stale, verdict }) {
  const list = byId('raised');
  byId('findings').hidden = findings.length === 0 && !verdict;
  byId('findings').toggleAttribute('data-stale', stale);
  say(byId('verdict'), verdict);
  redraw(list, findings.map((one) => ({ ...one, sinceMs: undefined })), ({ kind, critical, where, what, next }) =>
    el('li', { class: critical ? 'critical' : 'warning' },
      el('b', {}, kind), ` on ${where}`, el('span', { class: 'since' }), `: ${what}`,
      el('p', {}, el('b', {}, 'Next: '), next)));
  list.querySelectorAll('.since').forEach((since, i) =>
    say(since, findings[i].sinceMs ? ` for ${duration(findings[i].sinceMs)}` : ''));
}
