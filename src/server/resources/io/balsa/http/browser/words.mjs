// Describes in sentences what a picture shows and why an event matters. Needs no browser.

import { termAt } from './log.mjs';

const BEHIND_ENTRIES = 100;
const BEHIND_ENTRIES_IN_TRACE = 10;
const BEHIND_MS = 2000;
const NAMED_SHARDS = 3;
const MOODS = ['good', 'unknown', 'uneasy', 'bad'];

const LETTERS = { Leader: 'L', Follower: 'F', PreCandidate: 'P', Candidate: 'C', Starting: 'S' };

export const letter = (server) => (server.up === false ? '×' : LETTERS[server.role] ?? '?');

export function role(server) {
  if (server.up === false) {
    return server.state !== null ? 'does not answer' : server.endedAt === null ? 'down' : 'trace has ended';
  }
  return server.role.replace(/(.)([A-Z])/g, '$1-$2').toLowerCase();
}

/** Returns the class that gives a server its colour. */
export const tint = (picture, server) => (picture.isDeposed(server) ? 'Deposed' : server.role);

export const KINDS = {
  election: 'elections', truncation: 'truncations', snapshot: 'snapshots', membership: 'configuration changes',
  life: 'starts and ends', fault: 'faults and silence', violation: 'broken rules',
};

export const number = (value) => Math.round(value).toLocaleString('en-US');

