// What the page at / makes of shards and readers, without a browser: node --test src/test/js/

import assert from 'node:assert/strict';
import test from 'node:test';
import { KEYS } from '../../server/resources/io/balsa/http/browser/keys.mjs';
import { READERS } from '../../server/resources/io/balsa/http/browser/readers.mjs';
import { choices, covered } from '../../server/resources/io/balsa/http/browser/scopes.mjs';
import { SESSIONS } from '../../server/resources/io/balsa/http/browser/sessions.mjs';
import { SHARDS, replicaMap } from '../../server/resources/io/balsa/http/browser/shards.mjs';
import { ofSet, quotas } from '../../server/resources/io/balsa/http/browser/usage.mjs';

const shard = (group, leader, usedBytes, nodes = ['n1', 'n2']) =>
  ({ group, leader, usedBytes, nodes, wanted: nodes, missing: [], alarms: [] });

test('a set has a row with its leaders, size, version and writes', () => {
  const set = { name: 'lots', shards: 2, leaderless: 0, leaders: { n1: 1, n2: 1 }, usedBytes: 3072, versions: [1, 2] };
  assert.deepEqual(ofSet({ ...set, writesPerSecond: 1500.2 }, []),
    ['lots', '2', 'n1: 1, n2: 1', '3.0 KiB', '1, 2', '1,500']);
  assert.deepEqual(ofSet({ ...set, leaderless: 1, leaders: { n1: 1 }, versions: [], writesPerSecond: null },
    [{ group: 'lots-1', alarms: ['quota-exceeded'] }, { group: 'lots-b-0', alarms: ['quota-exceeded'] }]),
    ['lots', '2', '1 without a leader, 1 with an alarm, n1: 1', 'at least 3.0 KiB', '–', '–']);
});

test('the quota is that of the fullest node, with all its groups', () => {
  const status = { group: 'main', leader: 'n1', nodes: [{ id: 'n1', usedBytes: 1024, quotaBytes: 99, sessions: 0 }] };
  const fullest = {
    heap: { node: 'n2', usedBytes: 4096, quotaBytes: 8192, partial: false },
    disk: { node: 'n1', usedBytes: 10, quotaBytes: 0, partial: true },
  };
  assert.deepEqual(quotas(status, { fullest }).map(({ text }) => text), [
    '4.0 KiB of 8.0 KiB (50 %) on n2, all groups', 'at least 10 bytes, no quota on n1, all groups', '0 open in main']);
});

test('the room of a node is not shown as the quota of a shard', () => {
  const cells = SHARDS.columns.filter(({ title }) => /size|room/.test(title))
    .map(({ of }) => of(shard('eu-1-0', 'n1', 1024), { quotas: [{ group: 'eu-1-0', quotaBytes: 4096 }] }));
  assert.deepEqual(cells, ['1.0 KiB', '3.0 KiB, shared']);
});

test('without a leader only the replicas of silent nodes are missing', () => {
  const members = [{ id: 'n1', reachable: true }, { id: 'n2', reachable: false }];
  assert.deepEqual(replicaMap({ shards: [shard('lots-0', null, 0)] }, members).map(({ roles }) => roles),
    [['waits'], ['missing']]);
});

test('the map draws no shard as healthy that has an alarm, or whose leader does not answer', () => {
  const shards = [{ ...shard('lots-0', 'n1', 0), alarms: ['poison-command'] }, shard('lots-1', 'n3', 0, ['n1', 'n3'])];
  assert.deepEqual(replicaMap({ shards }, [{ id: 'n3', reachable: false }]).map(({ roles }) => roles),
    [['alarm', 'waits'], ['waits', ''], ['', 'missing']]);
});

const STATUS = { group: 'main', sets: [{ name: 'kv', count: 1 }, { name: 'typed', count: 2 }], keyValues: ['main', 'kv'] };

test('a shard offers only the lists that its state machine can have', () => {
  assert.deepEqual(['kv-0', 'typed-1'].map((group) => SHARDS.columns.at(-1).of({ group }, null, STATUS).offered),
    [['keys', 'locks', 'sessions'], ['locks', 'sessions', 'readers']]);
  assert.deepEqual(choices(KEYS, STATUS).map(([, label]) => label), ['all groups', 'main', 'kv', 'kv-0']);
});

test('sessions are listed in all groups, shard by shard', () => {
  assert.deepEqual(covered(SESSIONS, '', STATUS), ['groups/main', 'groups/kv-0', 'groups/typed-0', 'groups/typed-1']);
  assert.deepEqual(covered(SESSIONS, 'sets/typed', STATUS), ['groups/typed-0', 'groups/typed-1']);
  assert.deepEqual(covered(KEYS, '', STATUS), ['groups/main', 'sets/kv', 'sets/typed']);
});

test('the lag of a reader is not shown as the exact age of its oldest event', () => {
  const readers = [{ behind: 0, lagMs: 0 }, { behind: 1, lagMs: 0 }, { behind: 2, lagMs: 90000 }];
  assert.deepEqual(readers.map(READERS.columns.at(-1).of), ['–', 'unknown', 'at least 1 min 30 s']);
});
