// When the page at / is green, and when it is not, without a browser: node --test src/test/js/

import assert from 'node:assert/strict';
import test from 'node:test';
import { headline } from '../../server/resources/io/balsa/http/browser/headline.mjs';
import { Live } from '../../server/resources/io/balsa/http/browser/live.mjs';
import { Nodes } from '../../server/resources/io/balsa/http/browser/nodes.mjs';
import { Tape } from '../../server/resources/io/balsa/http/browser/tape.mjs';
import { mood, sentence } from '../../server/resources/io/balsa/http/browser/words.mjs';

const member = (id, more) => ({ id, voter: true, reachable: true, role: 'follower', state: 'replicating', term: 7,
  votedFor: null, last: 900, durable: 900, commit: 900, applied: 900, snapshotIndex: 0, leaderContact: 20, ...more });
const shard = (number, more) => ({ group: `lots-${number}`, leader: 'a', missing: [], alarms: [], ...more });
const WELL = { group: 'main', term: 7, quorum: 'ok', formatLevel: 7,
  nodes: [member('a', { role: 'leader', state: 'leading' }), member('b'), member('c')] };
const SHARDED = { ...WELL, shards: 5, sets: [{ name: 'lots', count: 5 }] };
const DIAGNOSED = { isCurrent: true, findings: [] };

/** Returns a page that watches the nodes a, b and c. The test changes their answers, and which of them are `dead`. */
function watching(status) {
  const cluster = { dead: [], history: { a: [], b: [], c: [] }, '/api/v1/status': status };
  cluster['/api/v1/directory'] = { node: 'a', http: { a: 'a', b: 'b', c: 'c' } };
  const nodes = new Nodes({ protocol: 'http:', host: 'a' });
  nodes.send = async (address, target) => {
    const [path, last] = target.split(/\?(?:lastEventId=)?/);
    const events = cluster.history[address].slice(Number(last ?? 0));
    const body = path === '/api/v1/history' ? { time: new Date(0).toISOString(), events } : cluster[path];
    return cluster.dead.includes(address) || !body ? Promise.reject(new Error('refused')) : Response.json(body);
  };
  const happens = (node, event, more) => cluster.history[node].push(
    { id: cluster.history[node].length + 1, time: new Date(-60000).toISOString(), node, event, term: 7, ...more });
  const live = new Live(new Tape(), nodes, () => {});
  const shown = (later = 0, findings = DIAGNOSED) =>
    headline(live.tape.head, live.contact(Date.now() + later), findings);
  return { cluster, live, shown, happens };
}

async function withShards(...shards) {
  const page = watching(SHARDED);
  page.cluster['/api/v1/shards'] = { shards, sets: SHARDED.sets };
  await page.live.status();
  await page.live.shards();
  return page;
}

test('a shard with a problem is in the summary', async () => {
  for (const [shards, feeling, words] of [
    [[shard(0)], 'good', 'All 3 nodes keep up.'],
    [[shard(0), shard(1, { alarms: ['poison-command'] })], 'bad', 'lots-1 has the alarm poison-command.'],
    [[shard(0, { leader: null })], 'bad', 'lots-0 has no leader.'],
    [[0, 1, 2, 3].map((number) => shard(number, { leader: null })), 'bad', '4 shards have no leader.'],
    [[shard(0, { missing: ['c'] }), shard(1, { missing: ['c'] })], 'uneasy', 'lots-0 and lots-1 lack a replica.'],
    [[shard(0, { obstacle: 'no room' })], 'uneasy', 'lots-0 cannot move.'],
  ]) {
    assert.deepEqual((await withShards(...shards)).shown(),
      { words: `a leads in term 7. ${words}`, mood: feeling, stale: false });
  }
});

test('shards that have not reported, or not for a while, are not green', async () => {
  const unread = watching(SHARDED);
  await unread.live.status();
  assert.equal(unread.shown().mood, 'unknown');

  const { live, shown } = await withShards(shard(0));
  live.tape.push({ event: 'status', status: SHARDED, asked: 0, t: Date.now() + 60000 });
  assert.equal(shown().words, 'a leads in term 7. The state of the shards is unknown.');
});