const entries = (count) => (count === 1 ? '1 entry' : `${number(count)} entries`);
export const list = (names) =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names[names.length - 1]}`;
const range = (from, to) => (from >= to ? `entry ${number(to)}` : `entries ${number(from)} to ${number(to)}`);

export function isBehind(picture, server) {
  const behind = picture.behind(server);
  if (server.up === false || behind === 0 || picture.isPartial()) {
    return false;
  }
  const lasting = server.behindSince !== null && picture.now - server.behindSince >= BEHIND_MS;
  return behind >= BEHIND_ENTRIES || lasting || (server.state === null && behind >= BEHIND_ENTRIES_IN_TRACE);
}

function noLeader(picture) {
  const servers = picture.servers();
  const stands = servers.filter((server) => server.up !== false && /Candidate/.test(server.role));
  const voters = servers.filter((server) => server.voter);
  const up = voters.filter((server) => server.up !== false);
  const needed = Math.floor(voters.length / 2) + 1;
  if (up.length < needed) {
    const verb = up.length === 1 ? 'answers' : 'answer';
    const majority = `${needed} ${needed === 1 ? 'is' : 'are'} needed`;
    return `No node leads, and nothing can be written: ${up.length} of ${voters.length} ${verb}, ${majority}.`;
  }
  const candidates = stands.map((server) => server.id);
  const newest = Math.max(0, ...servers.map((server) => server.term));
  return candidates.length === 0
    ? `No node leads in term ${newest}.`
    : `No node leads: ${list(candidates)} ${candidates.length === 1 ? 'stands' : 'stand'} for election, after term ${
      Math.max(0, newest - 1)}.`;
}

/** Returns one statement about all of these names, or none without names. `%` stands for the names. */
function about(names, feeling, ofOne, ofMany = ofOne) {
  return names.length ? [[feeling, (names.length === 1 ? ofOne : ofMany).replace('%', () => list(names))]] : [];
}

function ofLeader(picture) {
  const leader = picture.leader();
  const { quorum, term, leader: named } = picture.status ?? {};
  if (!leader && quorum === 'ok' && picture.nodes.get(named)?.up === false) {
    return ['uneasy', `The followers still name ${named} as the leader of term ${term}.`];
  }
  if (!leader) {
    return picture.isPartial() ? ['unknown', 'No leader is known.'] : ['bad', noLeader(picture)];
  }
  return quorum === 'lost' && term === leader.term
    ? ['bad', `${leader.id} leads in term ${leader.term}, but hears no majority.`]
    : [picture.isPartial() ? 'unknown' : 'good', `${leader.id} leads in term ${leader.term}.`];
}

/** Returns true if a server and the leader do not hear each other. */
function isCutOff(picture, { id, state }) {
  return picture.status ? ['quiet', 'deaf'].includes(state) : picture.leader()?.silent.includes(id);
}

function ofNodes(picture) {
  const servers = picture.servers();
  const up = servers.filter((server) => server.up !== false);
  const ids = (some, test) => some.filter(test).map(({ id }) => id);
  const gone = picture.status ? ['% does not answer.', '% do not answer.'] : ['% is down.', '% are down.'];
  const stands = (server) => picture.leader() && server.told && /Candidate/.test(server.role);
  const alarms = servers.flatMap((server) => server.alarms);
  return [
    ...up.filter((server) => picture.isDeposed(server))
      .map((old) => ['uneasy', `${old.id} still acts as the leader of term ${old.term}.`]),
    ...about(ids(servers, (server) => server.up === false && server.endedAt === null), 'uneasy', ...gone),
    ...about(ids(servers, ({ endedAt }) => endedAt !== null), 'uneasy', 'The trace of % has ended.'),
    ...about(ids(up, (server) => server.told && server.role === 'Unknown'), 'unknown', 'The role of % is unknown.'),
    ...about(ids(up, (server) => isCutOff(picture, server) || stands(server)), 'uneasy',
      '% is out of touch with the leader.', '% are out of touch with the leader.'),
    ...about(ids(up, ({ state }) => state === 'set-back'), 'uneasy', 'The disk of % was set back.'),
    ...up.filter((server) => isBehind(picture, server))
      .map((server) => ['uneasy', `${server.id} is ${entries(picture.behind(server))} behind.`]),
    ...servers.flatMap(({ failing }) => failing.filter(({ name }) => name === 'admitted'))
      .map(({ detail }) => ['uneasy', `${detail}.`]),
    ...about(ids(servers, ({ full }) => full), 'uneasy', 'The disk of % is full.'),
    ...about([...new Set(alarms.map(({ name }) => name))], alarms.some(({ critical }) => critical) ? 'bad' : 'uneasy',
      'Alarm: %.', 'Alarms: %.'),
  ];
}

/** Returns a shard without its leader if that does not answer: its last report outlives it for a while. */
export function asSeen(shard, members) {
  return members.some(({ id, reachable }) => id === shard.leader && !reachable) ? { ...shard, leader: null } : shard;
}

/** Returns the problems of the shards, each with its mood. The alarms that a shard reports are all critical. */
export function ofShards(picture) {
  if (!picture.status?.shards) {
    return [];
  }
  if (!picture.isCurrent(picture.shards)) {
    return [['unknown', 'The state of the shards is unknown.']];
  }
  const all = picture.shards.all.map((shard) => asSeen(shard, picture.status.nodes));
  const led = all.filter(({ leader }) => leader);
  const say = (shards, feeling, ofOne, ofMany) => (shards.length > NAMED_SHARDS
    ? [[feeling, `${shards.length} shards ${ofMany}.`]]
    : about(shards.map(({ group }) => group), feeling, `% ${ofOne}.`, `% ${ofMany}.`));
  return [
    ...say(all.filter(({ leader }) => !leader), 'bad', 'has no leader', 'have no leader'),
    ...[...new Set(all.flatMap(({ alarms }) => alarms))].flatMap((name) => say(
      all.filter(({ alarms }) => alarms.includes(name)), 'bad', `has the alarm ${name}`, `have the alarm ${name}`)),
    ...say(led.filter(({ missing }) => missing.length), 'uneasy', 'lacks a replica', 'lack a replica'),
    ...say(led.filter(({ obstacle }) => obstacle), 'uneasy', 'cannot move', 'cannot move'),
  ];
}

const rank = (statements) => Math.max(0, ...statements.map(([feeling]) => MOODS.indexOf(feeling)));

/** Returns the worst check that fails on a node. The check `cluster` fails when writes are refused. */
function ofHealth(picture) {
  const all = picture.servers().filter(({ up }) => up).flatMap(({ id, failing }) => failing.map(({ name, detail }) =>
    [name === 'cluster' ? 'bad' : 'uneasy', `${id} is not healthy: ${detail}.`]));
  return all.filter((one) => rank([one]) === rank(all)).slice(0, 1);
}

/** Returns the sentences of the summary, each with its mood, so that the words and the colour cannot disagree. */
function statements(picture) {
  const servers = picture.servers();
  if (servers.length === 0) {
    return [['unknown', 'Nothing is known yet.']];
  }
  const said = [ofLeader(picture), ...ofNodes(picture), ...ofShards(picture)];
  const health = ofHealth(picture);
  if (rank(health) > rank(said)) {
    return [...said, ...health];
  }
  const isWell = rank(said) === 0 && servers.length > 1 && servers.every(({ told, state }) => told || state !== null);
  return isWell ? [...said, ['good', `All ${servers.length} nodes keep up.`]] : said;
}

/** The summary at the top of the page: the leader, and every node and shard with a problem. */
export function sentence(picture) {
  return picture.violation ? `Broken: ${picture.violation}` : statements(picture).map(([, text]) => text).join(' ');
}

/** Returns good, unknown, uneasy or bad, for the bar beside the summary. */
export function mood(picture) {
  return picture.violation ? 'bad' : MOODS[rank(statements(picture))];
}

const REMARKS = {
  election({ node, what, term, reason }) {
    const why = reason ? `: ${reason}` : '';
    const text = {
      started: `${node} stands for election in term ${term}${why}`,
      won: `${node} leads in term ${term}${why}`,
      lost: `${node} did not win its election${why}`,
    }[what];
    return text && ['election', text];
  },

  role({ node, from, to, term, reason, live }) {
    if (live && from === 'Starting') {
      return ['life', `${node} has started as a ${to.toLowerCase()}: ${reason}`];
    }
    return from === 'Leader' && to !== 'Leader'
      ? ['election', `${node} no longer leads, and is a ${to.toLowerCase()} in term ${term}: ${reason}`]
      : null;
  },

  truncate({ node, from, last }, picture) {
    const server = picture.server(node);
    const measure = picture.measure();
    const right = measure && measure !== server ? termAt(measure.log, from) : 0;
    const end = Math.max(from, server.last);
    const whose = measure && measure !== server ? ` of ${measure.id}` : '';
    const why = right
      ? `: in the log${whose} entry ${number(from)} is of term ${right}`
      : `: they are not in the leader's log`;
    const term = termAt(server.log, from);
    const what = term ? ` of term ${term}` : '';
    const rest = number(last?.index ?? from - 1);
    return ['truncation', `${node} drops ${range(from, end)}${what}, and ends at ${rest}${why}`];
  },

  snapshot({ node, what, last }) {
    const upTo = `up to entry ${number(last.index)}`;
    return ['snapshot', what === 'installed'
      ? `${node} installs a snapshot of the leader ${upTo}: its own log ended too early`
      : `${node} has a snapshot ${upTo}; the log before it can go`];
  },

  members({ node, voters, outgoing = [], members }, picture) {
    const now = picture.members;
    const same = now && String([now.members, now.voters, now.outgoing]) === String([members, voters, outgoing]);
    const learners = members.filter((id) => !voters.includes(id) && !outgoing.includes(id));
    const others = learners.length ? `; without a vote ${list(learners)}` : '';
    const joint = outgoing.length ? `; until the change is done a majority of ${list(outgoing)} is needed too` : '';
    return same ? null : ['membership', `${node} uses these voters: ${list(voters)}${others}${joint}`];
  },

  started({ node, last, votedFor, term }, picture) {
    const again = picture.nodes.get(node)?.up === false ? ' again' : '';
    const vote = votedFor ? `, vote for ${votedFor}` : ', no vote';
    const end = `last entry ${number(last.index)} of term ${last.term}`;
    return ['life', `${node} starts${again}: term ${term}${vote}, ${end}`];
  },

  stopped: ({ node }) => ['life', `${node} was stopped in order`],
  failed: ({ node, reason }) => ['life', `${node} has failed: ${reason}`],
  crashed: ({ node, how }) => ['life', `${node} ends: ${how}`],
  ended: ({ node }) => ['life', `the trace of ${node} ends without a stop: it was killed, or is not recorded`],
  gone: ({ node, reason }) => ['life', `${node} ${reason}`],
  fault: ({ what }) => ['fault', what],
  storage: ({ node, full }) => ['fault', `${node} ${full ? 'has no room on its disk' : 'has room on its disk again'}`],

  peer({ node, peer, what }) {
    return ['fault', what === 'silent' ? `${node} no longer hears ${peer}` : `${node} hears ${peer} again`];
  },

  heartbeat({ node, peer, what, silence }) {
    return ['fault', what === 'late'
      ? `${node} heard the leader ${peer} only after ${number(silence)} ms`
      : `${peer} has not answered a heartbeat of ${node} for ${number(silence)} ms`];
  },

  violation: ({ what }) => ['violation', `Broken: ${what}`],
};

/**
 * Returns the remark that marks this event on the timeline; null if it is not notable. The picture is the one before
 * the event.
 */
export function remark(event, picture) {
  const found = REMARKS[event.event]?.(event, picture);
  return found ? { kind: found[0], text: found[1], t: event.t } : null;
}
