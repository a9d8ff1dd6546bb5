// Functions that all views share: elements, requests, and the text of numbers and sizes.

const { h } = preact;
export const { useState, useEffect, useRef } = preactHooks;

const isProps = (x) => x !== null && typeof x === "object" && x.constructor === Object;

// tags.div({class: "x"}, child, ...) or tags.div(child, ...)
export const tags = new Proxy({}, {
  get: (_, tag) => (...rest) => isProps(rest[0]) ? h(tag, ...rest) : h(tag, null, ...rest),
});
export const view = (component, props, ...children) => h(component, props, ...children);

const { a, button, code, div, p, span, table, tbody, td, th, thead, tr } = tags;

// -- requests

let token = sessionStorage.getItem("sampo-token");

export const login = {
  needed: () => {},
  async as(name, password) {
    keep((await api("login", {}, { name, password })).token);
  },
  end: () => keep(null),
};

function keep(newToken) {
  token = newToken;
  if (token) sessionStorage.setItem("sampo-token", token);
  else sessionStorage.removeItem("sampo-token");
}

const PATIENCE = 15000;

// Asks the member. With a body, the request is a POST.
export async function api(name, query = {}, body, timeout = PATIENCE) {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== "");
  const url = `dashboard/api/${name}?${new URLSearchParams(given)}`;
  const headers = token && name !== "login" ? { Authorization: token } : {};
  let response, text;
  try {
    response = await fetch(url, {
      method: body ? "POST" : "GET",
      headers: body ? { ...headers, "Content-Type": "application/json" } : headers,
      body: body && JSON.stringify(body),
      signal: AbortSignal.timeout(timeout),
    });
    // A body that breaks off is no answer, whatever the status says.
    text = await response.text();
  } catch (unreachable) {
    throw new Error("This member does not answer. The page goes on trying.");
  }
  const answer = await new Response(text).json().catch(() => ({ error: response.statusText }));
  if (response.ok) return answer;
  if (response.status === 401) login.needed();
  const failure = new Error(answer.code === "WAITING" ? `This member has not started. It ${answer.error}` : answer.error);
  failure.status = response.status;
  failure.command = answer.command;
  throw failure;
}

// The result of `ask`, again and again. It starts anew when `key` changes. When `variant` changes, it asks at once,
// and keeps the result until there is a new one.
export function usePolled(ask, key, every, variant) {
  const [state, setState] = useState({});
  const [round, setRound] = useState(0);
  useEffect(() => {
    let live = true;
    let asked = false;
    let timer;
    const run = async () => {
      if (!document.hidden || !asked) {
        asked = true;
        try {
          const data = await ask();
          if (live) setState({ key, data, at: Date.now() });
        } catch (error) {
          if (live) setState((old) => ({ ...(old.key === key ? old : { key }), error }));
        }
      }
      if (live && every) timer = setTimeout(run, every);
    };
    run();
    return () => { live = false; clearTimeout(timer); };
  }, [key, round, variant]);
  const current = state.key === key ? state : {};
  return { ...current, again: () => setRound((n) => n + 1) };
}

// -- bytes

export const bytesOf = (base64) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));

export function base64Of(bytes) {
  let text = "";
  for (let i = 0; i < bytes.length; i += 8192) {
    text += String.fromCharCode(...bytes.subarray(i, i + 8192));
  }
  return btoa(text);
}

export const base64OfText = (text) => base64Of(new TextEncoder().encode(text));

// The text that bytes are in UTF-8; null if they are none.
export function utf8(bytes) {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (other) {
    return null;
  }
}

// Characters that cannot be seen, or change the order of others.
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;
const hex = (number, digits) => number.toString(16).padStart(digits, "0");

export const visible = (text) => text.replace(INVISIBLE, (c) => "\\u" + hex(c.codePointAt(0), 4));

// A key as one line, in which every byte can be told.
export function keyText(bytes) {
  const text = utf8(bytes);
  return text === null
    ? Array.from(bytes, (b) => b > 31 && b < 127 ? String.fromCharCode(b) : "\\x" + hex(b, 2)).join("")
    : visible(text);
}

// Compares bytes as the store orders keys.
export function compare(one, other) {
  const at = one.findIndex((byte, i) => byte !== other[i]);
  return at < 0 ? one.length - other.length : one[at] - (other[at] ?? -1);
}

// Whether the range of a permission has a key. All three are in base64.
export const covers = ({ key, end }, base64) => !end ? key === base64
  : compare(bytesOf(key), bytesOf(base64)) <= 0 && (end === "AA==" || compare(bytesOf(base64), bytesOf(end)) < 0);

export const keyOf = (base64) => keyText(bytesOf(base64));

// -- numbers

const whole = new Intl.NumberFormat("en");
export const count = (n) => n === undefined || n === null ? "–" : whole.format(Math.round(n));
export const plural = (n, one, many = one + "s") => `${count(n)} ${n === 1 ? one : many}`;

export const perSecond = (n) => `${n < 10 ? Math.round(n * 10) / 10 : count(n)}/s`;
export const sum = (list, value) => list.reduce((total, one) => total + (value(one) ?? 0), 0);

export function size(bytes) {
  if (bytes === undefined || bytes === null) return "–";
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let i = 0;
  while (Math.abs(bytes) >= 1024 && i < units.length - 1) { bytes /= 1024; i++; }
  return `${i && Math.abs(bytes) < 10 ? bytes.toFixed(1) : whole.format(Math.round(bytes))} ${units[i]}`;
}

