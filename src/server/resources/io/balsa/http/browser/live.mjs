// Watches a running cluster: asks one node for the state of all, and reads the events of every node within reach.

import { Events, translated } from './events.mjs';
import { LOCKS } from './locks.mjs';
import { termAt } from './log.mjs';
import { isDenied } from './nodes.mjs';
import { covered, within } from './scopes.mjs';

const STATUS_MS = 400;
const LOG_MS = 800;
const SHARDS_MS = 1000;
const LOAD_MS = 2000;
const DIRECTORY_MS = 5000;
const MOST_LOCKS = 20;

/** Clusters with older nodes use a lower format level, and have no locks. */
const LEVEL_WITH_LOCKS = 3;

const TIMEOUT_MS = 1800;

/** When no node has reported in time, the nodes or the network may only be slow. */
const PATIENT_MS = 6000;

/** The age up to which a status is current, and the wait for one after which the nodes count as silent. */
const CURRENT_MS = 2500;
const SILENT_MS = 4000;

/** How long a request for the status waits for the events before it. The first ones are a node's whole history. */
const EVENTS_MS = 150;
const FIRST_EVENTS_MS = 1000;

const PAGES = 3;
export const WINDOW = 40;

const ROUTE = 'route="/api/v1/(?:kv/\\{key\\}|commands)"';
const LATENCY = new RegExp(`^raft_http_requests_seconds_(count|sum)\\{[^}]*${ROUTE}[^}]*\\} (\\S+)$`);

/** Returns the number of answered client requests and their total time, from the metrics of a node. */
export function requests(exposition) {
  const found = { count: 0, sum: 0 };
  exposition.split('\n').forEach((line) => {
    const [, what, value] = LATENCY.exec(line) ?? [];
    if (what) {
      found[what] += Number(value);
    }
  });
  return found;
}

const described = ({ kind, command }) => (kind === 'command' ? command : `${kind} ${command}`.trim());

const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other);

const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

export class Live {
  /**
   * @param tape stores the events
   * @param nodes sends the requests
   * @param told is called when there is something new to draw
   */
  constructor(tape, nodes, told) {
    Object.assign(this, { tape, nodes, told, cluster: '', group: '', timeout: 1000, trouble: '' });
    Object.assign(this, { refused: false, failed: false, answered: null, unansweredSince: null, source: '' });
    Object.assign(this, { events: new Events(nodes), locksSeen: null, locksAt: 0, read: new Map(), loads: new Map() });
  }

  /**
   * @param isShown returns true while the overview can be seen, which alone shows logs, locks and rates
   */
  async start(isShown) {
    await this.attempt(() => this.status());
    this.every(STATUS_MS, () => this.status());
    this.every(DIRECTORY_MS, () => this.look());
    this.every(SHARDS_MS, () => this.shards());
    this.every(LOAD_MS, () => this.health());
    this.every(LOG_MS, () => isShown() && this.logs());
    this.every(LOAD_MS, () => (isShown() ? this.load() : this.loads.clear()));
    this.every(LOAD_MS, () => isShown() && this.locks());
  }

  /**
   * Returns how well the page knows the status. The nodes count as silent only while the page asks in vain: a browser
   * lets a hidden tab ask only once a minute.
   */
  contact(now) {
    const waited = now - (this.unansweredSince ?? now);
    return {
      refused: this.refused, hasToken: this.nodes.token !== '', silentMs: waited > SILENT_MS ? waited : 0,
      isCurrent: this.answered !== null && !this.failed && now - this.answered <= CURRENT_MS,
    };
  }

  async attempt(work) {
    try {
      await work();
    } catch (failure) {
      this.trouble = String(failure?.message ?? failure);
    }
    this.told();
  }

  async every(ms, work) {
    for (;;) {
      await this.attempt(work);
      await pause(ms);
    }
  }

  /** Reads the HTTP addresses of the members. */
  async look() {
    const { body: directory, address } = await this.nodes.answer('/api/v1/directory').catch(() => ({}));
    if (directory) {
      const { clusterId: cluster, group, electionTimeoutMax: timeout, keyValues } = directory;
      Object.assign(this, { cluster, group, timeout, keyValues });
      this.nodes.addresses = new Map(Object.entries(directory.http).filter(([, known]) => known));
      if (!this.nodes.addresses.has(directory.node) || address === this.nodes.home) {
        this.nodes.addresses.set(directory.node, address);
      }
    }
  }

  /**
   * Reads the events, and then the status. The tape gets both at once, so that its newest picture is always that of one
   * status: the newer events of some nodes beside the older state of others would show a cluster that never was.
   */
  async status() {
    const looked = this.nodes.addresses.size ? Promise.resolve() : this.look();
    await Promise.race([looked.then(() => this.events.poll()), pause(this.answered ? EVENTS_MS : FIRST_EVENTS_MS)]);
    const earlier = this.events.waiting.length;
    const asked = Date.now();
    const timeout = this.contact(asked).silentMs ? PATIENT_MS : TIMEOUT_MS;
    this.unansweredSince ??= asked;
    const { body, address } = await this.nodes.answer('/api/v1/status', { timeout, isProbe: true }).catch((failure) => {
      Object.assign(this, { refused: isDenied(failure), failed: true });
      this.unansweredSince = this.refused ? null : this.unansweredSince;
      throw failure;
    });
    const t = Date.now();
    Object.assign(this, { trouble: '', refused: false, failed: false, answered: t, unansweredSince: null });
    this.source = address;
    this.events.take(earlier).forEach((data) => this.heard(data));
    this.compare(body, t);
    this.tape.push({ event: 'status', status: { ...body, keyValues: this.keyValues }, asked, t });
    if (body.quorum !== 'ok') {
      this.nodes.turnFrom(address); // a node that hears no majority may be cut off, and others may know more
    }
  }

