// The state of a cluster at one moment, and how each event changes it. Needs no browser, so Node.js can test it.
//
// Events have the names and the fields of trace.md, but `t` in milliseconds. A page that watches a live cluster adds
// the answers of nodes, and the reader of traces adds `ended` where the trace of a node breaks off.

import { ANSWERS } from './answers.mjs';
import { cut, grown, termAt } from './log.mjs';

const MESSAGES = 24;
const SAMPLES = 40;
const SAMPLE_MS = 50;
const LATENCIES = 50;
const OPEN_APPENDS = 200;
const NO_LOCKS = { list: [], more: false };
const RPC = /^(AppendEntries|RequestVote|PreVote|InstallSnapshot|ReadIndex|TimeoutNow)(Response)?$/;

/** The nodes of a trace show a sign of life within this time. It also covers the difference between their clocks. */
export const TRACE_TIMEOUT_MS = 1000;

/** The age from which an answer that the page asks for every second or two is stale. */
export const STALE_MS = 6000;

function newServer(id) {
  return {
    id, role: 'Unknown', term: 0, vote: null, leader: null, up: null, why: '',
    last: 0, durable: 0, commit: 0, applied: 0, snapshot: 0, log: [], heard: null, behindSince: null, full: false,
    voter: true, state: null, told: false, answered: false, failing: [], endedAt: null, silent: [],
    alarms: [], contact: null,
  };
}

export class Picture {
  now = 0;
  nodes = new Map();
  messages = [];
  members = null;
  world = '';
  violation = '';
  commits = [];
  pending = [];
  latencies = [];
  load = null;
  shards = null;
  locks = NO_LOCKS;
  status = null;
  live = false;

  clone() {
    const copy = Object.assign(new Picture(), this);
    copy.nodes = new Map([...this.nodes].map(([id, server]) => [id, { ...server, silent: server.silent.slice() }]));
    copy.messages = this.messages.map((message) => ({ ...message }));
    copy.commits = this.commits.slice();
    copy.pending = this.pending.slice();
    copy.latencies = this.latencies.slice();
    return copy;
  }

  server(id) {
    if (!this.nodes.has(id)) {
      this.nodes.set(id, newServer(id));
      this.nodes = new Map([...this.nodes].sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true })));
    }
    return this.nodes.get(id);
  }

  /** Returns all servers in the order of their names. */
  servers() {
    return [...this.nodes.values()];
  }

  /** Returns the leader of the newest term, if there is one. */
  leader() {
    return this.servers()
      .filter((server) => server.role === 'Leader' && server.up !== false)
      .sort((one, other) => other.term - one.term)[0] ?? null;
  }

  /** Returns true if a server acts as the leader although there is one of a newer term. */
  isDeposed(server) {
    return server.role === 'Leader' && server.up !== false && server !== this.leader();
  }

  /** Returns true for a moment of a live cluster before its first status, of which only some events are known. */
  isPartial() {
    return this.live && !this.status;
  }

  /** Returns true if a stored answer, such as `shards`, is there and not stale. */
  isCurrent(answer) {
    return Boolean(answer) && this.now - answer.t <= STALE_MS;
  }

  /**
   * Returns the server with whose log the others are compared: the leader, or without one the most up-to-date server.
   */
  measure() {
    const upToDate = (one, other) =>
      termAt(other.log, other.last) - termAt(one.log, one.last) || other.last - one.last;
    return this.leader() ?? this.servers().sort(upToDate)[0] ?? null;
  }

  /** Returns true if the end of a server's log is known. For a live server that no node has heard yet, it is not. */
  isKnown(server) {
    return server.told || server.answered || server.last > 0;
  }

  /** Returns how many entries a server lacks at the end of its log, compared with `measure()`. */
  behind(server) {
    const measure = this.measure();
    return measure === null ? 0 : Math.max(0, measure.last - server.last);
  }

  /**
   * Returns for how many ms a server has not heard its leader; null when that is unknown. A live server reports it
   * itself, so that a slow answer to the page does not make it look silent.
   */
  silence(server, now) {
    return server.heard === null ? null : server.contact ?? Math.max(0, now - server.heard);
  }

  /** Returns true if an entry of a server is not in the log of `measure()`. */
  diverges(server, index) {
    const measure = this.measure();
    const own = termAt(server.log, index);
    const right = measure === null ? 0 : termAt(measure.log, index);
    return own !== 0 && (right === 0 ? index > measure.last : own !== right);
  }

  /** Returns the committed entries per second over the last seconds; null when they are unknown. */
  rate() {
    const recent = this.commits.filter((sample) => sample.t >= this.now - 5000);
    const first = recent[0];
    const last = recent[recent.length - 1];
    return recent.length > 1 && last.t > first.t ? ((last.index - first.index) * 1000) / (last.t - first.t) : null;
  }

  /**
   * Returns the milliseconds from the append on the leader to the commit, for the newest entries; null when unknown.
   */
  latency() {
    const sum = this.latencies.reduce((total, each) => total + each, 0);
    return this.latencies.length ? sum / this.latencies.length : null;
  }

  apply(event) {
    this.now = Math.max(this.now, event.t);
    const server = event.node !== undefined && event.role !== undefined ? this.server(event.node) : null;
    this.live ||= event.live === true;
    if (server) {
      this.enter(server, event.role, event.term);
      Object.assign(server, { told: true, up: event.role !== 'Stopped' });
    }
    const change = CHANGES[event.event];
    if (change) {
      change(this, server, event);
    }
    return this;
  }

  /**
   * Sets the role of a server. A killed leader reports no end, so a newer leader makes the role of an older one unknown
   * until that one acts again.
   */
  enter(server, role, term) {
    if (role === 'Leader' && (server.role !== role || server.term !== term)) {
      this.servers().filter((old) => old.role === 'Leader' && old.term < term)
        .forEach((old) => { old.role = 'Unknown'; });
    }
    Object.assign(server, { role, term, endedAt: null });
  }

  sample(index) {
    const last = this.commits[this.commits.length - 1];
    if (!last || (index >= last.index && this.now - last.t >= SAMPLE_MS)) {
      this.commits.push({ t: this.now, index });
      this.commits.splice(0, this.commits.length - SAMPLES);
    }
  }

  down(id, why) {
    Object.assign(this.server(id), { role: 'Stopped', up: false, why, heard: null, endedAt: null });
  }

  sent(from, to, message, received) {
    this.messages.push({ from, to, kind: message.kind, t: this.now, got: received ? this.now : null, lost: null });
    this.messages.splice(0, this.messages.length - MESSAGES);
  }

  underway(from, to, kind) {
    return this.messages.find((message) =>
      message.from === from && message.to === to && message.kind === kind && message.got === null && !message.lost);
  }

  /** Updates a peer without a trace of its own from the messages that it sends. */
  hearsay(id, message) {
    const peer = this.server(id);
    const term = message.kind === 'PreVote' ? message.term - 1 : message.term;
    const wasInFlight = peer.endedAt !== null && this.now < peer.endedAt + TRACE_TIMEOUT_MS;
    if (peer.told || wasInFlight || term === undefined || term < peer.term || message.kind === 'PreVoteResponse') {
      return;
    }
    const role = {
      AppendEntries: 'Leader', InstallSnapshot: 'Leader', TimeoutNow: 'Leader', RequestVote: 'Candidate',
      PreVote: 'PreCandidate', AppendEntriesResponse: 'Follower', InstallSnapshotResponse: 'Follower',
      ReadIndex: 'Follower', ReadIndexResponse: 'Leader',
    }[message.kind];
    this.enter(peer, role ?? (term > peer.term || peer.up === false ? 'Follower' : peer.role), term);
    peer.up = true;
    if (message.kind === 'AppendEntriesResponse' && message.match !== undefined) {
      Object.assign(peer, { durable: message.match, last: Math.max(peer.last, message.match) });
    }
    peer.commit = Math.max(peer.commit, message.commit ?? 0);
  }
}

