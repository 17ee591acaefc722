// What the page at / makes of shards and readers, without a browser: node --test src/test/js/

import assert from 'node:assert/strict';
import test from 'node:test';
import { READERS } from '../../server/resources/io/balsa/http/browser/readers.mjs';
import { Growth, summary } from '../../server/resources/io/balsa/http/browser/sets.mjs';
import { SHARDS, replicaMap } from '../../server/resources/io/balsa/http/browser/shards.mjs';
import { quotas } from '../../server/resources/io/balsa/http/browser/usage.mjs';

const shard = (group, leader, usedBytes, nodes = ['n1', 'n2']) =>
  ({ group, leader, usedBytes, nodes, wanted: nodes, missing: [] });
const report = (group, applied, more) => ({ group, applied, version: 1, heapBytes: 0, diskBytes: 0, ...more });

const LIST = {
  shards: [shard('eu-1-0', 'n1', 1024), shard('eu-1-1', 'n2', 2048, ['n2']), shard('lots-0', 'n1', 10),
    shard('lots-1', null, 0, ['n1'])],
  reports: [report('eu-1-0', 9, { heapBytes: 1024 }), report('eu-1-1', 9, { heapBytes: 2048, version: 2 }),
    report('lots-0', 9, { diskBytes: 10, version: null })],
  limits: [{ node: 'n1', heapBytes: 8192, diskBytes: 0 }, { node: 'n2', heapBytes: 8192, diskBytes: 0 }],
};

test('a set has a row with its leaders, size, version and writes', () => {
  const { sets, rate } = summary(LIST, [{ group: 'eu-1-0', rate: 1000 }, { group: 'eu-1-1', rate: 500 }]);
  assert.deepEqual(sets.map(({ name, cells }) => [name, ...cells]), [
    ['eu-1', '2', 'n1: 1, n2: 1', '3.0 KiB', '1 in 1, 2 in 1', '1,500'],
    ['lots', '2', '1 without a leader, n1: 1', 'at least 10 bytes', '–', '–']]);
  assert.equal(rate, '1,500');
});

test('a node of 1.2.0 lists the shards without reports', () => {
  assert.deepEqual(summary({ shards: [shard('lots-0', 'n1', 10)] }, []).sets[0].cells,
    ['1', 'n1: 1', '10 bytes', '–', '–']);
});

test('a replayed log and a shard that reports for the first time are no writes', () => {
  const growth = new Growth();
  assert.deepEqual(growth.rates([report('a-0', 100), report('a-1', 1, { replaying: true })], 0), []);
  assert.deepEqual(growth.rates([report('a-0', 300), report('a-1', 9000), report('a-2', 9000)], 2000),
    [{ group: 'a-0', rate: 100 }]);
  assert.deepEqual(growth.rates([report('a-0', 300)], 7000), [{ group: 'a-0', rate: 0 }]);
});

test('the quota is that of the fullest node, with all its groups', () => {
  const status = { group: 'main', leader: 'n1', nodes: [{ id: 'n1', usedBytes: 1024, quotaBytes: 99, sessions: 0 }] };
  assert.deepEqual(quotas(status, summary(LIST, [])).map(({ text }) => text), [
    '4.0 KiB of 8.0 KiB (50 %) on n2, all groups', 'at least 10 bytes, no quota on n1, all groups', '0 open in main']);
});

test('the room of a node is not shown as the quota of a shard', () => {
  const cells = SHARDS.columns.filter(({ title }) => /size|room/.test(title))
    .map(({ of }) => of(LIST.shards[0], { quotas: [{ group: 'eu-1-0', quotaBytes: 4096 }] }));
  assert.deepEqual(cells, ['1.0 KiB', '3.0 KiB, shared']);
});

test('without a leader only the replicas of silent nodes are missing', () => {
  const members = [{ id: 'n1', reachable: true }, { id: 'n2', reachable: false }];
  assert.deepEqual(replicaMap({ shards: [shard('lots-0', null, 0)] }, members).map(({ roles }) => roles),
    [['waits'], ['missing']]);
});

test('a stopped reader shows how long its oldest event has waited', async () => {
  const line = (group, seconds, machine = '(main)') =>
    `raft_reader_lag_seconds{cluster="c",group="${group}",machine="${machine}",reader="report"} ${seconds}\n`;
  const metrics = {
    current: line('lots-0', 2) + line('lots-1', 90) + line('other-0', 500) + line('lots-2', 500, 'queue'),
    cutOff: line('lots-0', 700),
  };
  const shown = async (addresses) => {
    const nodes = { candidates: () => addresses, text: async (address) => metrics[address] ?? Promise.reject() };
    const page = { readers: [{ name: 'report', scope: 'sets/lots', behind: 1, lagMs: 0 }] };
    return READERS.columns.at(-1).of((await READERS.complete(page, nodes)).readers[0]);
  };
  assert.equal(await shown(['current', 'cutOff', 'down']), '1 min 30 s');
  assert.equal(await shown(['down']), 'unknown');
});
