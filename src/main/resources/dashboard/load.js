// Why is it slow? Requests and their stages, the busiest prefixes and clients of one member.

import { api, Bar, Choice, clock, count, KeyLink, micros, Pending, plural, Section, size, Table, tags,
  useEffect, usePolled, useState, view } from "./lib.js";
import { summary } from "./members.js";
import { Chart } from "./chart.js";

const { div, p, span, strong } = tags;

const STAGES = [
  ["queue", "waiting in the queue", "The member has more requests than it can serve: see the busiest clients."],
  ["disk", "waiting for the disk", "See the disk syncs of each member in the view Cluster."],
  ["replication", "waiting for the other members", "See round trips and disk syncs in the view Cluster."],
  ["apply", "reading and writing the store", "Large ranges and transactions do that: see the busiest prefixes."],
  ["send", "sending the answer", "The client reads slowly, or the answer is large."],
];

const sum = (list, value) => list.reduce((total, one) => total + (value(one) ?? 0), 0);

function Stages({ of }) {
  const total = sum(STAGES, ([name]) => of[name]) || 1;
  return span({ class: "stages", role: "img",
    "aria-label": STAGES.map(([name]) => `${name} ${micros(of[name])}`).join(", "),
    title: STAGES.map(([name]) => `${name} ${micros(of[name])}`).join("\n") },
  STAGES.map(([name]) => span({ class: "stage " + name, key: name, style: { flexGrow: of[name] / total } })));
}

function Answer({ load }) {
  const slowest = load.slowest.slice(0, 20);
  const total = sum(slowest, (r) => r.totalMicros);
  const heavy = [...load.clients].sort((x, y) => y.micros - x.micros)[0];
  const work = sum(load.clients, (c) => c.micros);
  if (!total) return div({ class: "answer" }, p({ class: "big" }, "No request was slow in the last minutes."));
  const [, what, advice] = STAGES
    .map((stage) => [sum(slowest, (r) => r.stages[stage[0]]), ...stage.slice(1)])
    .sort((x, y) => y[0] - x[0])[0];
  const part = Math.max(...STAGES.map(([name]) => sum(slowest, (r) => r.stages[name]))) / total;
  return div({ class: "answer" },
    p({ class: "big" }, "The slowest requests spend ", strong(`${Math.round(100 * part)} %`), ` of their time ${what}.`),
    p(advice),
    heavy && work > 0 && heavy.micros / work > 0.5 && load.clients.length > 1 && p(
      `${heavy.address}${heavy.user ? ` (${heavy.user})` : ""} causes ${Math.round(100 * heavy.micros / work)} % of the work.`));
}

const rate = (load) => sum(load?.requests ?? [], (r) => r.perSecond);

// The loads of all members by their ids. A member that does not answer has none.
async function loads(members) {
  const all = await Promise.allSettled(members.map((m) => api("load", { member: m.id })));
  const failed = all.find((one) => one.reason);
  if (failed && all.every((one) => one.reason)) throw failed.reason;
  return Object.fromEntries(all.map((one, i) => [members[i].id, one.value]));
}

