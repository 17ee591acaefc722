// Turns what clients have stored, sizes and times into text that hides nothing. Needs no browser.

/** Characters that cannot be seen, look like a plain space, or change the direction of the text around them. */
const UNSEEN = /((?:(?![ \ufe0f])[\p{Cc}\p{Cf}\p{Cs}\p{Z}\p{Default_Ignorable_Code_Point}])+)/gu;

/** In bytes, only printable ASCII is taken for text. */
const NOT_ASCII = /([^ -~]+)/;

const NAMED = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };
const BYTES = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];
const TIMES = [['d', 86400], ['h', 3600], ['min', 60], ['s', 1]];

const code = (character) => character.codePointAt(0).toString(16).padStart(2, '0');
const escaped = (run) => [...run].map((character) => NAMED[character] ?? `\\u{${code(character)}}`).join('');

/** Returns the text with an escape such as `\u{202e}` for each character that cannot be seen. */
export const visible = (text) => text.replace(UNSEEN, escaped);

/** Does `visible`, and keeps line breaks and tabs. */
export const lines = (text) => text.replace(/[^\n\t]+/g, visible);

/**
 * Splits a field of an answer into text and escapes, which take turns, so that the page can tell an escape from the
 * same letters in the text. The first piece is text.
 *
 * @param encoding base64 if the field is not UTF-8; then an escape is a byte, such as `\xff`
 */
export function pieces(field, encoding) {
  const asBytes = (run) => [...run].map((byte) => `\\x${code(byte)}`).join('');
  const [parts, escape] = encoding ? [atob(field).split(NOT_ASCII), asBytes] : [field.split(UNSEEN), escaped];
  return parts.map((part, i) => (i % 2 ? escape(part) : part));
}

/** Returns the bytes of a field of an answer. */
export function bytes(field, encoding) {
  return encoding ? Uint8Array.from(atob(field), (byte) => byte.charCodeAt(0)) : new TextEncoder().encode(field);
}

/** Returns bytes in hexadecimal, with 16 in a line. */
export function hex(all) {
  return Array.from(all, (byte, i) => byte.toString(16).padStart(2, '0') + (i % 16 === 15 ? '\n' : ' '))
    .join('').trimEnd();
}

export function size(count) {
  const unit = Math.min(BYTES.length - 1, Math.floor(Math.log2(Math.max(1, count)) / 10));
  return count === 1 ? '1 byte' : `${(count / 1024 ** unit).toFixed(unit === 0 ? 0 : 1)} ${BYTES[unit]}`;
}

/** Returns a time in its largest unit and the next one, such as `2 h 5 min`. */
export function duration(ms) {
  const seconds = Math.round(ms / 1000);
  const first = TIMES.findIndex(([, length]) => seconds >= length);
  if (first < 0) {
    return '0 s';
  }
  const [[unit, length], next] = TIMES.slice(first);
  const rest = next ? Math.floor((seconds % length) / next[1]) : 0;
  return `${Math.floor(seconds / length)} ${unit}${rest ? ` ${rest} ${next[0]}` : ''}`;
}

export const timeOfDay = (t) => new Date(t).toLocaleTimeString('en-GB');

export const dateAndTime = (t) => new Date(t).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });
