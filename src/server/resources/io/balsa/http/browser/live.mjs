// Watches a running cluster: asks one node for the state of all, and reads the events of every node within reach.

import { termAt } from './log.mjs';
import { isDenied } from './nodes.mjs';

const STATUS_MS = 400;
const LOG_MS = 800;
const LOAD_MS = 2000;
const DIRECTORY_MS = 5000;
const MOST_LOCKS = 20;

/** Clusters with older nodes use a lower format level, and have no locks. */
const LEVEL_WITH_LOCKS = 3;

const TIMEOUT_MS = 1800;

/** When no node has reported in time, the nodes or the network may only be slow. */
const PATIENT_MS = 6000;

const PAGES = 3;
export const WINDOW = 40;
const NEVER = '0-0';

const ROUTE = 'route="/api/v1/(?:kv/\\{key\\}|commands)"';
const LATENCY = new RegExp(`^raft_http_requests_seconds_(count|sum)\\{[^}]*${ROUTE}[^}]*\\} (\\S+)$`);

/** Translates an event of the HTTP API into one with the names of trace.md. */
export function translated(name, data, role) {
  const event = { node: data.node, role: role ?? 'Unknown', term: data.term, live: true };
  const election = (what) => ({ ...event, event: 'election', what, reason: data.reason });
  switch (name) {
    case 'stateChanged':
      return { ...event, event: 'role', role: data.to, from: data.from, to: data.to, reason: data.reason };
    case 'leaderChanged': return { ...event, event: 'leader', leader: data.leader };
    case 'commitAdvanced': return { ...event, event: 'commit', last: data.last };
    case 'membershipChanged': return { ...event, event: 'members', ...data.configuration };
    case 'snapshotTaken': return { ...event, event: 'snapshot', what: 'taken', last: data.last };
    case 'snapshotInstalled': return { ...event, event: 'snapshot', what: 'installed', last: data.last };
    case 'electionStarted': return election('started');
    case 'electionWon': return election('won');
    case 'electionLost': return election('lost');
    case 'peerSilent': return { ...event, event: 'peer', peer: data.peer, what: 'silent' };
    case 'peerHeard': return { ...event, event: 'peer', peer: data.peer, what: 'heard' };
    case 'heartbeatUnanswered':
      return { ...event, event: 'heartbeat', peer: data.follower, what: 'unanswered', silence: data.silence };
    case 'heartbeatLate':
      return { ...event, event: 'heartbeat', peer: data.leader, what: 'late', silence: data.silence };
    case 'storageFull': return { ...event, event: 'storage', full: data.full };
    default: return { ...event, event: name };
  }
}

/** Parses a stream of server-sent events. */
export class Stream {
  rest = '';

  take(text) {
    const blocks = (this.rest + text).split('\n\n');
    this.rest = blocks.pop();
    return blocks.map(Stream.block).filter((block) => block.event && block.data);
  }

  static block(text) {
    const block = {};
    text.split('\n').forEach((line) => {
      const [, field, value] = /^(\w+): ?(.*)$/.exec(line) ?? [];
      if (field) {
        block[field] = value;
      }
    });
    return block;
  }
}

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

/**
 * Estimates how far the clock of a node is from ours. The event with the shortest time between its own time and its
 * arrival is the best estimate.
 */
export class Clock {
  offset = Infinity;

  /** Returns when an event happened, by our clock. */
  happened(time, now) {
    const then = Date.parse(time);
    this.offset = Math.min(this.offset, now - then);
    return then + this.offset;
  }
}

const described = ({ kind, command }) => (kind === 'command' ? command : `${kind} ${command}`.trim());

const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

export class Live {
  /**
   * @param tape stores the events
   * @param nodes sends the requests
   * @param told is called when there is something new to draw
   */
  constructor(tape, nodes, told) {
    Object.assign(this, { tape, nodes, told, cluster: '', group: '', timeout: 1000, trouble: '' });
    Object.assign(this, { remembers: false, refused: false, answered: Date.now(), formatLevel: 0 });
    Object.assign(this, { hasLocks: true, locksSeen: '[]' });
    this.direct = new Map();
    this.places = new Map();
    this.clocks = new Map();
    this.read = new Map();
    this.loads = new Map();
  }

  /**
   * @param isShown returns true while the overview can be seen, which alone shows logs, locks and rates
   */
  async start(isShown) {
    await this.look();
    this.every(STATUS_MS, () => this.status());
    this.every(DIRECTORY_MS, () => this.look());
    this.every(LOAD_MS, () => this.admissions());
    this.every(LOG_MS, () => isShown() && this.logs());
    this.every(LOAD_MS, () => (isShown() ? this.load() : this.loads.clear()));
    this.every(LOAD_MS, () => isShown() && this.locks());
    this.every(LOAD_MS, () => isShown() && this.shards());
  }

  /** Returns for how many seconds no node has reported the status; 0 if one does. */
  silent() {
    const seconds = Math.floor((Date.now() - this.answered) / 1000);
    return seconds > 3 ? seconds : 0;
  }

  async every(ms, work) {
    for (;;) {
      try {
        await work();
      } catch (failure) {
        this.trouble = String(failure?.message ?? failure);
      }
      this.told();
      await pause(ms);
    }
  }

  /** Reads the HTTP addresses of the members. */
  async look() {
    const directory = await this.nodes.ask('/api/v1/directory').catch(() => null);
    if (directory) {
      Object.assign(this, {
        cluster: directory.clusterId, group: directory.group, timeout: directory.electionTimeoutMax,
      });
      this.nodes.addresses = new Map(Object.entries(directory.http).filter(([, address]) => address));
      if (!this.nodes.addresses.has(directory.node) || this.nodes.asking === this.nodes.home) {
        this.nodes.addresses.set(directory.node, this.nodes.asking);
      }
      if (!this.remembers) {
        this.remembers = true;
        await this.remember();
      }
      this.listenToAll();
    }
  }