  heard(data) {
    const known = this.tape.head.nodes.get(data.node);
    const role = known && known.up !== false ? known.role : 'Unknown';
    this.tape.push({ ...translated(data.event, data, role), t: data.t });
  }

  /** Records what has happened to the nodes since the last status. */
  compare(status, t) {
    for (const node of status.nodes) {
      const before = this.tape.head.status?.nodes.find(({ id }) => id === node.id);
      if (before && before.reachable !== node.reachable) {
        const reason = node.reachable ? 'answers again' : 'does not answer any more';
        this.tape.push({ event: 'gone', node: node.id, reason, t });
      }
      if (node.reachable && node.last < this.tape.head.nodes.get(node.id)?.durable) {
        this.dropped(node.id, node.last + 1, t);
      }
    }
  }

  dropped(node, from, t) {
    const { role, term } = this.tape.head.server(node);
    this.tape.push({ event: 'truncate', node, role, term, from, last: { index: from - 1 }, t, live: true });
  }

  /** Reads the newest entries of all logs that have changed. */
  async logs() {
    const changed = this.tape.head.servers().filter((server) =>
      server.up && this.read.get(server.id) !== `${server.last} ${server.term}`);
    await Promise.all(changed.map((server) => this.log(server).catch(() => {})));
  }

  async log({ id, last, term }) {
    const entries = [];
    let from = Math.max(1, last - WINDOW + 1);
    for (let page = 0; page < PAGES && from <= last; page++) {
      const path = `/api/v1/log?node=${encodeURIComponent(id)}&from=${from}&limit=${last - from + 1}`;
      const part = (await this.nodes.ask(path)).entries;
      entries.push(...part);
      from = part.length ? part[part.length - 1].index + 1 : last + 1;
    }
    const known = this.tape.head.server(id).log;
    const other = entries.find((entry) => ![0, entry.term].includes(termAt(known, entry.index)));
    if (other) {
      this.dropped(id, other.index, Date.now());
    }
    entries.forEach((entry) => this.tape.note(entry.index, entry.term, described(entry)));
    const spans = entries.map(({ index, term: of }) => ({ from: index, to: index, term: of }));
    this.tape.push({ event: 'log', of: id, entries: spans, t: Date.now() });
    this.read.set(id, `${last} ${term}`);
  }

  /** Reads which checks of its health each node fails. */
  async health() {
    await Promise.all([...this.nodes.addresses].map(async ([of, address]) => {
      const health = await this.nodes.send(address, '/health', AbortSignal.timeout(PATIENT_MS))
        .then((answer) => answer.json()).catch(() => null);
      const failing = health?.checks?.filter(({ ok }) => !ok) ?? [];
      const server = this.tape.head.nodes.get(of);
      if (server && (!isSame(server.failing, failing) || (health?.checks && server.full))) {
        this.tape.push({ event: 'health', of, failing, t: Date.now() });
      }
    }));
  }

  /** Reads the first locks that are in use in any group. */
  async locks() {
    const { status } = this.tape.head;
    if (!status || status.formatLevel < LEVEL_WITH_LOCKS) {
      return;
    }
    const scopes = covered(LOCKS, '', status);
    const pages = await Promise.all(scopes.map((scope) =>
      this.nodes.ask(within(scope, `${LOCKS.path}?limit=${MOST_LOCKS}`))
        .catch((failure) => (failure.status === 501 ? { locks: [] } : null)))); // a program may run nodes without them
    const unread = scopes.filter((scope, i) => !pages[i]);
    const known = this.tape.head.locks.list;
    const all = scopes.flatMap((scope, i) =>
      pages[i]?.locks.map((lock) => ({ ...lock, scope })) ?? known.filter((lock) => lock.scope === scope));
    const more = all.length > MOST_LOCKS || pages.some((page) => page?.next);
    const locks = { list: all.slice(0, MOST_LOCKS), more, unread };
    this.locksAt = Date.now();
    if (!isSame(locks, this.locksSeen)) {
      this.locksSeen = locks;
      this.tape.push({ event: 'locks', locks, t: this.locksAt });
    }
  }

  /** Reads the shards, if the cluster has or had some. A node before 1.3.0 lists no sets. */
  async shards() {
    const { status, shards: before } = this.tape.head;
    if (status?.shards || before) {
      const { shards, sets, fullest } = await this.nodes.ask('/api/v1/shards');
      const read = shards.map(({ group, leader, missing, alarms, obstacle }) =>
        ({ group, leader, missing, alarms, obstacle }));
      const all = isSame(read, before?.all) ? before.all : read; // the tape keeps an unchanged list once
      this.tape.push({ event: 'shards', shards: sets?.length ? { all, sets, fullest } : null, t: Date.now() });
    }
  }

  /** Reads the rate of client requests in the last seconds, from all nodes that the browser reaches. */
  async load() {
    let count = 0;
    let sum = 0;
    let span = 0;
    await Promise.all(this.events.reached().map(async (address) => {
      const now = { ...requests(await this.nodes.text(address, '/metrics')), t: performance.now() };
      const before = this.loads.get(address);
      this.loads.set(address, now);
      if (before && now.count >= before.count) {
        count += now.count - before.count;
        sum += now.sum - before.sum;
        span = Math.max(span, (now.t - before.t) / 1000);
      }
    }));
    if (span > 0) {
      const load = { rate: count / span, mean: count ? (sum * 1000) / count : null };
      this.tape.push({ event: 'load', load, t: Date.now() });
    }
  }
}
