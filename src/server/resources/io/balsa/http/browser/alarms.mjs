// The list of the alarms that nodes raise, in their own words. It is hidden when there are none.

import { el } from './dom.mjs';

/** Returns each alarm once, with the nodes that raise it in the same words; the critical ones first. */
export function raised(picture) {
  const found = new Map();
  for (const { id, alarms } of picture.servers()) {
    for (const alarm of alarms) {
      const key = JSON.stringify(alarm);
      found.set(key, { ...alarm, nodes: [...(found.get(key)?.nodes ?? []), id] });
    }
  }
  return [...found.values()].sort((one, other) => other.critical - one.critical);
}

export class AlarmList {
  constructor(section, list) {
    Object.assign(this, { section, list, drawn: null });
  }

  /** Draws only what has changed, so that a command in the text can be selected and copied. */
  draw(alarms) {
    const key = JSON.stringify(alarms);
    if (this.drawn === key) {
      return;
    }
    this.drawn = key;
    this.section.hidden = alarms.length === 0;
    this.list.replaceChildren(...alarms.map(({ name, critical, problem, nextStep, nodes }) => el('li', {},
      el('b', { class: critical ? 'critical' : 'warning' }, name), ` on ${nodes.join(', ')}: ${problem}`,
      el('p', {}, `Next: ${nextStep}`))));
  }
}
