// Restores keys to a time, or takes back one revision: the preview of `sampo undo`, its confirmation, and its result.

import { api, base64OfText, bytesOf, count, keyOf, KeyLink, plural, tags, useEffect, useRef, useState, utf8, view,
  visible, Command } from "./lib.js";

const { button, details, div, form, h2, input, label, li, p, progress, span, strong, summary, ul } =
  /** @type {Record<string, (...content: unknown[]) => unknown>} */ (tags);

/** @typedef {"prefix" | "only" | "revertChanged" | "removeNewer" | "includeLocks"} Flag */
/** @typedef {{key: string, to: string} & Partial<Record<Flag, boolean>>} Wish */
/** @typedef {{start: string, size: number}} Excerpt */
/** @typedef {Record<string, {count: number, keys: {key: string, past?: Excerpt, current?: Excerpt}[]}>} Actions */
/** @typedef {{revision: number, time?: number, user?: string}} Revision */
/** @typedef {Revision & {current: number, warning: string}} Moment */

// The words for each action: before the confirmation, and after it.
const ACTIONS = [
  ["RESTORE", "to restore", "restored"],
  ["REVERT", "to revert to the past value", "reverted"],
  ["REMOVE", "to remove", "removed"],
  ["RESTORE_LEASED", "with a lease to restore", "with a lease restored"],
  ["REVERT_LEASED", "with a lease to revert to the past value", "with a lease reverted"],
  ["REMOVE_LEASED", "with a lease to remove", "with a lease removed"],
  ["KEEP_CHANGED", "changed since, not touched"],
  ["KEEP_NEWER", "created since, not touched"],
  ["KEEP_DELETED", "deleted by a later revision, not touched"],
  ["LOCK", "skipped: part of a lock or an election"],
  ["DENIED", "skipped: permission denied"],
  ["LEASE_ENDED", "skipped: the lease has ended"],
  ["CONFLICT", "skipped: written after the preview"],
  ["TOO_LARGE", "skipped: too large for a request"],
];
const LISTED = 20;
const SLICE_TIMEOUT_MS = 300000;

/** @param {Actions} actions */
const writes = (actions) => ACTIONS.reduce((sum, [name, , done]) => sum + (done ? actions[name]?.count ?? 0 : 0), 0);

/**
 * The time of a revision with the browser's zone, and its writer.
 * @param {Revision} revision
 */
export function when({ time, user }) {
  if (time === undefined) return "time unknown";
  const today = new Date(time).toDateString() === new Date().toDateString();
  const text = new Date(time).toLocaleString("en-CA", { hourCycle: "h23", timeStyle: "long",
    dateStyle: today ? undefined : "short" });
  return user ? `${text} by ${visible(user)}` : text;
}

/**
 * The same undo as a command; empty if the key cannot be typed.
 * @param {Wish} wish
 * @param {string | number} to
 */
