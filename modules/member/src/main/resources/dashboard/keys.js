// The tree of keys, and the search.

import { api, base64Of, base64OfText, bytesOf, Choice, compare, count, covers, keyOf, keyText, plural, size, tags,
  useEffect, useRef, useState, view } from "./lib.js";
import { Deleted } from "./deleted.js";
import { KeyPage } from "./key.js";
import { Restore } from "./restore.js";

const { a, button, div, form, input, label, li, p, span, ul } = tags;

// The part of a key that its branch does not show already.
const rest = (key, prefix) => keyText(bytesOf(key).subarray(bytesOf(prefix).length)) || "(the prefix itself)";

const href = (key) => "#keys/" + encodeURIComponent(key);

function Leaf({ entry, prefix, selected }) {
  return li(a({ class: "leaf", tabIndex: -1, href: href(entry.key), title: keyOf(entry.key),
    "aria-current": entry.key === selected ? "true" : undefined },
  span({ class: "name" }, rest(entry.key, prefix)), span({ class: "number" }, size(entry.bytes))));
}

function Branch({ entry, prefix, alone, ...shared }) {
  const inside = shared.towards && keyWithin(entry.key, shared.towards);
  const [open, setOpen] = useState(alone || inside);
  return li(
    button({ type: "button", class: "branch", tabIndex: -1, "aria-expanded": open, title: keyOf(entry.key),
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
    next && li(button({ type: "button", class: "more", tabIndex: -1, onClick: () => busy || load(next, pages) },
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

// The pages of a request, of which each names the key where the next one begins.
function usePages(ask, first, search) {
  const [state, setState] = useState({ pages: [], busy: true });
  const current = useRef();
  const go = async (pages, after) => {
    const request = current.current = {};
    setState({ pages, busy: true });
    const result = await ask(after).then((page) => ({ pages: [...pages, page] }), (error) => ({ pages, error }));
    if (current.current === request) setState(result);
  };
  useEffect(() => { go([], first); }, [search]);
  const next = state.pages.at(-1)?.next;
  return { ...state, entries: state.pages.flatMap((page) => page.entries), more: next && (() => go(state.pages, next)) };
}

function results({ entries, busy, more, error }, status, further, selected) {
  if (error) return p({ class: "problem", role: "alert" }, error.message);
  return div({ class: "results" },
    p({ class: "note", role: "status" }, busy ? "Searching …" : status),
    ul(entries.map((entry) => view(Leaf, { key: entry.key, entry, prefix: "", selected }))),
    more && button({ type: "button", class: "more", tabIndex: -1, onClick: () => busy || more() }, further));
}

// The keys that begin with the text. The index finds them without a scan, and an exact match is the first.
function Beginning({ search, selected, after, end }) {
  const found = usePages((from) => api("tree", { prefix: search.prefix, after: from, end }), after, search);
  const keys = found.pages[0]?.keys;
  return results(found, `${plural(keys, "key begins", "keys begin")} with this text.`, "Show more", selected);
}

// The other keys that contain the text, from a scan.
function Containing({ search: { text, values, prefix }, search, selected, after, end }) {
  const found = usePages((from) => api("search", { text, values, skip: prefix, after: from, end }), after, search);
  const scanned = found.pages.reduce((total, page) => total + page.scanned, 0);
  return results(found, `${plural(found.entries.length, "other key contains", "other keys contain")} it, among `
    + `${found.more ? "the first" : "all"} ${count(scanned)}.`, "Search further", selected);
}

// The search within a range that the user may read; without `key`, in all keys.
function Found({ search, selected, range }) {
  const [key, prefix] = [bytesOf(range.key ?? ""), bytesOf(search.prefix)];
  const overlaps = range.key === undefined || covers(range, search.prefix)
    || compare(key.subarray(0, prefix.length), prefix) === 0;
  const shared = { search, selected, ...bounds(range) };
  return [overlaps && view(Beginning, shared), view(Containing, shared)];
}

// The bytes of a key as the page writes it: with \xff, if it is not UTF-8.
function typedKey(text) {
  const bytes = /^[ -~]*$/.test(text)
    && Uint8Array.from(text.match(/\\x[0-9a-f]{2}|./g), (c) => c.length > 1 ? parseInt(c.slice(2), 16) : c.charCodeAt(0));
  return bytes && keyText(bytes) === text ? base64Of(bytes) : base64OfText(text);
}

const ROW = ".leaf, .branch, .more";

// The list of keys is one stop of Tab. The arrows move through its rows, and open and close branches.
function Rows({ children }) {
  const list = useRef();
  const last = useRef();
  const rows = () => [...list.current.querySelectorAll(ROW)];
  const onFocusIn = ({ target }) => {
    list.current.tabIndex = -1;
    if (target !== list.current) last.current = target;
    else if (target.matches(":focus-visible")) (last.current?.isConnected ? last.current : rows()[0])?.focus();
  };
  const onKeyDown = (event) => {
    const [all, row] = [rows(), event.target];
    const at = all.indexOf(row);
    const open = row.getAttribute("aria-expanded");
    const action = {
      ArrowDown: () => all[at + 1]?.focus(),
      ArrowUp: () => all[at - 1]?.focus(),
      Home: () => all[0]?.focus(),
      End: () => all.at(-1)?.focus(),
      ArrowRight: () => open === "false" ? row.click() : open && all[at + 1]?.focus(),
      ArrowLeft: () => open === "true" ? row.click() : row.closest("ul")?.closest("li")?.querySelector(ROW).focus(),
    }[event.key];
    if (!action || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    action();
  };
  return div({ ref: list, class: "list", tabIndex: 0, role: "group", "aria-label": "List of keys", onFocusIn, onKeyDown,
    onFocusOut: () => { if (list.current) list.current.tabIndex = 0; } }, children);
}

function Search({ onSearch, separator, onSeparator }) {
  const [text, setText] = useState("");
  const [values, setValues] = useState(false);
  const submit = (event) => {
    event.preventDefault();
    onSearch(text ? { text, values, prefix: typedKey(text) } : undefined);
  };
  return form({ class: "search", role: "search", onSubmit: submit },
    input({ type: "search", value: text, placeholder: "Key, prefix or text", "aria-label": "Search keys",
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
  const detail = useRef();
  useEffect(() => {
    detail.current.scrollTop = 0;
    if (detail.current.getBoundingClientRect().top < 0) detail.current.scrollIntoView();
  }, [selected, wish]);
  const writable = session.editable && session.writable?.length !== 0;
  const changed = () => setChanges((n) => n + 1);
  const existing = [
    view(Search, { onSearch: setSearch, separator, onSeparator: setSeparator }),
    div({ class: "columns", "aria-hidden": "true" }, span({ class: "name" }, "Key"),
      span({ class: "number" }, "Keys"), span({ class: "number" }, "With history")),
    view(Rows, {}, search ? (session.ranges ?? [{}]).map((range) =>
      view(Found, { key: (range.key ?? "") + range.end, search, selected, range }))
      : session.ranges ? view(Allowed, { ranges: session.ranges, ...shared })
      : view(Level, { prefix: "", ...shared })),
    writable && p(a({ href: "#keys/new" }, "New key"))];
  return div({ class: "keys " + (selected || wish ? "with-key" : "") },
    tags.section({ class: "tree", "aria-label": "Keys" },
      div({ class: "tools" },
        view(Choice, { label: "Which keys", value: listed, onChoose: (one) => { setListed(one); setSearch(undefined); },
          options: [["existing", "Existing"], ["deleted", "Deleted"]] }),
        (writable || !session.editable) && button(
          { type: "button", onClick: () => setWish({ key: below ?? "", prefix: true, to: "" }) }, "Restore to a time …")),
      listed === "existing" ? existing
        : view(Deleted, { ranges: (session.ranges ?? [{}]).map(bounds), changes, onRestore: setWish })),
    tags.section({ class: "detail", ref: detail, "aria-label": "Selected key" }, wish
      ? view(Restore, { key: JSON.stringify(wish), first: wish, editable: writable, onWritten: changed,
        onClose: () => setWish(undefined) })
      : selected ? [a({ class: "back", href: "#keys" }, "← All keys"),
        view(KeyPage, { key: selected, base64: creating ? undefined : selected, session, onChange: changed,
          onUndo: setWish })]
      : p({ class: "empty" }, "Choose a key to see its value and its history.")));
}