test('the summary is not green while a check or a diagnosis finds something, or before a diagnosis', async () => {
  const { cluster, live, shown } = await withShards(shard(0));
  assert.equal(shown(0, { findings: [] }).mood, 'unknown');
  assert.deepEqual(shown(0, { isCurrent: true, findings: [{ kind: 'reader-stuck' }] }),
    { words: 'a leads in term 7. All 3 nodes keep up. Found: reader-stuck.', mood: 'uneasy', stale: false });

  for (const [name, ok, feeling] of [['shards', false, 'uneasy'], ['cluster', false, 'bad'], ['cluster', true, 'good']]) {
    cluster['/health'] = { checks: [{ name, ok, detail: 'the disk is full' }] };
    await live.health();
    assert.equal(shown().mood, feeling);
  }
});

test('a leader without a majority or an answer, and a node that it does not hear, are not green', async () => {
  const cutOff = { ...WELL, nodes: [WELL.nodes[0], member('b', { state: 'deaf' }), member('c')] };
  for (const [status, feeling, words] of [
    [{ ...WELL, quorum: 'lost' }, 'bad', 'a leads in term 7, but hears no majority.'],
    [{ ...WELL, leader: 'a', nodes: [member('a', { reachable: false }), member('b'), member('c')] }, 'uneasy',
      'The followers still name a as the leader of term 7. a does not answer.'],
    [cutOff, 'uneasy', 'a leads in term 7. b is out of touch with the leader.'],
  ]) {
    const { live, shown } = watching(status);
    await live.status();
    assert.deepEqual(shown(), { words, mood: feeling, stale: false });
  }
});

test('before the first status the page is neutral, whatever the nodes remember', async () => {
  const { cluster, live, shown, happens } = watching(null);
  happens('a', 'commitAdvanced', { last: { index: 900, term: 7 } });
  happens('b', 'commitAdvanced', { last: { index: 1, term: 7 } });
  assert.equal(shown().mood, 'unknown');
  await assert.rejects(live.status());
  assert.deepEqual(shown(), { words: 'Waiting for an answer.', mood: 'unknown', stale: false });

  cluster['/api/v1/status'] = WELL;
  await live.status();
  assert.equal(shown().mood, 'good');
  assert.deepEqual([sentence(live.tape.at(2)), mood(live.tape.at(2))],
    ['No leader is known. The role of a and b is unknown.', 'unknown']);
});

test('the event of a new leader is shown only together with a status, once, and at its own time', async () => {
  const { cluster, live, shown, happens } = watching(WELL);
  await live.status();
  happens('b', 'stateChanged', { term: 8, from: 'Candidate', to: 'Leader' });
  happens('b', 'electionWon', { term: 8 });
  await live.events.poll();
  assert.equal(shown().words, 'a leads in term 7. All 3 nodes keep up.');

  const nodes = [member('a', { reachable: false }), member('b', { role: 'leader', term: 8 }), member('c', { term: 8 })];
  Object.assign(cluster, { dead: ['a'], '/api/v1/status': { ...WELL, term: 8, nodes } });
  await live.status();
  assert.equal(shown().words, 'b leads in term 8. a does not answer.');
  assert.deepEqual(live.tape.marks.map(({ text }) => text), ['b leads in term 8', 'a does not answer any more']);
  assert.equal(Math.round((Date.now() - live.tape.marks[0].t) / 60000), 1);
});

test('an old status is stale, but an outage only if the page has asked in vain', async () => {
  const { cluster, live, shown } = watching(WELL);
  await live.status();
  assert.deepEqual([shown(60000).mood, shown(60000).stale], ['unknown', true]);

  cluster.dead = ['a', 'b', 'c'];
  await assert.rejects(live.status());
  assert.deepEqual([shown().mood, shown(60000).mood], ['unknown', 'bad']);
});

test('the source is the node that has answered, although the page turns to others without a majority', async () => {
  const { cluster, live } = watching({ ...WELL, quorum: 'lost' });
  cluster.dead = ['b', 'c'];
  await live.status();
  assert.deepEqual([live.source, live.events.reached(), live.nodes.candidates()[0]], ['a', ['a'], 'a']);

  cluster.dead = [];
  await live.status();
  assert.equal(live.source, 'b');
});

test('the overview has the locks of all groups, and names those that it cannot read', async () => {
  const { cluster, live } = await withShards(shard(0));
  cluster['/groups/main/api/v1/locks'] = { locks: [{ name: 'one' }] };
  cluster['/sets/lots/api/v1/locks'] = { locks: [{ name: 'two' }] };
  await live.locks();
  cluster['/sets/lots/api/v1/locks'] = null;
  await live.locks();
  assert.deepEqual(live.tape.head.locks.list.map(({ name }) => name), ['one', 'two']);
  assert.deepEqual(live.tape.head.locks.unread, ['sets/lots']);
});
