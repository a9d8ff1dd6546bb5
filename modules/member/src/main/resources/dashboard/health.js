// The view Health: the findings of all members, each with the command that mends it.

import { api, Bar, Command, duration, merged, Pending, Section, size, Table, tags, usePolled, useState, view,
  withFlags, zone } from "./lib.js";
import { Backups } from "./backups.js";
import { BYTES, Chart, NUMBER } from "./chart.js";
import { line, useHistories } from "./history.js";
import { lineup } from "./members.js";

const { div, p, span, strong } = tags;

const TONES = { critical: "bad", warning: "fair", info: "" };

// A limit at which writes are rejected, with the steady growth and the seconds until it is reached.
function limit(growths, series, used, most, what) {
  const growth = growths?.[series] ?? NaN;
  const seconds = used >= most ? 0 : growth > 0 ? (most - used) / growth : Infinity;
  return { used, most, what, growth, share: used / most, seconds: seconds > 365 * 86400 ? Infinity : seconds };
}

// The limit that is reached first; without growth, the fuller one.
function nearerLimit(growths, store) {
  const quota = limit(growths, "bytesInUse", store.bytesInUse, store.quota, "");
  const index = limit(growths, "indexBytes", store.indexBytes, store.indexLimit ?? Infinity, " by the index of the keys");
  return (index.seconds === quota.seconds ? index.share > quota.share : index.seconds < quota.seconds) ? index : quota;
}

function forecast({ growth, seconds }) {
  if (seconds === 0) return "It is full: writes that add data are rejected.";
  if (Number.isNaN(growth)) return "The member has not run long enough for a forecast.";
  return seconds === Infinity
    ? "It does not grow steadily now."
    : `At the growth of the last minutes (${size(growth * 3600)} an hour), it is full in ${duration(seconds)}.`;
}

export function Health({ polled, session }) {
  const { members } = polled;
  const self = members.find((m) => m.self);
  const [production, setProduction] = useState(false);
  const found = usePolled(() => members.length ? api("findings", { production: production || undefined }) : undefined,
    "findings " + production, 10000, lineup(members));
  const histories = useHistories(members).data?.all;
  const growths = usePolled(() => api("growth"), "growth", 10000).data;
  const store = self?.report;
  const near = store && nearerLimit(growths, store);
  const chart = (label, unit, series) => view(Chart, { label, unit, lines: histories.map((one) => line(one, series)) });
  return div(
    view(Section, { title: "Findings", note: tags.label({ class: "box" },
      tags.input({ type: "checkbox", checked: production, onChange: () => setProduction(!production) }),
      "also what a production cluster lacks") }, view(Pending, { of: found, what: "the findings" }), found.data && view(Table, {
      label: "Findings",
      rows: merged(found.data.findings).map((finding, id) => ({ ...finding, id })),
      empty: found.error ? "" : "Nothing is wrong with the members.",
      columns: [
        { name: "Severity", of: (f) => span({ class: "tag " + TONES[f.severity] }, f.severity) },
        { name: "Member", of: (f) => strong(f.member || "cluster") },
        { name: "What to do", wide: true, of: (f) => [p(withFlags(f.text)), f.commands.map((text) => view(Command, { key: text, text }))] },
      ],
    })),
    store && view(Section, { title: "Space" },
      p({ class: "big" }, strong(size(near.used)), ` of ${size(near.most)} are in use${near.what}`,
        span({ class: "note" }, ` ${(100 * near.share).toFixed(1)} %`)),
      view(Bar, { share: Math.min(1, near.share), tone: "long" }),
      growths && p(forecast(near)),
      p({ class: "note" }, `Data: ${size(store.bytesInUse)} of ${size(store.quota)}. Files: ${size(store.bytesOnDisk)}. `
        + `The index of the keys needs ${size(store.indexBytes)} of memory`
        + (store.indexLimit ? `, and may take ${size(store.indexLimit)}.` : "."))),
    session.root && view(Backups, { members }),
    histories && view(Section, { title: "Last hour", note: `times in ${zone()}` }, div({ class: "charts" },
      chart("Data in use", BYTES, "bytesInUse"), chart("Keys", NUMBER, "keys"),
      chart("Heap in use", BYTES, "heapBytes"), chart("Resident memory of the process", BYTES, "residentBytes"))));
}
