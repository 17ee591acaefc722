// The entry point of the dashboard: connects the sources of events, a cluster or a trace, with what the page draws.

import { byId, el, redraw, say } from './dom.mjs';
import { Diagnosis, drawFindings, ofAlarms, raised } from './findings.mjs';
import { headline } from './headline.mjs';
import { ListView } from './list.mjs';
import { Live } from './live.mjs';
import { drawLocks } from './locks.mjs';
import { Nodes, isDenied } from './nodes.mjs';
import { STALE_MS, TRACE_TIMEOUT_MS } from './picture.mjs';
import { drawRing } from './ring.mjs';
import { Strips } from './strips.mjs';
import { NodeTable } from './table.mjs';
import { Tape } from './tape.mjs';
import { timeOfDay } from './text.mjs';
import { Timeline } from './timeline.mjs';
import { NotATrace, readTraces } from './trace.mjs';
import { drawUsage } from './usage.mjs';
import { Views } from './views.mjs';
import { mood, number, sentence } from './words.mjs';

const MAX_LIVE_EVENTS = 20000;
const REDRAW_MS = 100;

/**
 * Numbers that grow all the time. Screen readers get them replaced, or they would read the sentence again each time.
 */
const COUNTED = /[\d,]+(?= (?:entr|s\b|min\b))/g;

const table = new NodeTable(byId('nodes'));
const timeline = new Timeline(soon);
const nodes = new Nodes(location);
const live = new Live(new Tape(MAX_LIVE_EVENTS), nodes, soon);
const diagnosis = new Diagnosis(nodes, soon);
const list = new ListView(nodes, soon);
const views = new Views(list, soon);
let trace = null;
let strips = null;
let due = false;
let drawn = 0;

function soon() {
  if (!due) {
    due = true;
    setTimeout(() => requestAnimationFrame(draw), Math.max(0, REDRAW_MS - (performance.now() - drawn)));
  }
}

const showsOverview = () => trace !== null || !views.place.subject;

/** Draws the view. Lists and findings are read from here, so that a hidden tab asks for none. */
function draw() {
  due = false;
  drawn = performance.now();
  const overview = showsOverview();
  const contact = live.contact(Date.now());
  byId('overview').hidden = !overview || (trace === null && live.refused);
  byId('list').hidden = overview;
  if (overview) {
    timeline.draw();
    drawOverview(timeline.tape.at(timeline.index), contact);
  } else {
    drawPresent(live.tape.head, contact);
    list.draw(live.tape.head, contact);
  }
  sources(contact);
}

function drawSummary({ words, mood: feeling, stale }, when = '') {
  redraw(byId('sentence'), `${when}${words}`.split(/(?<=\. )/), (part) => el('span', {}, part));
  say(byId('spoken'), words.replace(COUNTED, 'some'));
  document.body.dataset.mood = feeling;
  byId('overview').toggleAttribute('data-stale', stale);
}

/** Draws the summary and the findings for the newest picture of a running cluster. */
function drawPresent(picture, contact) {
  if (contact.isCurrent) {
    diagnosis.keepUp(picture, Date.now());
  }
  const shown = diagnosis.shown(picture, Date.now());
  drawSummary(headline(picture, contact, shown));
  drawFindings(shown);
}

function drawPast(picture) {
  const when = trace ? '' : `At ${timeOfDay(timeline.time())}, not now: `;
  drawSummary({ words: sentence(picture), mood: mood(picture), stale: false }, when);
  drawFindings(ofAlarms(raised(picture)));
}

function drawOverview(picture, contact) {
  const present = timeline.following;
  const now = present ? Date.now() : picture.now;
  if (present) {
    drawPresent(picture, contact);
  } else {
    drawPast(picture);
  }
  drawRing(byId('ring'), picture, now, trace ? TRACE_TIMEOUT_MS : live.timeout);
  byId('ring').setAttribute('aria-label', `The nodes on a ring. ${byId('sentence').textContent}`);
  table.draw(picture, now);
  strips.draw(picture);
  drawUsage(picture, present ? diagnosis.report?.versions : null);
  drawLocks(picture.locks, !picture.leader() || (present && now - live.locksAt > STALE_MS));
  say(byId('rates'), rates(picture));
  say(byId('world'), picture.world ? `Last event around the nodes: ${picture.world}` : '');
}

