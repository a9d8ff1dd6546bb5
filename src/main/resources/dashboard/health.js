// The view Health: the findings of all members, each with the command that mends it.

import { api, Bar, Command, count, duration, Pending, Section, size, Table, tags, usePolled, view } from "./lib.js";
import { Backups } from "./backups.js";
import { Chart, latest } from "./chart.js";

const { div, p, span, strong } = tags;

const ORDER = ["critical", "warning", "info"];
const TONES = { critical: "bad", warning: "fair", info: "" };

async function findings(members) {
  const reports = await Promise.all(members.map(async (m) => {
    if (!m.report) {
      return [{ id: "silent", severity: "critical", member: m.name || m.id, command: "",
        text: "This member does not answer. Look at its log, and start it again." }];
    }
    return (await api("health", { member: m.id })).findings;
  }));
  // Members with the same data find the same about them.
  const seen = new Map();
  for (const found of reports.flat()) {
    const key = found.id + found.text;
    const names = new Set([...(seen.get(key)?.names ?? []), found.member || "cluster"]);
    seen.set(key, { ...found, names });
  }
  return [...seen.values()].sort((x, y) => ORDER.indexOf(x.severity) - ORDER.indexOf(y.severity));
}

// A limit at which writes are rejected, with the growth of the last ten minutes and the seconds until it is reached.
function limit(history, series, used, most, what) {
  const points = (history?.series?.[series] ?? []).slice(-60);
  const growth = points.length < 7 ? NaN : (points.at(-1) - points[0]) / ((points.length - 1) * history.stepSeconds);
  const seconds = used >= most ? 0 : growth > 0 ? (most - used) / growth : Infinity;
  return { used, most, what, growth, share: used / most, seconds: seconds > 365 * 86400 ? Infinity : seconds };
}

// The limit that is reached first; without growth, the fuller one.
function nearerLimit(history, store) {
  const quota = limit(history, "bytesInUse", store.bytesInUse, store.quota, "");
  const index = limit(history, "indexBytes", store.indexBytes, store.indexLimit ?? Infinity, " by the index of the keys");
  return (index.seconds === quota.seconds ? index.share > quota.share : index.seconds < quota.seconds) ? index : quota;
}

function forecast({ growth, seconds }) {
  if (seconds === 0) return "It is full: writes that add data are rejected.";
  if (Number.isNaN(growth)) return "The member has not run long enough for a forecast.";
  return seconds === Infinity
    ? "It does not grow now."
    : `At the growth of the last minutes (${size(growth * 3600)} an hour), it is full in ${duration(seconds)}.`;
}

export function Health({ polled }) {
  const { members } = polled;
  const self = members.find((m) => m.self);
  const key = "health " + members.map((m) => m.id + !!m.report);
  const found = usePolled(() => findings(members), key, 10000);
  const history = usePolled(() => api("history"), "history", 10000);
  const store = self?.report;
  const near = store && nearerLimit(history.data, store);
  const chart = (label, format, series) => history.data && div(p({ class: "note" }, label),
    view(Chart, { label, format, lines: [{ name: "value", series, history: history.data }] }));
  return div(
    view(Section, { title: "Findings" }, found.data ? view(Table, {
      label: "Findings",
      rows: found.data,
      empty: "Nothing is wrong with the members.",
      columns: [
        { name: "Severity", of: (f) => span({ class: "tag " + TONES[f.severity] }, f.severity) },
        { name: "Member", of: (f) => strong([...f.names].join(", ")) },
        { name: "What to do", wide: true, of: (f) => [p(f.text), view(Command, { text: f.command })] },
      ],
    }) : view(Pending, { of: found, what: "the findings" })),
    store && view(Section, { title: "Space" },
      p({ class: "big" }, strong(size(near.used)), ` of ${size(near.most)} are in use${near.what}`,
        span({ class: "note" }, ` ${(100 * near.share).toFixed(1)} %`)),
      view(Bar, { share: Math.min(1, near.share), tone: "long" }),
      p(forecast(near)),
      p({ class: "note" }, `Data: ${size(store.bytesInUse)} of ${size(store.quota)}. Files: ${size(store.bytesOnDisk)}. `
        + `The index of the keys needs ${size(store.indexBytes)} of memory`
        + (store.indexLimit ? `, and may take ${size(store.indexLimit)}.` : "."))),
    view(Backups, { members }),
    history.data && view(Section, { title: "Last hour", note: `of ${self?.name ?? "this member"}` }, div({ class: "charts" },
      chart("Data in use", size, "bytesInUse"), chart("Keys", count, "keys"),
      chart("Memory of the process", size, "heapBytes"))));
}
