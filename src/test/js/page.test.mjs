// What the page at / makes of events, without a browser: node --test src/test/js/

import assert from 'node:assert/strict';
import test from 'node:test';
import { raised } from '../../server/resources/io/balsa/http/browser/findings.mjs';
import { requests } from '../../server/resources/io/balsa/http/browser/live.mjs';
import { LOCKS } from '../../server/resources/io/balsa/http/browser/locks.mjs';
import { cut, termAt } from '../../server/resources/io/balsa/http/browser/log.mjs';
import { Picture } from '../../server/resources/io/balsa/http/browser/picture.mjs';
import { Tape } from '../../server/resources/io/balsa/http/browser/tape.mjs';
import { Lines, NotATrace, readTraces } from '../../server/resources/io/balsa/http/browser/trace.mjs';
import { mood, sentence } from '../../server/resources/io/balsa/http/browser/words.mjs';

const at = (t, node, role, term, event, more) => ({ t, node, role, term, event, ...more });
const span = (from, to, term) => ({ from, to, term });

function elected(t = 0) {
  return [
    at(t, 'S1', 'Follower', 0, 'started', { last: { index: 0, term: 0 } }),
    at(t, 'S2', 'Follower', 0, 'started', { last: { index: 0, term: 0 } }),
    at(t + 1, 'S1', 'Candidate', 1, 'ballot', { votedFor: 'S1' }),
    at(t + 1, 'S1', 'Candidate', 1, 'election', { what: 'started', reason: 'no leader heard' }),
    at(t + 2, 'S2', 'Follower', 1, 'ballot', { votedFor: 'S1' }),
    at(t + 3, 'S1', 'Leader', 1, 'role', { from: 'Candidate', to: 'Leader', reason: 'granted by [S1, S2]' }),
    at(t + 3, 'S1', 'Leader', 1, 'append', { entries: [span(1, 200, 1)] }),
    at(t + 8, 'S1', 'Leader', 1, 'commit', { last: { index: 200, term: 1 } }),
  ];
}

function reduced(events) {
  return events.reduce((picture, event) => picture.apply(event), new Picture());
}

function taped(events, ...options) {
  const tape = new Tape(...options);
  events.forEach((event) => tape.push({ ...event }));
  return tape;
}

test('the sentence names the leader, its term, and who is behind', () => {
  const picture = reduced(elected());
  assert.equal(sentence(picture), 'S1 leads in term 1. S2 is 200 entries behind.');
  picture.apply(at(9, 'S2', 'Follower', 1, 'append', { entries: [span(1, 200, 1)] }));
  assert.equal(sentence(picture), 'S1 leads in term 1. All 2 nodes keep up.');
  picture.apply(at(10, 'S2', 'Follower', 1, 'crashed', { how: 'loses power' }));
  assert.equal(sentence(picture), 'S1 leads in term 1. S2 is down.');
  picture.apply(at(11, 'S1', 'Leader', 1, 'crashed', { how: 'killed' }));
  assert.equal(sentence(picture),
    'No node leads, and nothing can be written: 0 of 2 answer, 2 are needed. S1 and S2 are down.');
});

test('a vote, a leader and the time to commit are kept', () => {
  const picture = reduced(elected());
  assert.equal(picture.server('S2').vote, 'S1');
  assert.equal(picture.leader().id, 'S1');
  assert.equal(picture.latency(), 5);
});

test('what an overwritten log has had diverges, and its truncation is told with the reason', () => {
  const tape = taped([
    ...elected(),
    at(9, 'S2', 'Follower', 1, 'append', { entries: [span(1, 5, 1)] }),
    at(10, 'S2', 'Leader', 2, 'append', { entries: [span(6, 9, 2)] }),
    at(11, 'S1', 'Leader', 3, 'append', { entries: [span(201, 202, 3)] }),
    at(12, 'S2', 'Follower', 3, 'receive', { from: 'S1', message: { kind: 'AppendEntries', term: 3 } }),
  ]);
  const { head } = tape;
  assert.deepEqual([5, 6, 9, 10].map((index) => head.diverges(head.server('S2'), index)), [false, true, true, false]);
  tape.push(at(13, 'S2', 'Follower', 3, 'truncate', { from: 6, last: { index: 5, term: 1 } }));
  assert.equal(tape.next(0, 'truncation').text,
    'S2 drops entries 6 to 9 of term 2, and ends at 5: in the log of S1 entry 6 is of term 1');
  assert.deepEqual(tape.head.server('S2').log, [span(1, 5, 1)]);
});

