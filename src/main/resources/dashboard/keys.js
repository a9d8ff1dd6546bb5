// The tree of keys, and the search.

import { api, base64Of, base64OfText, bytesOf, Choice, count, keyOf, keyText, plural, size, tags, useEffect,
  useState, view } from "./lib.js";
import { Deleted } from "./deleted.js";
import { KeyPage } from "./key.js";
import { Restore } from "./restore.js";

const { a, button, div, form, input, label, li, p, span, ul } = tags;

// The part of a key that its branch does not show already.
const rest = (key, prefix) => keyText(bytesOf(key).subarray(bytesOf(prefix).length)) || "(the prefix itself)";

const href = (key) => "#keys/" + encodeURIComponent(key);

function Leaf({ entry, prefix, selected }) {
  return li(a({ class: "leaf", href: href(entry.key), title: keyOf(entry.key),
    "aria-current": entry.key === selected ? "true" : undefined },
  span({ class: "name" }, rest(entry.key, prefix)), span({ class: "number" }, size(entry.bytes))));
}

function Branch({ entry, prefix, alone, ...shared }) {
  const inside = shared.towards && keyWithin(entry.key, shared.towards);
  const [open, setOpen] = useState(alone || inside);
  return li(
    button({ type: "button", class: "branch", "aria-expanded": open, title: keyOf(entry.key),
      onClick: () => setOpen(!open) },
    span({ class: "name" }, rest(entry.key, prefix)),
    span({ class: "number" }, count(entry.keys)),
    span({ class: "number" }, size(entry.bytes))),
    open && view(Level, { ...shared, prefix: entry.key }));
}

function keyWithin(prefix, key) {
  const [begin, all] = [bytesOf(prefix), bytesOf(key)];
  return begin.every((byte, i) => byte === all[i]);
}

// The entries directly below a prefix, page by page. `after` and `end` are the range that the user may read.
function Level({ prefix, after, end, separator, selected, towards, changes }) {
  const [pages, setPages] = useState([]);
  const [error, setError] = useState();
  const [busy, setBusy] = useState(false);
  const load = async (from, before) => {
    setBusy(true);
    try {
      const page = await api("tree", { prefix, after: from, end, separator: base64OfText(separator) });
      setPages([...before, page]);
      setError(undefined);
    } catch (failure) {
      setError(failure);
    }
    setBusy(false);
  };
  useEffect(() => { load(after, []); }, [prefix, separator, changes]);
  const entries = pages.flatMap((page) => page.entries);
  const next = pages.at(-1)?.next;
  if (error) return p({ class: "problem", role: "alert" }, error.message);
  if (!pages.length) return p({ class: "loading" }, "Loading …");
  if (!entries.length) return p({ class: "empty" }, prefix ? "No key is left here." : "There are no keys yet.");
  return ul(
    entries.map((entry) => view(entry.branch ? Branch : Leaf, {
      key: entry.key, entry, prefix, after, end, separator, selected, towards, changes,
      alone: entries.length === 1 && !next,
    })),
    next && li(button({ type: "button", class: "more", disabled: busy, onClick: () => load(next, pages) },
      busy ? "Loading …" : `Show more after ${rest(entries.at(-1).key, prefix)}`)));
}

// The keys that a user without the role root may read.
function Allowed({ ranges, ...shared }) {
  return ranges.length ? ranges.map((range) => div({ key: range.key + range.end, class: "range" },
    p({ class: "note" }, `From ${keyOf(range.key) || "the first key"}`),
    range.end
      ? view(Level, { ...shared, prefix: isPrefix(range) ? range.key : "", after: range.key, end: range.end })
      : ul(view(Leaf, { entry: { key: range.key }, prefix: "", selected: shared.selected }))))
    : p({ class: "empty" }, "Your user may not read any key. Ask for a role that may.");
}

// Whether a range ends where its prefix does: at the prefix with its last byte increased.
function isPrefix({ key, end }) {
  const next = bytesOf(key);
  if (!next.length || next.at(-1) === 255) return false;
  next[next.length - 1]++;
  return base64Of(next) === end;
}

// The range of a single key ends at the next possible one.
const bounds = ({ key, end }) =>
  ({ after: key, end: end || (key && base64Of(Uint8Array.of(...bytesOf(key), 0))) });