function rates(picture) {
  const rate = picture.rate();
  const latency = picture.latency();
  const parts = [`Committed: ${rate === null ? '–' : number(rate)} entries/s`];
  if (picture.shards) {
    parts[0] += ` in ${picture.status.group}`;
  }
  if (trace) {
    parts.push(`from append to commit: ${latency === null ? '–' : `${latency.toFixed(2)} ms`}`);
  } else {
    const load = picture.isCurrent(picture.load) ? picture.load : null;
    parts.push(`requests by HTTP: ${load ? `${number(load.rate)}/s` : '–'}`);
    parts.push(`answered in ${load?.mean ? `${load.mean.toFixed(1)} ms` : '–'} on average`);
  }
  return parts.join(' · ');
}

function sources({ isCurrent }) {
  document.body.classList.toggle('trace', trace !== null);
  byId('close').hidden = trace === null;
  byId('bar').hidden = trace !== null;
  if (trace) {
    say(byId('source'), trace);
    return;
  }
  say(byId('cluster'), live.cluster ? `${live.cluster} / ${live.group}` : '');
  const open = live.events.reached();
  const last = live.answered ? `The last answer came from ${live.source} at ${timeOfDay(live.answered)}` : 'Connecting';
  const source = isCurrent ? `Live from ${live.source}${open.length ? `; events from ${open.join(', ')}` : ''}` : last;
  say(byId('source'), `${source}${live.trouble ? `. ${live.trouble}` : ''}`);
  byId('tokens').hidden = !live.refused && !nodes.token && !isDenied(list.listing?.failure);
  views.drawLinks(nodes, live.tape.head);
}

function show(tape, following) {
  strips?.place.replaceChildren();
  strips = new Strips(byId('strips'), byId('entry'), tape);
  timeline.load(tape, following);
}

function problem(text) {
  say(byId('problem'), text);
  byId('problem').hidden = text === '';
  byId('problem').scrollIntoView({ block: 'center' });
}

let reading = 0;

async function open(files) {
  const turn = ++reading;
  const tape = new Tape();
  const names = files.map((file) => file.name).join(', ');
  problem('');
  byId('progress').hidden = false;
  try {
    const { headers, torn } = await readTraces(files, (event) => tape.push(event), (bytes, all) => {
      byId('progress').value = all ? bytes / all : 0;
      if (turn !== reading) {
        throw new NotATrace('');
      }
    });
    trace = `${names}: ${number(tape.end)} events of ${about(headers)}`
      + `${torn ? `, ${number(torn)} torn lines skipped` : ''}`;
    say(byId('cluster'), `${headers[0].cluster} / ${headers[0].group}`);
    show(tape, false);
    timeline.go(tape.marks[0]?.index ?? tape.dropped);
  } catch (failure) {
    problem(failure instanceof NotATrace ? failure.message : `${names} could not be read: ${failure.message}`);
  } finally {
    byId('progress').hidden = turn === reading;
  }
}

function about(headers) {
  const [first] = headers;
  return first.seed === undefined ? headers.map((header) => header.node).join(', ') : `seed ${first.seed}`;
}

function close() {
  reading++;
  trace = null;
  problem('');
  show(live.tape, true);
}

function listen() {
  byId('open').addEventListener('click', () => byId('file').click());
  byId('file').addEventListener('change', ({ target }) => {
    const files = [...target.files];
    target.value = ''; // or choosing the same file again would be no change
    if (files.length) {
      open(files);
    }
  });
  byId('close').addEventListener('click', close);
  addEventListener('dragover', (event) => { event.preventDefault(); document.body.classList.add('drop'); });
  addEventListener('dragleave', () => document.body.classList.remove('drop'));
  addEventListener('drop', (event) => {
    event.preventDefault();
    document.body.classList.remove('drop');
    if (event.dataTransfer.files.length) {
      open([...event.dataTransfer.files]);
    }
  });
  byId('tokens').addEventListener('submit', (event) => {
    event.preventDefault();
    nodes.token = byId('token').value.trim();
    views.arrive(); // drops what the last token was allowed to see
  });
}

listen();
views.arrive();
show(live.tape, true);
live.start(() => trace === null && showsOverview() && !document.hidden);
setInterval(() => trace === null && soon(), 2 * REDRAW_MS);
