// How the answers of live nodes change a picture. Needs no browser.

import { cut, grown } from './log.mjs';

const ROLES = {
  follower: 'Follower', 'pre-candidate': 'PreCandidate', candidate: 'Candidate', leader: 'Leader', starting: 'Starting',
  stopped: 'Stopped',
};

/** Stores an answer that has the name of its event, with its time. */
function keep(picture, unused, event) {
  picture[event.event] = event[event.event] && { ...event[event.event], t: event.t };
}

export const ANSWERS = {
  /** A status replaces what earlier events have said. */
  status(picture, unused, { status, asked, t }) {
    picture.status = status;
    const listed = new Set(status.nodes.map((node) => node.id));
    [...picture.nodes.keys()].filter((id) => !listed.has(id)).forEach((id) => picture.nodes.delete(id));
    const before = new Map(picture.servers().map(({ id, last, state }) => [id, state === null ? Infinity : last]));
    status.nodes.forEach((node) => see(picture, picture.server(node.id), node, asked));
    const leader = picture.leader();
    picture.servers()
      .filter((server) => leader && server !== leader && server.up && server.last > before.get(server.id))
      .forEach((server) => picture.sent(leader.id, server.id, { kind: 'Entries' }, true));
    picture.sample(Math.max(0, ...status.nodes.map((node) => node.commit ?? 0)));
    for (const server of picture.nodes.values()) {
      const behind = server.up !== false && picture.behind(server) > 0;
      server.behindSince = behind ? server.behindSince ?? t : null;
    }
  },

  /** Applies the newest entries of a server. Earlier entries stay if the new ones continue them. */
  log(picture, server, { of, entries }) {
    const one = picture.server(of);
    if (entries.length === 0) {
      one.log = [];
      return;
    }
    const before = cut(one.log, entries[0].from);
    const fits = before.length && before[before.length - 1].to === entries[0].from - 1;
    one.log = entries.reduce(grown, fits ? before : []);
  },

  /** Applies the checks of a node's health that fail. */
  health(picture, unused, { of, failing }) {
    const server = picture.nodes.get(of) ?? {};
    server.failing = failing;
    server.full &&= failing.some(({ name }) => name === 'storage');
  },

  load: keep,
  shards: keep,
  locks: keep,
};

function see(picture, server, node, asked) {
  server.voter = node.voter;
  server.state = node.state;
  server.alarms = node.alarms ?? [];
  if (!node.reachable) {
    Object.assign(server, { role: 'Unknown', up: false, heard: null });
    return;
  }
  Object.assign(server, {
    up: true, answered: true, role: ROLES[node.role] ?? 'Unknown', term: node.term, vote: node.votedFor,
  });
  if (node.last < server.last) {
    server.log = cut(server.log, node.last + 1);
  }
  Object.assign(server, {
    last: node.last, durable: node.durable, commit: node.commit, applied: node.applied, snapshot: node.snapshotIndex,
    contact: node.leaderContact ?? null,
    heard: node.leaderContact === null || node.leaderContact === undefined ? null : asked - node.leaderContact,
  });
}