export function Load({ polled }) {
  const leader = summary(polled.members).leader;
  const [chosen, choose] = useState();
  const now = usePolled(() => loads(polled.members), "load " + polled.members.map((m) => m.id), 3000);
  const all = now.data ?? {};
  const busiest = [...polled.members].sort((x, y) => rate(all[y.id]) - rate(all[x.id]))[0]?.id;
  useEffect(() => { if (!chosen && all[busiest]) choose(busiest); }, [busiest, now.at]);
  const member = chosen ?? busiest;
  const history = usePolled(() => api("history", { member }), "history " + member, 10000);
  const load = all[member];
  const chart = (label, format, ...lines) => history.data && div(p({ class: "note" }, label),
    view(Chart, { key: member + label, label, format,
      lines: lines.map(([name, series]) => ({ name, series, history: history.data })) }));
  const perSecond = (n) => `${n < 10 ? Math.round(n * 10) / 10 : count(n)}/s`;
  const most = (list, value) => Math.max(1, ...list.map(value));
  return div(
    polled.members.length > 1 && view(Choice, { label: "Member", value: member, onChoose: choose,
      options: polled.members.map((m) => [m.id, `${m.name || m.id}${m === leader ? ", leader" : ""}`
        + (all[m.id] ? `: ${perSecond(rate(all[m.id]))}` : "")]) }),
    !load ? now.data && member ? p({ class: "problem" }, "This member does not answer.")
      : view(Pending, { of: now, what: "the load" }) : div(
      view(Answer, { load }),
      view(Section, { title: "Requests", note: "last hour" }, div({ class: "charts" },
        chart("Requests per second", perSecond, ["writes", "putsPerSecond"], ["reads", "readsPerSecond"]),
        chart("Time of requests, p99", micros, ["requests", "p99Micros"], ["disk syncs", "diskSyncP99Micros"]))),
      view(Section, { title: "By kind", note: "last minute" }, view(Table, {
        label: "Requests by kind", rows: load.requests, empty: "No request in the last minute.",
        columns: [
          { name: "Kind", of: (r) => strong(r.kind) },
          { name: "Rate", number: true, of: (r) => `${r.perSecond}/s` },
          { name: "Requests", number: true, of: (r) => count(r.count) },
          { name: "Errors", number: true, of: (r) => r.errors ? span({ class: "tag bad" }, count(r.errors)) : "0" },
          { name: "p50", number: true, of: (r) => micros(r.p50Micros) },
          { name: "p99", number: true, of: (r) => micros(r.p99Micros) },
        ] })),
      view(Section, { title: "Slowest requests", note: div({ class: "legend" },
        STAGES.map(([name]) => span({ key: name }, span({ class: "dot " + name }), name))) }, view(Table, {
        label: "Slowest requests", rows: load.slowest.slice(0, 20), empty: "None.",
        columns: [
          { name: "Time", of: (r) => clock(r.time) },
          { name: "Kind", of: (r) => r.kind },
          { name: "Took", number: true, of: (r) => micros(r.totalMicros) },
          { name: "Stages", of: (r) => view(Stages, { of: r.stages }) },
          { name: "Key", wide: true, of: (r) => view(KeyLink, { base64: r.keyBase64, empty: "–" }) },
          { name: "Client", of: (r) => [r.client, r.user && span({ class: "note" }, ` ${r.user}`)] },
        ] })),
      load.delays?.length > 0 && view(Section, { title: "Delayed clients", note: "last minute" }, view(Table, {
        label: "Delayed clients", rows: load.delays.slice(0, 20), empty: "None.",
        columns: [
          { name: "Client", of: (d) => [strong(d.address), d.user && span({ class: "note" }, ` ${d.user}`)] },
          { name: "Waits for", of: (d) => d.waitsFor },
          { name: "Waiting requests", number: true, of: (d) => count(d.requests) },
          { name: "Longest wait", number: true, of: (d) => micros(d.micros) },
        ] })),
      view(Section, { title: "Busiest clients", note: "last minute" }, view(Table, {
        label: "Busiest clients", rows: load.clients.slice(0, 20), empty: "No client in the last minute.",
        columns: [
          { name: "Client", of: (c) => [strong(c.address), c.user && span({ class: "note" }, ` ${c.user}`)] },
          { name: "Requests", number: true, of: (c) => count(c.requests) },
          { name: "Errors", number: true, of: (c) => count(c.errors) },
          { name: "Data", number: true, of: (c) => size(c.bytes) },
          { name: "Work", number: true, of: (c) =>
            [view(Bar, { share: c.micros / most(load.clients, (x) => x.micros) }), micros(c.micros)] },
        ] })),
      view(Section, { title: "Busiest prefixes", note: "last minute" }, view(Table, {
        label: "Busiest prefixes", rows: load.prefixes.slice(0, 20), empty: "No key was used in the last minute.",
        columns: [
          { name: "Prefix", wide: true, of: (x) => view(KeyLink, { base64: x.prefixBase64, below: true, empty: "(empty)" }) },
          { name: "Reads", number: true, of: (x) => `${count(x.reads)}, ${size(x.readBytes)}` },
          { name: "Writes", number: true, of: (x) => `${count(x.writes)}, ${size(x.writtenBytes)}` },
          { name: "Watchers", number: true, of: (x) => count(x.watchers) },
          { name: "Work", number: true, of: (x) =>
            [view(Bar, { share: x.micros / most(load.prefixes, (y) => y.micros) }), micros(x.micros)] },
        ] }))));
}