function command(wish, to) {
  const key = utf8(bytesOf(wish.key));
  if (key === null || key !== visible(key) || key.startsWith("-")) return "";
  const quoted = (/** @type {string} */ text) => /^[\w/.:+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  return ["sampo undo", quoted(key), wish.only ? "--revision" : "--to", quoted(wish.only ? wish.to.trim() : String(to)),
    !wish.prefix && "--exact", wish.revertChanged && "--revert-changed", wish.removeNewer && !wish.only && "--remove-newer",
    wish.includeLocks && "--include-locks"].filter(Boolean).join(" ");
}

/**
 * @param {string} name
 * @param {Excerpt} [value]
 */
function excerpt(name, value) {
  return value && div({ class: "note" }, name, span({ class: "key" }, keyOf(value.start)),
    bytesOf(value.start).length < value.size && ` … (${plural(value.size, "byte")})`);
}

/** @param {{actions: Actions, done: boolean, values: boolean}} props */
function Counts({ actions, done, values }) {
  return ACTIONS.filter(([name]) => actions[name]?.count).map(([name, before, after]) => {
    const { count: all, keys } = actions[name];
    return details({ key: name, class: "action", open: all <= 5 || values },
      summary(strong(plural(all, "key")), " ", done && after ? after : before),
      ul(keys.map(({ key, past, current }) => li({ key }, view(KeyLink, { base64: key }),
        values && [excerpt("then: ", past), excerpt("now: ", current)])),
        all > keys.length && li({ class: "note" }, `and ${count(all - keys.length)} more`)));
  });
}

/** @param {{wish: Wish, busy: boolean, onChange: (wish: Wish) => void, onSubmit: () => void}} props */
function Fields({ wish, busy, onChange, onSubmit }) {
  const typed = (/** @type {Event} */ event) => /** @type {HTMLInputElement} */ (event.target).value;
  const box = (/** @type {Flag} */ name, /** @type {string} */ text) =>
    label({ class: "box" }, input({ type: "checkbox", name, checked: !!wish[name], disabled: busy,
      onChange: () => onChange({ ...wish, [name]: !wish[name] }) }), text);
  return form({ onSubmit: (/** @type {Event} */ event) => { event.preventDefault(); onSubmit(); } },
    label(wish.prefix ? "Prefix (empty for all keys)" : "Key",
      input({ name: "key", class: "key", value: keyOf(wish.key), disabled: busy,
        onInput: (/** @type {Event} */ event) => onChange({ ...wish, key: base64OfText(typed(event)) }) })),
    label(wish.only ? "Revision (424) or revisions (402-423)" : "Time (14:01, 2026-03-01 14:01), age (10m) or revision",
      input({ name: "to", required: true, value: wish.to, disabled: busy,
        onInput: (/** @type {Event} */ event) => onChange({ ...wish, to: typed(event) }) })),
    box("prefix", "all keys with this prefix"),
    box("only", "take back only this revision, and keep what happened since"),
    box("revertChanged", "also revert keys that have changed since"),
    !wish.only && box("removeNewer", "also remove keys that were created since"),
    box("includeLocks", "also write the keys of locks and elections"),
    div({ class: "buttons" }, button({ type: "submit", disabled: busy }, "Preview")));
}

/**
 * Sends the requests of all slices of the keys, and reports the sum after each.
 * @param {object} body
 * @param {(actions: Actions) => boolean} proceeds
 */
async function allSlices(body, proceeds) {
  /** @type {Actions} */
  const sum = {};
  /** @type {string | undefined} */
  let next;
  do {
    /** @type {{actions: Actions, next: string | null}} */
    const slice = await api("undo", {}, { ...body, next }, SLICE_TIMEOUT_MS);
    for (const [name, more] of Object.entries(slice.actions)) {
      const before = sum[name] ?? { count: 0, keys: [] };
      sum[name] = { count: before.count + more.count, keys: [...before.keys, ...more.keys].slice(0, LISTED) };
    }
    next = slice.next ?? undefined;
  } while (proceeds({ ...sum }) && next);
  return sum;
}

/** @param {{first: Wish, editable: boolean, onWritten: () => void, onClose: () => void}} props */
export function Restore({ first, editable, onWritten, onClose }) {
  const [wish, setWish] = useState(first);
  // The phases are comparing, preview, writing and done. A change of the wish discards the preview.
  const [{ phase, moment, actions, planned, problem }, setState] = useState({});
  const [values, setValues] = useState(false);
  const shown = useRef(true);
  const run = async (/** @type {Moment | undefined} */ confirmed) => {
    let state = { phase: confirmed ? "writing" : "comparing", moment: confirmed, actions: {}, planned: writes(actions ?? {}) };
    setState(state);
    try {
      const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
      const { revision, current } = state.moment ??= await api("moment", {}, { ...wish, zone });
      await allSlices({ ...wish, revision, current, write: !!confirmed }, (sum) => {
        setState(state = { ...state, actions: sum });
        return shown.current;
      });
      setState({ ...state, phase: confirmed ? "done" : "preview" });
    } catch (failure) {
      const { message } = /** @type {Error} */ (failure);
      setState({ problem: confirmed ? `${message} – Some keys may be written. A new preview shows what is left.` : message });
    }
    if (confirmed) onWritten();
  };
  useEffect(() => {
    if (first.to) run(undefined);
    return () => { shown.current = false; };
  }, []);
  const busy = phase === "comparing" || phase === "writing";
  const total = writes(actions ?? {});
  return div({ class: "editor restore" },
    h2(wish.only ? "Take back a revision" : "Restore to a time"),
    view(Fields, { wish, busy, onSubmit: () => run(undefined),
      onChange: (/** @type {Wish} */ changed) => { setWish(changed); setState({}); } }),
    problem && p({ class: "problem", role: "alert" }, problem),
    busy && p({ class: "loading", role: "status" },
      phase === "writing" ? [progress({ max: planned, value: total, "aria-label": "Written keys" }),
        ` Writing … ${count(total)} of ${plural(planned, "key")}. Keep this page open.`]
        : `Comparing … ${plural(total, "key")} to write so far.`),
    (phase === "preview" || phase === "done") && div({ role: "status" },
      p(`The state at revision ${count(moment.revision)} (${when({ ...moment, user: undefined })}),`
        + ` compared with revision ${count(moment.current)}:`),
      moment.warning && p({ class: "problem" }, moment.warning),
      phase === "preview" && label({ class: "box" },
        input({ type: "checkbox", name: "values", checked: values, onChange: () => setValues(!values) }), "show values"),
      view(Counts, { actions, done: phase === "done", values: values && phase === "preview" }),
      !total && p({ class: "empty" }, phase === "done" ? "Nothing was written." : "There is nothing to write."),
      phase === "done" && total > 0
        && p({ class: "note" }, `To take this back, restore to revision ${moment.current} with reverting and removing.`)),
    phase === "preview" && total > 0 && !editable && [
      p({ class: "note" }, "This page only reads, because authentication is off. Use the command line:"),
      view(Command, { text: command(wish, moment.revision) })],
    div({ class: "buttons" },
      phase === "preview" && total > 0 && editable
        && button({ type: "button", class: "main", onClick: () => run(moment) }, `Write ${plural(total, "key")}`),
      button({ type: "button", onClick: onClose }, busy ? "Stop" : "Close")));
}
