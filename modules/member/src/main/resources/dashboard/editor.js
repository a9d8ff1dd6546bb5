// Changes a key: first the text, then a look at the difference, then the write, which fails if somebody else
// has changed the key meanwhile. Their change and this one are then merged.

import { api, base64Of, base64OfText, bytesOf, keyOf, tags, useState, utf8, view } from "./lib.js";
import { ValueDifference } from "./difference.js";

const { button, div, form, h2, input, label, p, textarea } = tags;

const BOM = "\ufeff";

// Longer merges would block the page.
const MAX_EDITS = 4000;

// The content of the text area for a value in base64, and the way back: `encode(text)` is that value again. A text
// area turns every line end into LF, so CRLF and a byte order mark stay outside of it. A value that cannot be
// rebuilt in this way is edited in base64.
function draftOf(value) {
  const all = utf8(bytesOf(value)) ?? "\0";
  const mark = all.startsWith(BOM) ? BOM : "";
  const lineEnd = all.includes("\r") ? "\r\n" : "\n";
  const text = all.slice(mark.length).replaceAll("\r\n", "\n");
  const encode = (edited) => base64OfText(mark + edited.replaceAll("\n", lineEnd));
  return !/[\0\r]/.test(text) && encode(text) === value
    ? { text, encode }
    : { text: value, encode: (edited) => base64Of(bytesOf(edited)), binary: true };
}

// The changes that turn some lines into others: each replaces the lines from `start` to before `end`.
function changes(base, changed) {
  const parts = Diff.diffArrays(base, changed, { maxEditLength: MAX_EDITS });
  if (!parts) return [{ start: 0, end: base.length, lines: changed }];
  const all = [];
  let at = 0;
  for (const part of parts) {
    if (part.added || part.removed) {
      if (all.at(-1)?.end !== at) all.push({ start: at, end: at, lines: [] });
      if (part.added) all.at(-1).lines = part.value;
      else all.at(-1).end += part.value.length;
    }
    if (!part.added) at += part.value.length;
  }
  return all;
}

// Merges two changes of a value, all in base64; null if one is not text, or if they touch the same or adjacent lines.
// Lines keep their ends, so that every other byte stays as it is.
function merge(...values) {
  const texts = values.map((value) => utf8(bytesOf(value)));
  if (texts.some((text) => text === null || text.includes("\0"))) return null;
  const [base, mine, theirs] = texts.map((text) => text.match(/[^\n]*\n|[^\n]+/g) ?? []);
  let merged = "";
  let at = -1;
  for (const change of [...changes(base, mine), ...changes(base, theirs)].sort((a, b) => a.start - b.start)) {
    if (change.start <= at) return null;
    merged += base.slice(Math.max(at, 0), change.start).join("") + change.lines.join("");
    at = change.end;
  }
  return base64OfText(merged + base.slice(Math.max(at, 0)).join(""));
}

// The value that a write replaces, in base64, and its revision.
const baseOf = (value) => ({ value: value?.value ?? "", revision: value?.revision ?? 0 });

// `value` is the key as the user has seen it, and `from` an earlier value to start with.
export function Editor({ base64, value, from, onDone }) {
  const [name, setName] = useState("");
  const [base, setBase] = useState(baseOf(value));
  const [draft, setDraft] = useState(() => draftOf(from ?? base.value));
  const [step, setStep] = useState("write");
  const [news, setNews] = useState();
  const [busy, setBusy] = useState(false);
  const key = base64 ?? base64OfText(name);
  const title = base64 ? keyOf(base64) : "New key";
  const mine = () => draft.encode(draft.text);

  const takeTheirs = (now, deletion) => {
    if (now.kubernetes) {
      setNews("This key holds an object of Kubernetes, so nothing is written. Change it with kubectl.");
      return;
    }
    const theirs = baseOf(now);
    setBase(theirs);
    if (deletion) {
      setDraft(draftOf(theirs.value));
      setStep("write");
      setNews("Somebody has changed this key meanwhile, so it is not deleted. This is its value now.");
      return;
    }
    const merged = now.exists && base.revision ? merge(base.value, mine(), theirs.value) : null;
    setNews(!now.exists ? "Somebody has deleted this key meanwhile. To write creates it again."
      : !base.revision ? "This key exists already. Compare both values before you replace it."
      : merged === null
        ? "Somebody has changed the same lines meanwhile. Below is what you would replace: edit your text, or write it anyway."
        : "Somebody has changed this key meanwhile. Their change and yours are merged: check the result.");
    if (merged !== null) setDraft(draftOf(merged));
    setStep("compare");
  };

  const write = async (deletion) => {
    setBusy(true);
    try {
      const body = { key, revision: base.revision };
      if (!deletion) body.value = mine();
      const done = await api("write", {}, body);
      if (done.written) {
        if (!base64) location.hash = "#keys/" + encodeURIComponent(key);
        onDone(true);
        return;
      }
      takeTheirs(done.now, deletion);
    } catch (failure) {
      setNews(failure.message);
    }
    setBusy(false);
  };

  const submit = (event) => {
    event.preventDefault();
    if (step === "compare") {
      write(false);
      return;
    }
    try {
      mine();
      setNews(undefined);
      setStep("compare");
    } catch (malformed) {
      setNews("The value is not valid base64.");
    }
  };
  const cancel = () => { if (base64) onDone(false); else location.hash = "#keys"; };

  return form({ class: "editor", onSubmit: submit },
    h2({ class: "key" }, title),
    news && p({ class: "news", role: "alert" }, news),
    step !== "compare" ? div(
      !base64 && label("Key", input({ required: true, value: name, autocomplete: "off",
        onInput: (event) => { setName(event.target.value); setBase(baseOf()); } })),
      label(draft.binary ? "Value in base64, because it is no text" : "Value",
        textarea({ value: draft.text, rows: 18, spellcheck: false,
          onInput: (event) => setDraft({ ...draft, text: event.target.value }) })))
      : view(ValueDifference, { before: base.value, after: mine() }),
    div({ class: "buttons" },
      button({ type: "submit", class: "main", disabled: busy }, step === "compare" ? "Write" : "Compare"),
      step === "compare" && button({ type: "button", disabled: busy, onClick: () => setStep("write") }, "Edit further"),
      button({ type: "button", onClick: cancel }, "Cancel"),
      base64 && value?.exists && step === "write" && button({ type: "button", class: "danger", disabled: busy,
        onClick: () => setStep("delete") }, "Delete …")),
    step === "delete" && div({ class: "problem", role: "alertdialog", "aria-label": "Delete this key?" },
      p("Delete this key?"),
      button({ type: "button", class: "danger", disabled: busy, onClick: () => write(true) }, "Delete"),
      button({ type: "button", onClick: () => setStep("write") }, "Keep it")));
}
