// Reads traces (trace.md) in slices, so that the page stays responsive while it reads a large one.

import { TRACE_TIMEOUT_MS } from './picture.mjs';

const SLICE = 256 * 1024;
const VERSION = 1;

/** The fields without which an event would be shown wrongly. The lack of any other one makes the event fail. */
const NEEDED = { role: 'to', applied: 'index', truncate: 'from', violation: 'what', fault: 'what' };

export class NotATrace extends Error {}

const isIncomplete = (event) => (Object.hasOwn(NEEDED, event.event) && event[NEEDED[event.event]] === undefined)
  || (event.role !== undefined && !(typeof event.role === 'string' && Number.isFinite(event.term)));

/** Passes an event on, and names its place if it cannot be shown. */
function deliver(sink, event, file, line) {
  try {
    if (!isIncomplete(event)) {
      sink(event);
      return;
    }
  } catch {
    // Reported below.
  }
  throw new NotATrace(`${file}, line ${line}: the event ${event.event} is incomplete. Delete that line.`);
}

/** Turns the lines of a file into events. A header tells to which clock the times after it belong. */
export class Lines {
  header = null;
  torn = 0;
  base = 0;
  rest = '';
  count = 0;
  last = null;

  constructor(name) {
    this.name = name;
  }

  /** Returns the event `ended` if the process of a live node has recorded no stop; else nothing. */
  ending() {
    const { last, header } = this;
    const isOpen = last && header.node && !['stopped', 'failed'].includes(last.event);
    return isOpen ? [{ event: 'ended', node: header.node, t: last.t }] : [];
  }

  take(text, sink) {
    const lines = (this.rest + text).split('\n');
    this.rest = lines.pop();
    lines.forEach((line) => this.line(line, sink));
  }

  end(sink) {
    this.line(this.rest, sink);
    if (this.header === null) {
      throw new NotATrace(`${this.name} is not a trace: it is empty. Nodes write one when raft.trace.file is set.`);
    }
  }

  line(line, sink) {
    this.count++;
    if (line.trim() === '') {
      return;
    }
    let event = null;
    try {
      event = JSON.parse(line);
    } catch {
      this.torn++;
    }
    if (event?.['balsa-trace'] !== undefined) {
      this.ending().forEach((ended) => sink(ended, this.count));
      this.begin(event);
    } else if (this.header === null) {
      throw new NotATrace(`${this.name} is not a trace: its first line has no field balsa-trace. `
        + 'Choose a .jsonl file of target/traces, or of a node with raft.trace.file.');
    } else if (event !== null && typeof event === 'object' && Number.isFinite(event.t)) {
      event.t = this.base + event.t / 1e6;
      this.last = { event: event.event, t: event.t };
      sink(event, this.count);
    }
  }

  begin(header) {
    if (header['balsa-trace'] !== VERSION) {
      throw new NotATrace(`${this.name} is of version ${header['balsa-trace']}; this page reads version ${VERSION}. `
        + 'Open it with the page of a newer node.');
    }
    this.header ??= header;
    this.last = null;
    this.base = header.began ? Date.parse(header.began) : 0;
  }
}

const breath = () => new Promise((resolve) => setTimeout(resolve));

async function readOne(file, sink, progress) {
  const lines = new Lines(file.name);
  const decoder = new TextDecoder();
  for (let from = 0; from < file.size; from += SLICE) {
    const bytes = await file.slice(from, from + SLICE).arrayBuffer();
    lines.take(decoder.decode(bytes, { stream: true }), sink);
    progress(Math.min(file.size, from + SLICE));
    await breath();
  }
  lines.end(sink);
  return lines;
}

/**
 * Reads one trace, or those of several nodes of one cluster, whose events it sorts by their clocks.
 *
 * @param files blobs with names
 * @param sink receives the events in order
 * @param progress is called with the bytes read and the size of all files
 * @returns headers, and how many lines were torn
 */
export async function readTraces(files, sink, progress) {
  const all = files.reduce((sum, file) => sum + file.size, 0);
  let before = 0;
  const read = [];
  const gathered = [];
  for (const file of files) {
    const take = (event, line) =>
      (files.length === 1 ? deliver(sink, event, file.name, line) : gathered.push([event, file.name, line]));
    read.push(await readOne(file, take, (bytes) => progress(before + bytes, all)));
    before += file.size;
  }
  // Traces that end together were only copied then.
  const end = Math.max(...read.map(({ last }) => last?.t ?? 0));
  gathered.push(...read.flatMap((lines) => lines.ending()).filter(({ t }) => t < end - TRACE_TIMEOUT_MS)
    .map((ended) => [ended]));
  gathered.sort(([one], [other]) => one.t - other.t);
  for (let i = 0; i < gathered.length; i++) {
    deliver(sink, ...gathered[i]);
    if (i % 2000 === 1999) {
      await breath();
    }
  }
  return { headers: read.map((lines) => lines.header), torn: read.reduce((sum, lines) => sum + lines.torn, 0) };
}