function Found({ search, selected, after, end }) {
  const [found, setFound] = useState({ entries: [], scanned: 0, next: after });
  const [error, setError] = useState();
  const [busy, setBusy] = useState(false);
  const go = async (before) => {
    setBusy(true);
    try {
      const page = await api("search", { text: search.text, values: search.values, end,
        after: before.next });
      setFound({ entries: [...before.entries, ...page.entries], scanned: before.scanned + page.scanned,
        next: page.next });
    } catch (failure) {
      setError(failure);
    }
    setBusy(false);
  };
  useEffect(() => { go({ entries: [], scanned: 0, next: after }); }, [search]);
  if (error) return p({ class: "problem", role: "alert" }, error.message);
  return div(
    p({ class: "note", role: "status" }, busy ? "Searching …"
      : `${plural(found.entries.length, "key")} found among ${count(found.scanned)}.`),
    ul(found.entries.map((entry) => view(Leaf, { key: entry.key, entry, prefix: "", selected }))),
    !busy && found.next && button({ type: "button", class: "more", onClick: () => go(found) }, "Search further"));
}

function Search({ onSearch, separator, onSeparator }) {
  const [text, setText] = useState("");
  const [values, setValues] = useState(false);
  const submit = (event) => {
    event.preventDefault();
    onSearch(text ? { text, values } : undefined);
  };
  return form({ class: "search", role: "search", onSubmit: submit },
    input({ type: "search", value: text, placeholder: "Search keys", "aria-label": "Search keys",
      onInput: (event) => { setText(event.target.value); if (!event.target.value) onSearch(undefined); } }),
    button({ type: "submit" }, "Search"),
    label(input({ type: "checkbox", checked: values, onChange: () => setValues(!values) }), "also in values"),
    label("Separator ", input({ class: "short", value: separator, maxLength: 8, "aria-label": "Separator",
      onInput: (event) => onSeparator(event.target.value) })));
}

export function Keys({ session, selected, below }) {
  const [separator, setSeparator] = useState("/");
  const [search, setSearch] = useState();
  const [changes, setChanges] = useState(0);
  const shared = { separator, selected, towards: below ?? selected, changes };
  const creating = selected === "new";
  const [listed, setListed] = useState("existing");
  const [wish, setWish] = useState();
  useEffect(() => setWish(undefined), [selected]);
  const changed = () => setChanges((n) => n + 1);
  const existing = [
    view(Search, { onSearch: setSearch, separator, onSeparator: setSeparator }),
    div({ class: "columns", "aria-hidden": "true" }, span({ class: "name" }, "Key"),
      span({ class: "number" }, "Keys"), span({ class: "number" }, "With history")),
    search ? (session.ranges ?? [{}]).map((range) =>
      view(Found, { key: (range.key ?? "") + range.end, search, selected, ...bounds(range) }))
      : session.ranges ? view(Allowed, { ranges: session.ranges, ...shared })
      : view(Level, { prefix: "", ...shared }),
    session.editable && p(a({ href: "#keys/new" }, "New key"))];
  return div({ class: "keys " + (selected || wish ? "with-key" : "") },
    tags.section({ class: "tree", "aria-label": "Keys" },
      div({ class: "tools" },
        view(Choice, { label: "Which keys", value: listed, onChoose: (one) => { setListed(one); setSearch(undefined); },
          options: [["existing", "Existing"], ["deleted", "Deleted"]] }),
        button({ type: "button", onClick: () => setWish({ key: below ?? "", prefix: true, to: "" }) },
          "Restore to a time …")),
      listed === "existing" ? existing
        : view(Deleted, { ranges: (session.ranges ?? [{}]).map(bounds), changes, onRestore: setWish })),
    tags.section({ class: "detail", "aria-label": "Selected key" }, wish
      ? view(Restore, { key: JSON.stringify(wish), first: wish, editable: session.editable, onWritten: changed,
        onClose: () => setWish(undefined) })
      : selected ? [a({ class: "back", href: "#keys" }, "← All keys"),
        view(KeyPage, { key: selected, base64: creating ? undefined : selected, session, onChange: changed,
          onUndo: setWish })]
      : p({ class: "empty" }, "Choose a key to see its value and its history.")));
}
