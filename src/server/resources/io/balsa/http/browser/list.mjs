// Draws the page of keys, locks or sessions that a listing has read.

import { arrange, byId, drawTitles, el, redraw, say } from './dom.mjs';
import { Listing } from './listing.mjs';
import { choices, covered, nameOf } from './scopes.mjs';
import { drawReplicas, replicaMap } from './shards.mjs';
import { timeOfDay } from './text.mjs';
import { number } from './words.mjs';

const PLACE = { title: 'in', of: ({ scope }) => nameOf(scope) };

/**
 * Besides what a `Listing` needs, a subject has the `field` of the answer with its items, the `id` of an item, a `note`
 * on the page, and `columns`. A column has a `title`, takes its data `of` an item, and may `draw` it as more than text.
 */
export class ListView {
  listing = null;

  constructor(nodes, told) {
    Object.assign(this, { nodes, told });
    const on = (id, act) => byId(id).addEventListener('click', () => {
      act();
      told();
    });
    on('previous', () => this.listing.back());
    on('next', () => this.listing.forward());
    on('refresh', () => { this.listing.due = 0; });
  }

  /** Shows the first page of a subject; nothing for no subject. */
  open(subject, prefix, scope = '') {
    this.listing?.forget();
    this.listing = subject ? new Listing(subject, this.nodes, this.told) : null;
    this.listing?.open(prefix);
    Object.assign(this, { scope, rows: new Map(), drawn: null });
    byId('rows').replaceChildren();
    byId('whole').close();
    byId('list').hidden = !subject;
    if (subject) {
      byId('list').className = subject.name;
      byId('search').hidden = !subject.hasPrefix;
      byId('refresh').hidden = subject.polls;
      say(byId('h-list'), subject.name);
    }
  }

  columns() {
    return [...this.listing.subject.columns, ...(this.listing.scopes.length > 1 ? [PLACE] : [])];
  }

  /** Draws what only a cluster with shards has: the choice of the groups, and the map. */
  drawShards(status) {
    const { subject, page } = this.listing;
    const all = choices(subject, status);
    byId('scopes').hidden = all.length === 0;
    redraw(byId('scope'), all, ([value, label]) => el('option', { value }, label));
    if (byId('scope').value !== this.scope) {
      byId('scope').value = this.scope;
    }
    byId('map').hidden = !page?.shards;
    redraw(byId('hosts'), page?.shards ? replicaMap(page, status?.nodes ?? []) : [], drawReplicas);
  }

  /**
   * @param obstacle why the cluster cannot be read now; empty if it can
   */
  draw(obstacle, picture) {
    const { listing } = this;
    listing.cover(covered(listing.subject, this.scope, picture.status));
    this.drawShards(picture.status);
    drawTitles(byId('rows'), this.columns().map(({ title }) => title));
    if (!obstacle) {
      listing.keepUp(Date.now());
    }
    const { subject, page, cursors } = listing;
    const items = page?.[subject.field] ?? [];
    const trouble = listing.trouble(obstacle);
    say(byId('trouble'), trouble);
    say(byId('found'), page ? this.found(items.length) : trouble ? '' : 'Reading…');
    say(byId('note'), subject.note(page, picture));
    say(byId('read'), page ? `read at ${timeOfDay(listing.readAt)}` : '');
    byId('list').toggleAttribute('data-stale', Boolean(page && trouble));
    byId('items').hidden = items.length === 0;
    byId('previous').setAttribute('aria-disabled', String(cursors.length === 0));
    byId('next').setAttribute('aria-disabled', String(!page?.next));
    if (this.drawn !== page) {
      this.drawn = page;
      this.rows = new Map(items.map((item) => [`${item.scope} ${subject.id(item)}`, this.row(item)]));
      arrange(byId('rows'), [...this.rows.values()].map(({ element }) => element));
    }
  }

  found(count) {
    const { subject, page, cursors, prefix, scopes } = this.listing;
    if (count === 0) {
      const where = scopes.length === 1 && scopes[0] ? ` in ${nameOf(scopes[0])}` : '';
      const which = `${cursors.length ? 'more ' : ''}${subject.name}${prefix ? ' with this prefix' : ''}`;
      return `There are no ${which}${where}.`;
    }
    return `Page ${number(cursors.length + 1)}: ${count} ${count === 1 ? subject.name.slice(0, -1) : subject.name}${
      page.next ? ', and more follow' : ''}.`;
  }

  /** Changes only the cells whose data has changed, so that the focus and selected text stay. */
  row(item) {
    const { subject, page } = this.listing;
    const row = this.rows.get(`${item.scope} ${subject.id(item)}`) ?? {
      element: el('tr', {}, ...this.columns().map(({ title }, i) =>
        (i === 0 ? el('th', { scope: 'row' }) : el('td', { 'data-label': title })))),
      drawn: [],
    };
    this.columns().forEach(({ of, draw }, i) => {
      const data = of(item, page);
      if (row.drawn[i] !== JSON.stringify(data)) {
        row.drawn[i] = JSON.stringify(data);
        row.element.children[i].replaceChildren(el('div', {}, ...(draw ? draw(data, this.nodes) : [data])));
      }
    });
    return row;
  }
}