test('spans of a log are found, cut and continued', () => {
  const log = [span(3, 5, 1), span(6, 9, 4)];
  assert.deepEqual([2, 3, 5, 6, 9, 10].map((index) => termAt(log, index)), [0, 1, 1, 4, 4, 0]);
  assert.deepEqual(cut(log, 8), [span(3, 5, 1), span(6, 7, 4)]);
  assert.deepEqual(cut(log, 6), [span(3, 5, 1)]);
  const picture = reduced([at(1, 'S1', 'Leader', 4, 'append', { entries: [span(1, 2, 4), span(3, 3, 4)] })]);
  assert.deepEqual(picture.server('S1').log, [span(1, 3, 4)]);
});

test('a server that comes back without its last entries has them no more', () => {
  const picture = reduced([...elected(), at(9, 'S1', 'Follower', 1, 'started', { last: { index: 120, term: 1 } })]);
  assert.deepEqual(picture.server('S1').log, [span(1, 120, 1)]);
  picture.apply(at(10, 'S3', 'Follower', 7, 'started', { last: { index: 40, term: 6 } }));
  assert.deepEqual(picture.server('S3').log, [span(40, 40, 6)]);
});

test('a message is on its way until it is received or lost', () => {
  const message = { kind: 'RequestVote', term: 2 };
  const picture = reduced([
    at(1, 'S1', 'Candidate', 2, 'send', { to: 'S2', message }),
    at(1, 'S1', 'Candidate', 2, 'send', { to: 'S3', message }),
    at(2, 'S1', 'Candidate', 2, 'lost', { to: 'S3', why: 'partition', message }),
    at(3, 'S2', 'Follower', 2, 'receive', { from: 'S1', message }),
  ]);
  assert.deepEqual(picture.messages.map(({ to, got, lost }) => [to, got, lost]), [['S2', 3, null], ['S3', null, 'partition']]);
});

test('in the trace of one node the others are what their messages show', () => {
  const picture = reduced([at(1, 'node-1', 'Follower', 3, 'receive',
    { from: 'node-2', message: { kind: 'AppendEntries', term: 3, commit: 7 } })]);
  assert.equal(sentence(picture), 'node-2 leads in term 3.');
  assert.equal(picture.server('node-1').heard, 1);
});

test('every moment of a tape is what its events make, whichever way one comes to it', () => {
  const events = Array.from({ length: 40 }, (unused, i) => elected(i * 10)).flat();
  const tape = taped(events, Infinity, 7);
  for (const index of [0, 1, 300, 299, 13, 14, 15, 7, 320, 160, 6]) {
    assert.deepEqual(tape.at(index).servers(), reduced(events.slice(0, index)).servers(), `after ${index} events`);
  }
});

test('a tape of a live cluster forgets what is old, and knows the rest', () => {
  const events = Array.from({ length: 1000 }, (unused, i) => elected(i * 10)).flat();
  const tape = taped(events, 500, 50);
  assert.ok(tape.events.length <= 500 && tape.end === 8000 && tape.frames.length <= 11, `${tape.frames.length} frames`);
  assert.deepEqual(tape.at(tape.dropped).servers(), reduced(events.slice(0, tape.dropped)).servers());
  assert.ok(tape.marks.every((mark) => mark.index > tape.dropped));
});

test('a moment is found by its time', () => {
  const tape = taped(elected(5));
  assert.deepEqual([0, 5, 6, 7.5, 100].map((t) => tape.indexAt(t)), [0, 2, 4, 5, 8]);
});

test('a silence is counted until the nodes were asked, however long they took to answer', () => {
  const node = {
    id: 'n1', reachable: true, role: 'follower', voter: true, term: 2, votedFor: null, last: 0, durable: 0, commit: 0,
    applied: 0, snapshotIndex: 0, leaderContact: 100, state: 'connected',
  };
  const picture = reduced([{ t: 5600, event: 'status', asked: 5100, status: { nodes: [node] } }]);
  assert.equal(picture.server('n1').heard, 5000);
});

test('a node that lags in a running cluster is named once it has lagged for a while', () => {
  const node = (id, role, last) => ({
    id, reachable: true, role, voter: true, term: 2, votedFor: null, last, durable: last, commit: last, applied: last,
    snapshotIndex: 0, leaderContact: 10, state: 'replicating',
  });
  const status = (t) => ({ t, event: 'status', asked: t - 5, status: { nodes: [node('n1', 'leader', 100), node('n2', 'follower', 50)] } });
  const picture = reduced([status(1000)]);
  assert.equal(sentence(picture), 'n1 leads in term 2. All 2 nodes keep up.');
  picture.apply(status(3200));
  assert.equal(sentence(picture), 'n1 leads in term 2. n2 is 50 entries behind.');
});

test('of the metrics only the requests of clients count', () => {
  const line = (what, route, value) =>
    `raft_http_requests_seconds_${what}{group="main",method="PUT",outcome="ok",route="${route}"} ${value}\n`;
  const text = line('count', '/api/v1/kv/{key}', 10) + line('sum', '/api/v1/kv/{key}', 0.5)
    + line('count', '/api/v1/commands', 2) + line('count', '/api/v1/status', 99) + line('sum', '/api/v1/commands', 0.25);
  assert.deepEqual(requests(text), { count: 12, sum: 0.75 });
});