  /** Reads the events that the nodes have stored before the page was opened, in the order of their clocks. */
  async remember() {
    const kept = await Promise.all([...this.nodes.addresses.values()].map(async (address) => {
      try {
        const { events } = JSON.parse(await this.nodes.text(address, '/api/v1/history', { timeout: 1000 }));
        this.places.set(address, events.length ? events[events.length - 1].id : NEVER);
        return events;
      } catch {
        return [];
      }
    }));
    kept.flat()
      .sort((one, other) => Date.parse(one.time) - Date.parse(other.time))
      .forEach((data) => this.heard(data.event, data, Math.min(Date.parse(data.time), Date.now())));
  }

  heard(name, data, t) {
    const known = this.tape.head.nodes.get(data.node);
    const role = known && known.up !== false ? known.role : 'Unknown';
    this.tape.push({ ...translated(name, data, role), t });
  }

  listenToAll() {
    for (const address of new Set(this.nodes.addresses.values())) {
      if (this.remembers && !this.direct.has(address)) {
        this.direct.set(address, false);
        this.listen(address);
      }
    }
  }

  async listen(address) {
    while ([...this.nodes.addresses.values()].includes(address)) {
      await this.stream(address).catch(() => {});
      if (this.direct.get(address)) {
        this.status().catch(() => {}); // the node may have failed: ask the others at once
      }
      this.direct.set(address, false);
      await pause(1000);
    }
    this.direct.delete(address);
  }

  async stream(address) {
    // Without a place the stream begins with new events. Stored ones would look as if they happened now.
    const place = this.places.get(address);
    const path = `/api/v1/events${place ? `?lastEventId=${encodeURIComponent(place)}` : ''}`;
    const answer = await this.nodes.send(address, path);
    if (!answer.ok) {
      return;
    }
    this.direct.set(address, true);
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    // A node has only so many streams. One that has failed must end before the page opens the next.
    await this.follow(address, reader).finally(() => reader.cancel().catch(() => {}));
  }

  async follow(address, reader) {
    const stream = new Stream();
    const clock = this.clocks.get(address) ?? new Clock();
    this.clocks.set(address, clock);
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      for (const { id, event, data } of stream.take(part.value)) {
        this.places.set(address, id);
        if (event !== 'reset') {
          const fields = JSON.parse(data);
          this.heard(event, fields, clock.happened(fields.time, Date.now()));
        }
      }
      this.told();
    }
  }

  async status() {
    const asked = Date.now();
    const timeout = this.silent() ? PATIENT_MS : TIMEOUT_MS;
    const status = await this.nodes.ask('/api/v1/status', { timeout }).catch((failure) => {
      this.refused = isDenied(failure);
      throw failure;
    });
    const t = Date.now();
    Object.assign(this, { formatLevel: status.formatLevel, trouble: '', refused: false, answered: t });
    for (const node of status.nodes) {
      const before = this.tape.head.nodes.get(node.id);
      if (before && before.up !== null && before.up !== node.reachable) {
        const reason = node.reachable ? 'answers again' : 'does not answer any more';
        this.tape.push({ event: 'gone', node: node.id, reason, t });
      }
      if (before && node.reachable && node.last < before.durable) {
        this.dropped(node.id, node.last + 1, t);
      }
    }
    this.tape.push({ event: 'status', status, asked, t });
    if (status.quorum !== 'ok') {
      this.nodes.turn(); // a node that hears no majority may be cut off, and others may know more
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

  /** Reads from each node's health why other members refuse it, if they do. */
  async admissions() {
    await Promise.all([...this.nodes.addresses].map(async ([of, address]) => {
      const health = await this.nodes.send(address, '/health', AbortSignal.timeout(TIMEOUT_MS))
        .then((answer) => answer.json()).catch(() => null);
      const refusal = health?.checks?.find(({ name, ok }) => name === 'admitted' && !ok)?.detail ?? null;
      if (health && this.tape.head.server(of).refusal !== refusal) {
        this.tape.push({ event: 'admission', of, refusal, t: Date.now() });
      }
    }));
  }

  /** Reads the first locks that are in use. */
  async locks() {
    if (!this.hasLocks || this.formatLevel < LEVEL_WITH_LOCKS || !this.tape.head.leader()) {
      return;
    }
    try {
      const { locks: list, next } = await this.nodes.ask(`/api/v1/locks?limit=${MOST_LOCKS}`);
      const seen = JSON.stringify(list);
      if (seen !== this.locksSeen) {
        this.locksSeen = seen;
        this.tape.push({ event: 'locks', locks: { list, more: next !== null }, t: Date.now() });
      }
    } catch (failure) {
      this.hasLocks = failure.status !== 501; // a program may run nodes without them
    }
  }

  /** Reads the sets, if the cluster has or had some. A node before 1.3.0 lists none. */
  async shards() {
    if (this.tape.head.status?.shards || this.tape.head.shards) {
      const { sets, fullest } = await this.nodes.ask('/api/v1/shards');
      this.tape.push({ event: 'shards', shards: sets?.length ? { sets, fullest } : null, t: Date.now() });
    }
  }

  /** Reads the rate of client requests in the last seconds, from all nodes that the browser reaches. */
  async load() {
    let count = 0;
    let sum = 0;
    let span = 0;
    const reached = [...this.direct].filter(([, open]) => open).map(([address]) => address);
    await Promise.all(reached.map(async (address) => {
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
