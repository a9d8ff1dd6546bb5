// The keys that are deleted but not compacted, by the revision that deleted them, the newest first.

import { api, base64OfText, count, keyOf, plural, tags, usePolled, useState, view } from "./lib.js";
import { when } from "./restore.js";

const { a, button, details, div, form, input, li, p, span, summary, ul } =
  /** @type {Record<string, (...content: unknown[]) => unknown>} */ (tags);

/** @typedef {import("./restore.js").Revision & {count: number, prefix: string, keys: string[]}} Deletion */
/** @typedef {(wish: import("./restore.js").Wish) => void} OnRestore */

/** @param {{one: Deletion, onRestore: OnRestore}} props */
function Entry({ one, onRestore }) {
  const wish = { key: one.prefix, prefix: one.count > 1, to: String(one.revision), only: true };
  return li({ class: "deletion" },
    details(
      summary(span({ class: "key" }, keyOf(one.prefix) + (wish.prefix ? "…" : "")),
        span({ class: "note under" }, `${plural(one.count, "key")}, ${when(one)}, revision ${count(one.revision)}`)),
      ul(one.keys.map((key) => li({ key },
        a({ class: "leaf", href: "#keys/" + encodeURIComponent(key) }, span({ class: "name" }, keyOf(key))))),
      one.count > one.keys.length
        && li({ class: "note" }, `and ${count(one.count - one.keys.length)} more: enter a longer prefix`))),
    button({ type: "button", onClick: () => onRestore(wish) }, "Restore …"));
}

/**
 * The deletions in one range that the user may read, from the key `after` on.
 * @param {{prefix: string, after?: string, end?: string, changes: number, onRestore: OnRestore}} props
 * @returns {unknown}
 */
function InRange(props) {
  const { prefix, after, end, changes, onRestore } = props;
  const polled = usePolled(() => api("deleted", { prefix, after, end }), `deleted ${prefix} ${after} ${changes}`);
  const [further, setFurther] = useState(false);
  if (polled.error) return p({ class: "problem", role: "alert" }, polled.error.message);
  if (!polled.data) return p({ class: "loading" }, "Loading …");
  /** @type {{deletions: Deletion[], older: boolean, next: string | null, compacted: number}} */
  const { deletions, older, next, compacted } = polled.data;
  return div(
    ul(deletions.map((one) => view(Entry, { key: one.revision, one, onRestore }))),
    !deletions.length && !next && p({ class: "empty" }, "No deleted keys were found."),
    older && p({ class: "note" }, "These are the newest deletions. Enter a prefix to see older ones."),
    next && (further ? view(InRange, { ...props, after: next })
      : button({ type: "button", class: "more", onClick: () => setFurther(true) }, `Search from ${keyOf(next)} on`)),
    !next && compacted > 0 && p({ class: "note" }, `Deletions up to revision ${count(compacted)} are compacted.`));
}

/** @param {{ranges: {after?: string, end?: string}[], changes: number, onRestore: OnRestore}} props */
export function Deleted({ ranges, ...shared }) {
  const [prefix, setPrefix] = useState("");
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    setPrefix(base64OfText(String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get("prefix"))));
  };
  return div(
    form({ class: "search", role: "search", onSubmit: submit },
      input({ type: "search", name: "prefix", placeholder: "Prefix", "aria-label": "Prefix of deleted keys" }),
      button({ type: "submit" }, "Filter")),
    ranges.map((range) => view(InRange, { key: `${prefix} ${range.after} ${range.end}`, prefix, ...range, ...shared })));
}