test('lines are passed over that are torn, and files that are no traces are refused with the next step', async () => {
  const header = '{"balsa-trace":1,"cluster":"c","group":"main","node":"n1","began":"2026-01-01T00:00:00Z"}\n';
  const event = '{"t":2000000,"node":"n1","role":"Leader","term":1,"event":"applied","index":1}\n';
  const events = [];
  const read = await readTraces([new Blob([`${header}${event}{"t":3\n${event}`])], (each) => events.push(each), () => {});
  assert.equal(read.torn, 1);
  assert.deepEqual(events.map(({ t }) => t), [1767225600002, 1767225600002]);
  await assert.rejects(readTraces([new Blob([event])], () => {}, () => {}), NotATrace);
  await assert.rejects(readTraces([new Blob([''])], () => {}, () => {}), /raft\.trace\.file/);
  assert.throws(() => new Lines().line('{"balsa-trace":2}', () => {}), /version 2/);
});

test('traces of several nodes are put in order by their clocks', async () => {
  const file = (node, second) => new Blob([
    `{"balsa-trace":1,"cluster":"c","group":"main","node":"${node}","began":"2026-01-01T00:00:0${second}Z"}\n`,
    `{"t":1000000000,"node":"${node}","role":"Follower","term":1,"event":"applied","index":1}\n`,
  ]);
  const order = [];
  await readTraces([file('n2', 5), file('n1', 1)], ({ node, event }) => order.push(`${node} ${event}`), () => {});
  assert.deepEqual(order, ['n1 applied', 'n1 ended', 'n2 applied']);
});

const member = (id, more) => ({ id, voter: true, reachable: true, role: 'follower', state: 'replicating', term: 7,
  votedFor: null, last: 6427, durable: 6427, commit: 6427, applied: 6427, snapshotIndex: 0, leaderContact: 20, ...more });

const silent = { reachable: false, role: 'unknown', state: 'unreachable', term: null, last: null };

test('a live node that was never heard is not said to have an empty log', () => {
  const nodes = [member('n1', { role: 'leader', state: 'leading' }), member('n2'), member('n3', silent)];
  const picture = reduced([{ event: 'status', status: { nodes }, asked: 1, t: 1 }]);
  assert.equal(picture.isKnown(picture.server('n3')), false);
  assert.equal(picture.isKnown(picture.server('n2')), true);
  assert.equal(sentence(picture), 'n1 leads in term 7. n3 does not answer.');

  nodes[2] = member('n3', { last: 0, durable: 0, commit: 0, applied: 0 });
  picture.apply({ event: 'status', status: { nodes }, asked: 2, t: 2 });
  assert.equal(picture.isKnown(picture.server('n3')), true, 'an empty log is known to be empty');
  assert.equal(picture.behind(picture.server('n3')), 6427);
});

test('a lock is shown with its holders, its fence and the queue, as it was at each moment', () => {
  const lock = { name: 'backup', limit: 1, fence: 1204, holders: [{ value: 'host-a', fence: 1204, permits: 1 }],
    holderCount: 1, waiting: [], waitingCount: 0 };
  const queue = ['b', 'c', '', 'e'].map((value) => ({ value }));
  const cells = (one) => LOCKS.columns.map(({ of }) => of(one));
  assert.deepEqual(cells(lock).map((cell) => cell.first ?? cell),
    ['backup', 'host-a', '1,204', '–', '#/sessions?lock=backup']);
  const [, held, , waiting] = cells({ ...lock, limit: 3, waiting: queue, waitingCount: 2000 });
  assert.deepEqual([held.first, held.rest], ['host-a (1 of 3)', '']);
  assert.deepEqual(waiting,
    { first: 'b, c, (no name)', label: 'and 1,997 more', rest: 'e, and 1,996 that are not listed' });

  const tape = taped([
    { event: 'locks', locks: { list: [lock], more: false }, t: 5 },
    { event: 'locks', locks: { list: [], more: false }, t: 6 },
  ]);
  assert.deepEqual([0, 1, 2].map((index) => tape.at(index).locks.list.length), [0, 1, 0]);
});

test('alarms are listed once with their nodes, the critical ones first, until they end', () => {
  const near = { name: 'quota-warning', critical: false, problem: '81 %', nextStep: 'delete' };
  const out = { name: 'of-a-later-version', critical: true, problem: '<b>', nextStep: 'refill' };
  const status = (t, ...alarms) => ({ event: 'status', asked: t, t, status: { nodes: [
    member('n1', { role: 'leader', state: 'leading', alarms: alarms[0] }), member('n2', { alarms: alarms[1] })] } });
  const picture = reduced([status(1, [near], [near, out])]);
  assert.equal(sentence(picture), 'n1 leads in term 7. Alarms: quota-warning and of-a-later-version.');
  assert.deepEqual(raised(picture), [{ ...out, nodes: ['n2'] }, { ...near, nodes: ['n1', 'n2'] }]);
  picture.apply(status(2, [], undefined));
  assert.equal(sentence(picture), 'n1 leads in term 7. All 2 nodes keep up.');
  assert.deepEqual(raised(picture), []);
});

