// Stores events in order, and computes the picture of any moment from them. Needs no browser.

import { Picture } from './picture.mjs';
import { remark } from './words.mjs';

const TEXTS = 5000;

export class Tape {
  /**
   * @param limit the most events to store; the oldest are dropped
   * @param every after this many events a picture is stored, from which later ones are computed
   */
  constructor(limit = Infinity, every = 1000) {
    Object.assign(this, { limit, every, dropped: 0, events: [], marks: [], head: new Picture(), texts: new Map() });
    this.frames = [new Picture()];
    this.near = { index: 0, picture: new Picture() };
  }

  /** Returns the index after the newest event. */
  get end() {
    return this.dropped + this.events.length;
  }

  get firstTime() {
    return this.events.length ? this.events[0].t : 0;
  }

  push(event) {
    const mark = remark(event, this.head);
    event.t = Math.max(event.t, this.head.now);
    this.head.apply(event);
    this.events.push(event);
    if (mark) {
      this.marks.push({ ...mark, index: this.end });
    }
    if (this.events.length % this.every === 0) {
      this.frames.push(this.head.clone());
      this.forget();
    }
    if (event.event === 'execute') {
      this.note(event.index, null, event.word);
    }
  }

  forget() {
    while (this.events.length > this.limit) {
      this.events.splice(0, this.every);
      this.frames.shift();
      this.dropped += this.every;
      this.marks = this.marks.filter((mark) => mark.index > this.dropped);
    }
  }

  /**
   * Stores the text of an entry. The simulator reports only commands that were executed, so their text is stored for
   * any term.
   */
  note(index, term, text) {
    this.texts.set(`${index}@${term ?? ''}`, String(text).slice(0, 300));
    if (this.texts.size > TEXTS) {
      this.texts.delete(this.texts.keys().next().value);
    }
  }

  text(index, term) {
    return this.texts.get(`${index}@${term}`) ?? this.texts.get(`${index}@`) ?? '';
  }

  /** Returns the picture after the first `index` events, which the caller must not change. */
  at(index) {
    const wanted = Math.min(this.end, Math.max(this.dropped, index));
    if (wanted === this.end) {
      return this.head;
    }
    const frame = Math.floor((wanted - this.dropped) / this.every);
    const begin = this.dropped + frame * this.every;
    if (this.near.index > wanted || this.near.index < begin) {
      this.near = { index: begin, picture: this.frames[frame].clone() };
    }
    for (; this.near.index < wanted; this.near.index++) {
      this.near.picture.apply(this.events[this.near.index - this.dropped]);
    }
    return this.near.picture;
  }

  /** Returns the index after the last event that is not later than `t`. */
  indexAt(t) {
    let low = 0;
    let high = this.events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.events[middle].t <= t) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return this.dropped + low;
  }

  /** Returns the next notable event, or the previous one; undefined when there is none. */
  next(index, kind) {
    return this.marks.find((mark) => mark.index > index && (!kind || mark.kind === kind));
  }

  previous(index, kind) {
    return this.marks.findLast((mark) => mark.index < index && (!kind || mark.kind === kind));
  }

  /** Returns the last notable event up to this index. */
  lastMark(index) {
    return this.marks.findLast((mark) => mark.index <= index);
  }
}
