// Two texts, line by line.

import { bytesOf, plural, tags, utf8, visible } from "./lib.js";

const { div, p, pre, span } = tags;

// The unchanged lines that are shown around a change.
const AROUND = 3;

// The comparison of very different texts would take long, and help nobody.
const MOST_EDITS = 4000;

function shorten(lines, first, last) {
  const head = first ? 0 : AROUND;
  const tail = last ? 0 : AROUND;
  if (lines.length <= head + tail + 1) return lines;
  return [...lines.slice(0, head), null, ...(tail ? lines.slice(-tail) : [])];
}

// A change of a line end or of an invisible character must be seen too.
const shown = (line) => line.replaceAll("\r", "␍").split("\t").map(visible).join("\t");

export function Difference({ before, after }) {
  if (before === after) return p({ class: "empty" }, "Both are the same.");
  const parts = Diff.diffLines(before, after, { maxEditLength: MOST_EDITS });
  if (!parts) return p({ class: "note" }, "The texts differ too much to show the lines.");
  const lines = parts.flatMap((part, i) => {
    const all = part.value.replace(/\n$/, "").split("\n");
    const tone = part.added ? "added" : part.removed ? "removed" : "";
    const shown = tone ? all : shorten(all, i === 0, i === parts.length - 1);
    return shown.map((text) => [text === null ? "gap" : tone, text]);
  });
  const number = (tone) => lines.filter(([t]) => t === tone).length;
  return div({ class: "difference" },
    p({ class: "note" }, `${plural(number("added"), "line")} added, ${plural(number("removed"), "line")} removed`),
    pre({ tabIndex: 0, "aria-label": "Changes" }, lines.map(([tone, text], i) =>
      span({ class: "line " + tone, key: i }, text === null ? "⋯" : `${{ added: "+", removed: "−" }[tone] ?? " "} ${shown(text)}`))));
}

// The difference between two values in base64: as text if both are text.
export function ValueDifference({ before, after }) {
  const texts = [before, after].map((value) => utf8(bytesOf(value)));
  const [old, now] = texts.includes(null) ? [before, after].map((value) => value.replace(/.{76}/g, "$&\n")) : texts;
  return Difference({ before: old, after: now });
}