test('a node that its peers refuse says why', () => {
  const nodes = [member('n1', { role: 'leader', state: 'leading' }), member('n2')];
  const detail = 'n2 is refused by n1: its data folder is another one';
  const picture = reduced([{ event: 'status', status: { nodes }, asked: 1, t: 1 }]);
  assert.equal(sentence(picture), 'n1 leads in term 7. All 2 nodes keep up.');
  picture.apply({ event: 'health', of: 'n2', failing: [{ name: 'admitted', detail }], t: 2 });
  assert.equal(sentence(picture), 'n1 leads in term 7. n2 is refused by n1: its data folder is another one.');
  picture.apply({ event: 'health', of: 'n2', failing: [], t: 3 });
  assert.equal(sentence(picture), 'n1 leads in term 7. All 2 nodes keep up.');
});

/** Returns the trace of a node, whose events are given as milliseconds, role, term, name and further fields. */
const traceOf = (node, ...events) => new File([
  `{"balsa-trace":1,"cluster":"c","group":"main","node":"${node}","began":"2026-01-01T00:00:00Z"}\n`,
  ...events.map(([ms, role, term, event = 'ballot', more]) =>
    `${JSON.stringify(at(ms * 1e6, node, role, term, event, more))}\n`),
], `${node}.jsonl`);

async function replayed(...files) {
  const tape = new Tape();
  await readTraces(files, (event) => tape.push(event), () => {});
  return tape;
}

const appendFrom = (from, term) => ['receive', { from, message: { kind: 'AppendEntries', term } }];
const leaders = (picture) => picture.servers().filter(({ role }) => role === 'Leader').map(({ id }) => id);

test('a leader that was killed leads no longer than its trace lasts', async () => {
  const tape = await replayed(
    traceOf('n1', [100, 'Leader', 1]),
    traceOf('n2', [102, 'Follower', 1, ...appendFrom('n1', 1)], [900, 'Leader', 2], [5000, 'Leader', 2]),
    traceOf('n3', [100, 'Follower', 1], [4900, 'Follower', 2]));
  assert.deepEqual(leaders(tape.at(tape.indexAt(tape.firstTime + 500))), []);
  assert.equal(sentence(tape.head), 'n2 leads in term 2. The trace of n1 has ended.');
  assert.equal(mood(tape.head), 'uneasy');
});

test('a trace that begins again has ended before, and a node whose trace has ended may still send', async () => {
  const twice = new File([traceOf('n1', [100, 'Leader', 1]), traceOf('n1', [9000, 'Follower', 2])], 'n1.jsonl');
  assert.deepEqual((await replayed(twice)).events.map(({ event }) => event), ['ballot', 'ended', 'ballot']);

  const tape = await replayed(traceOf('n1', [100, 'Leader', 1]),
    traceOf('n2', [3000, 'Follower', 1, ...appendFrom('n1', 1)]));
  assert.equal(sentence(tape.head), 'n1 leads in term 1.');
});

test('an old leader is shown beside a new one only if it still acts, and then it is not green', async () => {
  const tape = await replayed(
    traceOf('n3', [1, 'Follower', 1, ...appendFrom('n1', 1)], [900, 'Follower', 2, ...appendFrom('n2', 2)]));
  assert.deepEqual(leaders(tape.head), ['n2']);

  tape.push(at(0, 'n1', 'Leader', 1, 'applied', { index: 1 }));
  assert.equal(sentence(tape.head), 'n2 leads in term 2. n1 still acts as the leader of term 1.');
  assert.equal(mood(tape.head), 'uneasy');
  assert.deepEqual(tape.head.servers().map((server) => tape.head.isDeposed(server)), [true, false, false]);
});

test('an incomplete event is refused with its file and line', async () => {
  for (const event of ['commit', 'role', 'applied', 'append', 'send', 'members', 'snapshot']) {
    const broken = traceOf('n1', [1, 'Leader', 1], [2, 'Leader', 1, event]);
    const message = `n1.jsonl, line 3: the event ${event} is incomplete. Delete that line.`;
    await assert.rejects(replayed(broken), { message });
    await assert.rejects(replayed(traceOf('n2', [1, 'Follower', 1]), broken), { message });
  }
  await assert.rejects(replayed(new File(['a poem'], 'poem.txt')), /poem\.txt is not a trace/);
});
