// What the page at / makes of keys, sessions, findings and quotas, without a browser: node --test src/test/js/

import assert from 'node:assert/strict';
import test from 'node:test';
import { Diagnosis } from '../../server/resources/io/balsa/http/browser/findings.mjs';
import { KEYS, expiry } from '../../server/resources/io/balsa/http/browser/keys.mjs';
import { Listing, obstacleTo } from '../../server/resources/io/balsa/http/browser/listing.mjs';
import { Nodes, isDenied } from '../../server/resources/io/balsa/http/browser/nodes.mjs';
import { Picture } from '../../server/resources/io/balsa/http/browser/picture.mjs';
import { SESSIONS, readMore } from '../../server/resources/io/balsa/http/browser/sessions.mjs';
import { duration, lines, pieces, size, visible } from '../../server/resources/io/balsa/http/browser/text.mjs';
import { quotas, versions } from '../../server/resources/io/balsa/http/browser/usage.mjs';
import { hashOf, place } from '../../server/resources/io/balsa/http/browser/views.mjs';
import { mood } from '../../server/resources/io/balsa/http/browser/words.mjs';

const member = (id, more) => ({ id, voter: true, reachable: true, role: 'follower', state: 'replicating', term: 7,
  votedFor: null, last: 9, durable: 9, commit: 9, applied: 9, snapshotIndex: 0, leaderContact: 20, ...more });
const LEADER = member('n1', { role: 'leader', state: 'leading' });
const DEAD = { id: 'n2', voter: true, reachable: false, state: 'unreachable', usedBytes: null };
const seen = (t, ...nodes) => new Picture().apply({ event: 'status', status: { nodes }, asked: t, t });

/** A cluster whose answers the test gives, in any order. */
function slowNodes() {
  const asked = [];
  return { asked, ask: (path) => new Promise((answer, fail) => asked.push({ path, answer, fail })) };
}

/** Nodes a, b and c, which answer with a status and a body. One without an answer cannot be reached. */
function answering(answers) {
  const nodes = new Nodes({ protocol: 'http:', host: 'a' });
  nodes.addresses = new Map(['a', 'b', 'c'].map((name) => [name, name]));
  nodes.send = async (address) => new Response(answers[address][1], { status: answers[address][0] });
  return nodes;
}

test('a late answer never appears under another prefix', async () => {
  const nodes = slowNodes();
  const listing = new Listing(KEYS, nodes, () => {});
  listing.open('a b');
  const first = listing.keepUp(0);
  listing.open('b+');
  const second = listing.keepUp(0);
  nodes.asked[1].answer({ entries: ['b+1'] });
  await second;
  nodes.asked[0].answer({ entries: ['a b1'] });
  await first;

  assert.deepEqual(listing.page.entries, ['b+1']);
  assert.deepEqual(nodes.asked.map(({ path }) => /prefix=(.*)&limit=50$/.exec(path)[1]), ['a%20b', 'b%2B']);
  listing.open('c');
  assert.equal(listing.page, null);
});

test('pages are turned with the token of the last answer, and one request is under way', async () => {
  const nodes = slowNodes();
  const listing = new Listing(KEYS, nodes, () => {});
  for (const turn of ['forward', 'forward', 'back', 'back']) {
    const read = listing.keepUp(0);
    listing.keepUp(0);
    nodes.asked.at(-1).answer({ next: `t${nodes.asked.length}` });
    await read;
    listing[turn]();
  }
  assert.deepEqual(nodes.asked.map(({ path }) => /next=(.*)/.exec(path)?.[1]), [undefined, 't1', 't2', 't1']);
});

test('keys are read again and again, and sessions once, because the audit log records that', async () => {
  for (const [subject, requests] of [[KEYS, 2], [SESSIONS, 1]]) {
    const nodes = slowNodes();
    const listing = new Listing(subject, nodes, () => {});
    const read = listing.keepUp(0);
    nodes.asked[0].answer({});
    await read;
    listing.keepUp(Date.now() + 3600_000);
    assert.equal(nodes.asked.length, requests, subject.name);
  }
});

test('a list that cannot be read again is stale, and one that may no longer be read is gone', async () => {
  const nodes = slowNodes();
  const listing = new Listing(KEYS, nodes, () => {});
  const after = async (end) => {
    const read = listing.keepUp(Number.MAX_VALUE);
    end(nodes.asked.at(-1));
    await read;
    return listing.trouble('');
  };
  assert.equal(listing.trouble('No leader'), 'The keys cannot be read. No leader.');
  assert.equal(await after(({ answer }) => answer({ entries: [] })), '');
  assert.match(await after(({ fail }) => fail(new Error('Busy'))), /Busy\. This list is stale: it was read at \d/);
  assert.match(await after(({ fail }) => fail({ code: 'unauthenticated' })), /you need the role read/);
  assert.equal(listing.page, null);
});

test('a refusal is reported although the next node is dead, unless another node answers', async () => {
  const a = [401, '{"code":"unauthenticated"}'];
  await assert.rejects(answering({ a }).ask('/'), isDenied);
  assert.deepEqual(await answering({ a, c: [200, '{"ok":true}'] }).ask('/'), { ok: true });
});

test('a slow request leaves a frozen node as soon as another node answers', { timeout: 10000 }, async () => {
  const nodes = answering({ b: [200, '"b"'] });
  const { send } = nodes;
  nodes.send = (address, path, signal) => (address === 'b' ? send(address)
    : new Promise((answer, fail) => signal.addEventListener('abort', fail)));
  const running = setTimeout(() => {}, 10000); // Node.js does not wait for the timeout of a signal

  const diagnosis = nodes.ask('/diagnosis', { timeout: 3600_000 });
  assert.equal((await nodes.answer('/status', { timeout: 1, isProbe: true })).address, 'b');

  assert.equal(await diagnosis, 'b');
  clearTimeout(running);
});

test('a list is stale when no node answers or when it is old, and a shard needs no leader of main', async () => {
  const listing = new Listing(SESSIONS, { ask: async () => ({ sessions: [] }) }, () => {});
  await listing.keepUp(0);
  assert.deepEqual([[false, 0], [true, 0], [false, 60000]].map(([isOutOfReach, age]) =>
    listing.isStale(isOutOfReach, listing.readAt + age)), [false, true, true]);
  assert.equal(obstacleTo(listing, seen(1, LEADER), { silentMs: 5000 }), 'No node answers');
  assert.match(obstacleTo(listing, seen(1, DEAD), { silentMs: 0 }), /needs a leader/);
  listing.cover(['groups/lots-1']);
  assert.equal(obstacleTo(listing, seen(1, DEAD), { silentMs: 0 }), '');
});

test('a state machine without keys is no failure', async () => {
  const listing = new Listing(KEYS, { ask: () => Promise.reject({ code: 'other-machine' }) }, () => {});
  listing.cover(['groups/lots-1']);
  await listing.keepUp(0);
  assert.equal(listing.trouble(''), '');
  assert.equal(listing.found(), 'There are no keys in lots-1: the state machine is of a kind that has none.');
});

test('a link leads to its page, or to the last one', async () => {
  const ask = async (path) => {
    const page = Number(/next=(\d)/.exec(path)?.[1] ?? 1);
    return { entries: [page], next: page < 4 ? String(page + 1) : null };
  };
  for (const [wanted, reached] of [[3, 3], [9, 4]]) {
    const listing = new Listing(KEYS, { ask }, () => {});
    listing.open('', place(hashOf({ subject: KEYS, prefix: '', page: wanted })).page);
    await listing.keepUp(0);
    assert.deepEqual([listing.page.entries, listing.number()], [[reached], reached]);
    listing.back();
    assert.equal(listing.number(), reached - 1);
  }
});

test('sessions are searched in all pages, and the search stays out of addresses', async () => {
  const session = (id, name, client, holdingCount = 1) => ({ session: id, holdings: [{ name, client }], holdingCount });
  const ask = async (path) => {
    assert.doesNotMatch(path, /77/);
    return path.includes('next=') ? { sessions: [session(3, 'job-77', ''), session(4, 'b', 'host-77')] }
      : { sessions: [session(1, 'a', ''), session(2, 'b', '', 11), session(1771, 'c', '')], next: '2' };
  };
  const listing = new Listing(SESSIONS, { ask }, () => {});
  listing.open('77');
  await listing.keepUp(0);
  assert.deepEqual(listing.page.sessions.map((one) => one.session), [1771, 3, 4]);
  assert.match(SESSIONS.note(listing.page, null, listing), /^Of 1 more, only the first ten/);
  assert.equal(hashOf({ subject: SESSIONS, prefix: '77' }), '#/sessions');
});

