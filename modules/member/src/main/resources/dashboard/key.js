// One key: its value in several formats, its history, and the editor.

import { api, bytesOf, Choice, count, covers, keyOf, Pending, plural, size, tags, usePolled, useState, utf8,
  view } from "./lib.js";
import { Difference, ValueDifference } from "./difference.js";
import { Editor } from "./editor.js";
import { when } from "./restore.js";

const { button, dd, div, dl, dt, h2, li, p, pre, span, ul } = tags;

const TOKENS = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

// JSON with line breaks; null if the text is no object or list. Numbers stay as they are written, because
// JavaScript would round large ones.
export function json(text) {
  try {
    const value = JSON.parse(text);
    if (value === null || typeof value !== "object") return null;
  } catch (other) {
    return null;
  }
  let depth = 0;
  let before = "";
  let laidOut = "";
  const line = () => "\n" + "  ".repeat(depth);
  for (const [token] of text.matchAll(TOKENS)) {
    const closes = token === "}" || token === "]";
    if (closes) depth--;
    const empty = closes && (before === "{" || before === "[");
    if (!empty && (closes || before === "{" || before === "[" || before === ",")) laidOut += line();
    laidOut += token === ":" ? ": " : token;
    if (token === "{" || token === "[") depth++;
    before = token;
  }
  return laidOut;
}

// The formats of a value, the best one first.
export function formats(value) {
  const text = utf8(bytesOf(value.value));
  const all = [];
  if (value.kubernetes) all.push(["Kubernetes", JSON.stringify(value.kubernetes, null, 2)]);
  const object = text !== null && json(text);
  if (object) all.push(["JSON", object]);
  if (text !== null) all.push(["Text", text]);
  all.push(["Base64", value.value.replace(/.{76}/g, "$&\n")]);
  return all;
}

function Value({ value, onWhole }) {
  const all = formats(value);
  const [chosen, choose] = useState();
  const [format, text] = all.find(([name]) => name === chosen) ?? all[0];
  return div(
    view(Choice, { label: "Format", value: format, onChoose: choose, options: all.map(([name]) => [name, name]) }),
    value.size === 0 ? p({ class: "empty" }, "The value is empty.")
      : pre({ class: "value", tabIndex: 0, "aria-label": "Value" }, text),
    value.cut && p("Only the beginning is shown. ",
      button({ type: "button", onClick: onWhole }, `Show all ${size(value.size)}`)));
}

// The difference between a revision and the one before it. The oldest one that a compaction has left can be read only
// at the revision of that compaction.
function Revision({ base64, revision, before, compacted, onRestore, onUndo }) {
  const polled = usePolled(async () => {
    const at = (one) => one && one.version > 0
      ? api("value", { key: base64, revision: Math.max(one.revision, compacted), whole: true }) : undefined;
    const [now, old] = await Promise.all([at(revision), at(before)]);
    return { now, old };
  }, `${base64} ${revision.revision}`);
  if (!polled.data) return view(Pending, { of: polled, what: "this revision" });
  const { now, old } = polled.data;
  const [first, second] = [old, now].map((value) => value && formats(value)[0]);
  // The best format, unless it hides the change or the two values do not share it.
  const isLaidOut = first?.[1] !== second?.[1] && (!first || !second || first[0] === second[0]);
  return div(isLaidOut ? view(Difference, { before: first?.[1] ?? "", after: second?.[1] ?? "" })
    : view(ValueDifference, { before: old?.value ?? "", after: now?.value ?? "" }),
  div({ class: "buttons" },
    now && onRestore && !now.kubernetes && button({ type: "button", onClick: () => onRestore(now) },
      "Edit the key from this value"),
    now && onUndo && button({ type: "button", onClick: () => onUndo({ key: base64, prefix: false, revertChanged: true,
      to: String(Math.max(revision.revision, compacted)) }) }, "Restore to this time …")));
}

function History({ base64, at, ...shared }) {
  const polled = usePolled(() => api("history-of", { key: base64 }), `history ${base64} ${at}`);
  const [open, setOpen] = useState();
  if (!polled.data) return view(Pending, { of: polled, what: "the history" });
  const { revisions, compacted } = polled.data;
  return div(
    ul({ class: "history" }, revisions.map((one, i) => li({ key: one.revision },
      button({ type: "button", class: "branch", "aria-expanded": open === one.revision,
        onClick: () => setOpen(open === one.revision ? undefined : one.revision) },
      span({ class: "name" }, one.version === 0 ? "deleted" : one.version === 1 ? "created" : "changed"),
      span({ class: "number when" }, when(one)),
      span({ class: "number" }, `revision ${count(one.revision)}`),
      span({ class: "number" }, one.version === 0 ? "" : size(one.bytes))),
      open === one.revision && view(Revision, { base64, revision: one, before: revisions[i + 1], compacted,
        ...shared })))),
    compacted > 0 && p({ class: "note" }, `Older revisions than ${count(compacted)} are compacted.`));
}

function Facts({ value }) {
  const facts = [["Size", size(value.size)], ["Changed in revision", count(value.revision)],
    ["Created in revision", count(value.created)], ["Written", plural(value.version, "time")],
    ["Lease", value.lease === "0" ? "none" : value.lease]];
  return dl({ class: "facts" }, facts.map(([name, fact]) => div({ key: name }, dt(name), dd(fact))));
}

export function KeyPage({ base64, session, onChange, onUndo }) {
  const [whole, setWhole] = useState(false);
  const [editing, setEditing] = useState(base64 ? undefined : {});
  const polled = usePolled(() => base64 && api("value", { key: base64, whole: whole || undefined }),
    `value ${base64} ${whole}`, base64 && !editing && 5000);
  const value = polled.data;
  const done = (changed) => {
    setEditing(undefined);
    if (changed) { onChange(); polled.again(); }
  };
  if (editing) return view(Editor, { base64, value: editing.key ? editing : undefined, from: editing.from, onDone: done });
  if (!value) return view(Pending, { of: polled, what: "this key" });
  const writable = session.editable && (session.writable?.some((range) => covers(range, base64)) ?? true);
  const editable = writable && !value.kubernetes;
  // The editor compares and merges with all of the current value.
  const restore = async (old) => {
    const all = value.cut ? await api("value", { key: base64, whole: true }).catch(() => undefined) : value;
    // After a failure the view asks for the same, and shows the error.
    if (all) setEditing({ ...all, from: old.value });
    else setWhole(true);
  };
  return div(
    h2({ class: "key" }, keyOf(base64)),
    value.exists ? [view(Facts, { value }), view(Value, { value, onWhole: () => setWhole(true) })]
      : p({ class: "empty" }, "This key does not exist now."),
    editable && p(button({ type: "button", disabled: value.cut, onClick: () => setEditing(value) },
      value.exists ? "Edit" : "Create")),
    !session.editable && p({ class: "note" }, "This page only reads, because authentication is off."),
    session.editable && !writable && p({ class: "note" }, "Your user may only read this key."),
    writable && value.kubernetes && p({ class: "note" }, "Change this object with kubectl."),
    tags.h3("History"),
    view(History, { base64, at: value.revision, onRestore: editable && restore,
      onUndo: (writable || !session.editable) && onUndo }));
}
