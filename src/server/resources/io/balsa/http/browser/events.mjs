// Reads the events of all nodes within reach. It polls, because a browser has only six connections to a node for all
// its tabs, and a stream would keep one. Needs no browser.

import { withQuery } from './nodes.mjs';

const MOST_WAITING = 10000;

/** Long, because a timeout closes the connection, and a new one costs a busy node a TLS handshake. */
const TIMEOUT_MS = 10000;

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

export class Events {
  /** The events that the tape does not have yet, each with the time `t` by our clock. */
  waiting = [];

  /** By the id of each node: its last event, the offset of its clock, and its `address` while it answers. */
  sources = new Map();

  constructor(nodes) {
    this.nodes = nodes;
  }

  /** Returns the addresses that have answered the last request. */
  reached() {
    return [...this.nodes.addresses.keys()].map((id) => this.sources.get(id)?.address)
      .filter((address) => address && !this.nodes.silent.has(address));
  }

  /** Asks each node for its new events, unless the last request to it is still under way. */
  poll() {
    return Promise.all([...this.nodes.addresses].map(async ([id, address]) => {
      const source = this.sources.get(id) ?? { offset: Infinity };
      this.sources.set(id, source);
      if (!source.asking) {
        source.asking = true;
        source.address = await this.read(address, source).then(() => address, () => null);
        source.asking = false;
      }
    }));
  }

  async read(address, source) {
    const path = withQuery('/api/v1/history', { lastEventId: source.last });
    const { time, events } = JSON.parse(await this.nodes.text(address, path, { timeout: TIMEOUT_MS, isProbe: true }));
    // The fastest answer is the best estimate of the offset. A node of 1.3.0 sends no time.
    source.offset = Math.min(source.offset, time ? Date.now() - Date.parse(time) : 0);
    source.last = events.at(-1)?.id ?? source.last;
    const timed = events.map((data) => ({ ...data, t: Math.min(Date.now(), Date.parse(data.time) + source.offset) }));
    this.waiting = this.waiting.concat(timed).slice(-MOST_WAITING);
  }

  /** Removes the oldest events, and returns them in the order of their times. */
  take(count) {
    return this.waiting.splice(0, count).sort((one, other) => one.t - other.t);
  }
}