export function micros(time) {
  if (time === undefined || time === null || Number.isNaN(time)) return "–";
  if (time < 1000) return `${Math.round(time)} µs`;
  if (time < 1e6) return `${(time / 1000).toFixed(time < 1e4 ? 1 : 0)} ms`;
  return `${(time / 1e6).toFixed(time < 1e7 ? 1 : 0)} s`;
}

export function duration(seconds) {
  const s = Math.max(0, Math.round(seconds));
  if (s < 60) return `${s} s`;
  if (s < 3600) return `${Math.floor(s / 60)} min`;
  if (s < 86400) return `${Math.floor(s / 3600)} h ${Math.floor(s % 3600 / 60)} min`;
  return `${plural(Math.floor(s / 86400), "day")} ${Math.floor(s % 86400 / 3600)} h`;
}

const DAY = { hourCycle: "h23" };

export function clock(time) {
  const date = new Date(time);
  const today = date.toDateString() === new Date().toDateString();
  return today ? date.toLocaleTimeString([], DAY) : date.toLocaleString([], DAY);
}

export const zone = () => new Intl.DateTimeFormat("en", { timeZoneName: "short" }).formatToParts()
  .find((part) => part.type === "timeZoneName").value;

// -- parts of views

// columns: [{name, of: row => content, number: true, wide: true}], or false. A `brief` table begins with its first rows.
export function Table({ label, columns: given, rows, empty, brief }) {
  const [whole, setWhole] = useState(false);
  if (rows.length === 0) return p({ class: "empty" }, empty);
  const columns = given.filter(Boolean);
  const shown = brief && !whole ? rows.slice(0, matchMedia("(max-width: 760px)").matches ? 3 : 10) : rows;
  return div({ class: "scroll" }, table({ class: "rows", "aria-label": label },
    thead(tr(columns.map((c) => th({ class: c.number ? "number" : "", scope: "col" }, c.name)))),
    tbody(shown.map((row, i) => tr({ key: row.id ?? i, class: row.tone },
      columns.map((c) => td({ class: c.number ? "number" : c.wide ? "wide" : "", "data-name": c.name },
        span({ class: "cell" }, c.of(row)))))))),
  shown.length < rows.length && button({ type: "button", class: "all", onClick: () => setWhole(true) },
    `Show all ${count(rows.length)}`));
}

export const Section = ({ title, note, id, children }) => tags.section({ id, "aria-label": title },
  div({ class: "head" }, tags.h2(title), note && span({ class: "note" }, note)), children);

// While nothing has arrived, the reason or that it is being loaded; later only a lasting problem.
export const Pending = ({ of, what }) => of.error
  ? p({ class: "problem", role: "alert" },
    of.error.status === 403 ? `Your user has no permission to see ${what}.`
      : of.error.status === 404 ? `This member has no report about ${what}.`
      : of.error.message + (of.data ? ` What follows is from ${clock(of.at)}.` : ""))
  : of.data ? null : p({ class: "loading" }, "Loading …");

// The clipboard's own interface exists only with TLS and at localhost.
export function Command({ text }) {
  const block = useRef();
  const [copied, setCopied] = useState();
  const copy = () => {
    getSelection().selectAllChildren(block.current);
    setCopied(document.execCommand("copy") && text);
  };
  return text ? span({ class: "copyable" }, code({ class: "command", tabIndex: 0, ref: block }, text),
    button({ type: "button", onClick: copy }, copied === text ? "Copied" : "Copy")) : null;
}

// A text in which no line ends within a flag.
export const withFlags = (text) => text.split(/(?<=^|\s)(--[a-z][a-z-]*)/)
  .map((part, i) => i % 2 ? span({ class: "flag" }, part) : part);

// Members that say the same share a line, with the commands for all of them. The first text may end with the effect on
// the cluster.
export function merged(said) {
  const lines = [];
  for (const one of said) {
    const same = lines.find((line) => line.id === one.id && line.severity === one.severity && line.text.startsWith(one.text));
    if (same) same.member += `, ${one.member}`;
    const line = same ?? lines[lines.push({ ...one, commands: [] }) - 1];
    if (one.command && !line.commands.includes(one.command)) line.commands.push(one.command);
  }
  return lines;
}

export const Bar = ({ share, tone }) => span({ class: "bar " + (tone ?? ""), "aria-hidden": "true" },
  span({ style: { width: `${Math.min(100, Math.max(0, 100 * share)).toFixed(1)}%` } }));

// A link to a key, or to the branch of all keys below a prefix.
export const KeyLink = ({ base64, below, empty }) => base64
  ? a({ class: "key", href: (below ? "#keys/below/" : "#keys/") + encodeURIComponent(base64) }, keyOf(base64))
  : span({ class: "note" }, empty ?? "all keys");

// A range of keys in words.
export function Range({ of }) {
  if (!of.end) return view(KeyLink, { base64: of.key });
  if (of.all) return "all keys";
  return of.prefix
    ? [view(KeyLink, { base64: of.key, below: true }), span({ class: "note" }, " and all below")]
    : [span({ class: "key" }, keyOf(of.key)),
      of.end === "AA==" ? " and all after" : [" to ", span({ class: "key" }, keyOf(of.end))]];
}

export const Client = ({ address, user }) => [address, user && span({ class: "note user" }, ` ${visible(user)}`)];

export const Choice = ({ label, options, value, onChoose }) =>
  div({ class: "choice", role: "group", "aria-label": label }, options.map(([key, name]) =>
    button({ type: "button", key, "aria-pressed": key === value, onClick: () => onChoose(key) }, name)));