test('the further holdings of a session are read in parts', async () => {
  const all = Array.from({ length: 24 }, (unused, i) => i);
  const ask = async (path) => {
    const skip = Number(/^\/groups\/lots-1\/api\/v1\/sessions\?session=5&skip=(\d+)$/.exec(path)[1]);
    return { sessions: [{ holdings: all.slice(skip, skip + 10) }] };
  };
  const listed = { session: 5, scope: 'groups/lots-1', holdingCount: 24 };
  assert.deepEqual(await readMore(listed, 10, { ask }), all.slice(10));
  await assert.rejects(readMore(listed, 10, { ask: async () => ({ sessions: [] }) }), /has changed or ended/);
});

test('a prefix survives the address', () => {
  for (const prefix of ['', 'config/', 'a b+c&d=#?%2F', 'ü\n\u202e']) {
    assert.deepEqual(place(hashOf({ subject: KEYS, prefix })), { subject: KEYS, prefix });
  }
  assert.equal(hashOf({ subject: KEYS, prefix: 'config/' }), '#/keys?prefix=config/');
  assert.equal(place('#/constructor').subject, undefined);
});

test('what cannot be seen becomes an escape, which is told apart from the same letters', () => {
  assert.equal(visible('a\u202eb\0\u00a0\u200b ü😀'), 'a\\u{202e}b\\u{00}\\u{a0}\\u{200b} ü😀');
  assert.deepEqual(pieces('\\n\n'), ['\\n', '\\n', '']);
  assert.deepEqual(pieces(btoa('k/\xff\x00z'), 'base64'), ['k/', '\\xff\\x00', 'z']);
  assert.equal(lines('a\r\n\tb\u2028'), 'a\\r\n\tb\\u{2028}');
});

test('an expiry is never made up', () => {
  const entries = [{ ttlMs: 1 }, { ttlMs: 7_500_000 }, { endsWithSession: true }, {}];
  assert.deepEqual(entries.map((entry) => expiry(entry, { knowsExpiries: true })),
    ['in 1 s', 'in 2 h 5 min', 'with its session', 'never']);
  assert.equal(expiry({}, { knowsExpiries: false }), 'unknown');
  assert.deepEqual([0, 59_600, 90_000_000].map(duration), ['0 s', '1 min', '1 d 1 h']);
  assert.deepEqual([0, 1, 1023, 1536, 2 ** 30].map(size), ['0 bytes', '1 byte', '1023 bytes', '1.5 KiB', '1.0 GiB']);
});

test('findings are stale as soon as the cluster changes, and are then asked for again', async () => {
  const nodes = slowNodes();
  const diagnosis = new Diagnosis(nodes, () => {});
  const [healthy, broken] = [seen(1, LEADER, member('n2')), seen(2, LEADER, DEAD)];
  const read = diagnosis.keepUp(healthy, 0);
  nodes.asked[0].answer({ findings: [] });
  await read;
  diagnosis.keepUp(healthy, diagnosis.at);
  assert.equal(nodes.asked.length, 1);
  assert.match(diagnosis.shown(healthy, diagnosis.at).verdict, /^Nothing looks wrong/);

  diagnosis.keepUp(broken, diagnosis.at);
  assert.equal(nodes.asked.length, 2);
  assert.equal(diagnosis.shown(broken, diagnosis.at).stale, true);
  assert.doesNotMatch(diagnosis.shown(broken, diagnosis.at).verdict, /Nothing/);
});

test('a follower does not look silent because a dead node delays the status', () => {
  const picture = seen(1000, LEADER, DEAD, member('down'));
  assert.equal(picture.silence(picture.server('down'), 2500), 20);
  assert.equal(mood(picture), 'uneasy');
  assert.equal(mood(seen(1000, LEADER, member('down'))), 'good');
});

test('quotas and versions need no leader, and older nodes report none', () => {
  const store = { usedBytes: 2048, quotaBytes: 0 };
  const machines = [{ machine: 'bank', played: 1, oldest: 1, newest: 2 }];
  const full = member('n1', { usedBytes: 1023, quotaBytes: 1024, sessions: 3, store, formatLevel: 5, versions: machines });
  const status = { leader: null, nodes: [full, DEAD, member('constructor')] };
  assert.deepEqual(quotas(status).map(({ text }) => text),
    ['1023 bytes of 1.0 KiB (99 %)', '2.0 KiB, no quota', '3 open']);
  assert.deepEqual(versions(status, { n1: '1.1.0' }), [
    ['n1', '1.1.0', '5', 'bank 1 (supports 1 to 2)'], ['n2', 'does not answer', '–', '–'],
    ['constructor', '–', '–', '–']]);
  assert.equal(quotas({ nodes: [member('n1')] })[0].text, 'no node reports its size');
});