const CHANGES = {
  started(picture, server, { last, votedFor }) {
    const known = termAt(server.log, last.index) === last.term;
    const own = { from: last.index, to: last.index, term: last.term };
    server.log = known || last.index === 0 ? cut(server.log, last.index + 1) : grown(cut(server.log, last.index), own);
    Object.assign(server, { last: last.index, durable: last.index, vote: votedFor ?? null, up: true, why: '' });
    Object.assign(server, { commit: 0, applied: 0, leader: null, heard: null, silent: [] });
  },

  role(picture, server, { from, to, term, reason }) {
    picture.enter(server, to, term);
    Object.assign(server, { why: reason ?? '', up: true }, from === 'Starting' && { silent: [], full: false });
    if (to !== 'Follower') {
      server.heard = null;
    }
  },

  ballot(picture, server, { votedFor }) {
    server.vote = votedFor ?? null;
  },

  send(picture, server, { node, to, message }) {
    if (RPC.test(message.kind)) {
      picture.server(to);
      picture.sent(node, to, message, false);
    }
  },

  receive(picture, server, { from, node, message }) {
    if (from === undefined || !RPC.test(message.kind)) {
      return;
    }
    const sent = picture.underway(from, node, message.kind);
    if (sent) {
      sent.got = picture.now;
    } else {
      picture.sent(from, node, message, true);
    }
    picture.hearsay(from, message);
    if ((message.kind === 'AppendEntries' || message.kind === 'InstallSnapshot') && message.term >= server.term) {
      Object.assign(server, { heard: picture.now, leader: from });
    }
  },

  lost(picture, server, { node, to, message, why }) {
    const sent = picture.underway(node, to, message.kind);
    if (sent) {
      sent.lost = why ?? 'lost';
    }
  },

  append(picture, server, { entries }) {
    for (const span of entries) {
      server.log = grown(server.log, span);
      server.last = span.to;
      if (server.role === 'Leader') {
        picture.pending.push({ to: span.to, t: picture.now, node: server.id });
      }
    }
    picture.pending.splice(0, picture.pending.length - OPEN_APPENDS);
  },

  truncate(picture, server, { from, last }) {
    server.log = cut(server.log, from);
    server.last = last?.index ?? from - 1;
    server.durable = Math.min(server.durable, server.last);
  },

  persisted(picture, server, { last }) {
    server.durable = last.index;
  },

  commit(picture, server, { last }) {
    server.commit = last.index;
    server.last = Math.max(server.last, last.index); // the page reads the log of a live node only now and then
    if (server.role !== 'Leader') {
      return;
    }
    picture.sample(last.index);
    const done = picture.pending.filter((each) => each.node === server.id && each.to <= last.index);
    picture.pending = picture.pending.filter((each) => each.node === server.id && each.to > last.index);
    picture.latencies = picture.latencies.concat(done.map((each) => picture.now - each.t)).slice(-LATENCIES);
  },

  applied(picture, server, { index }) {
    server.applied = index;
  },

  leader(picture, server, { leader }) {
    server.leader = leader ?? null;
  },

  members(picture, server, event) {
    picture.members = { members: event.members, voters: event.voters, outgoing: event.outgoing ?? [] };
    event.members.forEach((id) => {
      picture.server(id).voter = event.voters.includes(id);
    });
    for (const [id, one] of picture.nodes) {
      if (!event.members.includes(id) && one.up !== true) {
        picture.nodes.delete(id);
      }
    }
  },

  peer(picture, server, { peer, what }) {
    server.silent = server.silent.filter((id) => id !== peer).concat(what === 'silent' ? [peer] : []);
  },

  heartbeat(picture, server, { peer, what }) {
    if (what === 'unanswered') {
      picture.sent(server.id, peer, { kind: 'Heartbeat' }, false);
      picture.messages[picture.messages.length - 1].lost = 'not answered in time';
    }
  },

  snapshot(picture, server, { what, last }) {
    server.snapshot = Math.max(server.snapshot, last.index);
    if (what === 'installed') {
      const agrees = termAt(server.log, last.index) === last.term;
      server.log = agrees ? server.log : [{ from: last.index, to: last.index, term: last.term }];
      server.last = Math.max(agrees ? server.last : 0, last.index);
      server.durable = Math.max(agrees ? server.durable : 0, last.index);
      server.commit = Math.max(server.commit, last.index);
      server.applied = Math.max(server.applied, last.index);
    }
  },

  storage(picture, server, { full }) {
    server.full = full;
  },

  stopped: (picture, server, { node }) => picture.down(node, 'stopped in order'),
  failed: (picture, server, { node, reason }) => picture.down(node, reason),
  crashed: (picture, server, { node, how }) => picture.down(node, how),

  /** The node may run on without a trace; its messages then show that. */
  ended(picture, unused, { node, t }) {
    if (picture.nodes.get(node)?.up) {
      picture.down(node, '');
      Object.assign(picture.server(node), { told: false, endedAt: t });
    }
  },

  fault(picture, server, { what }) {
    picture.world = what;
  },

  violation(picture, server, { what }) {
    picture.violation = what;
  },

  ...ANSWERS,
};
