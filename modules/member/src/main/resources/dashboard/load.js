// Why is it slow? Requests and their stages, the busiest prefixes and clients, of the cluster or of one member.

import { Bar, Client, clock, count, KeyLink, micros, Pending, perSecond, Section, size, sum, Table, tags, useState,
  view, visible, zone } from "./lib.js";
import { Missing, nameOf, only, Scope, summary, useReports } from "./members.js";
import { Chart, RATE, TIME } from "./chart.js";
import { line, requests, useHistories } from "./history.js";

const { div, p, span, strong } = tags;

const HASHING = ["Authenticate", "UserAdd", "UserChangePassword"];

// The wait from which `doctor` also calls a member saturated. A lack of CPU time causes shorter ones without any load.
const LONG_DELAY_MICROS = 1_000_000;

const STAGES = [
  ["queue", "waiting in the queue", "The member has more requests than it can serve: see the busiest clients."],
  ["disk", "waiting for the disk", "See the disk syncs of each member in the view Cluster."],
  ["replication", "waiting for the other members", "See round trips and disk syncs in the view Cluster."],
  ["apply", "reading and writing the store", "Large ranges and transactions do that: see the busiest prefixes."],
  ["send", "sending the answer", "The client reads slowly, or the answer is large."],
];

function Stages({ of }) {
  const total = sum(STAGES, ([name]) => of[name]) || 1;
  return span({ class: "stages", role: "img",
    "aria-label": STAGES.map(([name]) => `${name} ${micros(of[name])}`).join(", "),
    title: STAGES.map(([name]) => `${name} ${micros(of[name])}`).join("\n") },
  STAGES.map(([name]) => span({ class: "stage " + name, key: name, style: { flexGrow: of[name] / total } })));
}

export function Answer({ load }) {
  // Hashing a password is slow by design, and counts as time in the queue.
  const slowest = load.slowest.filter((r) => !HASHING.includes(r.kind)).slice(0, 20);
  const total = sum(slowest, (r) => r.totalMicros);
  const heavy = [...load.clients].sort((x, y) => y.micros - x.micros)[0];
  const work = sum(load.clients, (c) => c.micros);
  const hashingLeads = load.slowest[0] !== slowest[0];
  if (!total) return div({ class: "answer" }, p({ class: "big" },
    hashingLeads ? "Only requests that hash a password were slow in the last minutes." : "No request was slow in the last minutes."));
  const [, what, advice] = STAGES
    .map((stage) => [sum(slowest, (r) => r.stages[stage[0]]), ...stage.slice(1)])
    .sort((x, y) => y[0] - x[0])[0];
  const part = Math.max(...STAGES.map(([name]) => sum(slowest, (r) => r.stages[name]))) / total;
  // Even at an idle member, some stage is the longest. Only a long delay of a client shows an overload.
  const causeUnknown = what === STAGES[0][1]
    && !load.delays.some((d) => d.queue !== "passwords" && d.micros >= LONG_DELAY_MICROS);
  return div({ class: "answer" },
    p({ class: "big" }, "The slowest requests spend ", strong(`${Math.round(100 * part)} %`), ` of their time ${what}.`),
    p(`${hashingLeads ? "Apart from requests that hash a password, the" : "The"} slowest took ${micros(slowest[0].totalMicros)}. `,
      causeUnknown ? "A startup, an election, a lack of CPU time or a burst of requests can cause that." : advice),
    heavy && work > 0 && heavy.micros / work > 0.5 && load.clients.length > 1 && p(
      `${heavy.address}${heavy.user ? ` (${visible(heavy.user)})` : ""} causes ${Math.round(100 * heavy.micros / work)} % of the work.`));
}

// Joins the rows with the same key: counts add up, and a percentile is that of the slowest member.
function joined(rows, keyOf) {
  const all = new Map();
  for (const row of rows) {
    const known = all.get(keyOf(row));
    all.set(keyOf(row), !known ? row : Object.fromEntries(Object.entries(row).map(([name, value]) => [name,
      typeof value !== "number" ? value : /^p\d/.test(name) ? Math.max(value, known[name]) : value + known[name]])));
  }
  return [...all.values()];
}

// The reports of members as one. A client that uses several members is one row, under the name of its host.
function together(found) {
  const rows = (name) => found.flatMap(({ member, data }) => (data[name] ?? []).map((row) => ({ ...row, member })));
  const by = (name, list) => list.sort((x, y) => y[name] - x[name]);
  const host = (client) => client.address.replace(/^\[(.*)]:\d+$|^([^:]*):\d+$/, "$1$2");
  const origin = (client) => JSON.stringify([host(client), client.user]);
  const isShared = (client) => clients.filter((other) => origin(other) === origin(client)).length > 1;
  const clients = rows("clients");
  return {
    requests: by("count", joined(rows("requests"), (r) => r.kind)),
    slowest: by("totalMicros", rows("slowest")).slice(0, 20),
    delays: by("micros", rows("delays")).slice(0, 100),
    clients: by("micros", joined(clients.map((c) => isShared(c) ? { ...c, address: host(c) } : c), origin)).slice(0, 100),
    prefixes: by("micros", joined(rows("prefixes"), (x) => x.prefixBase64)).slice(0, 100),
  };
}

function Tables({ load, several }) {
  const member = several && { name: "Member", of: (row) => nameOf(row.member) };
  const work = (list) => ({ name: "Work", number: true, of: (row) =>
    [view(Bar, { share: row.micros / Math.max(1, sum(list, (one) => one.micros)) }), micros(row.micros)] });
  const table = (label, note, rows, empty, columns) =>
    view(Section, { title: label, note }, view(Table, { label, rows, empty, columns, brief: true }));
  return div(
    table("Requests by kind", "last minute" + (several ? "; percentiles of the slowest member" : ""), load.requests,
      "No request in the last minute.", [
        { name: "Kind", of: (r) => strong(r.kind) },
        { name: "Rate", number: true, of: (r) => perSecond(r.perSecond) },
        { name: "Requests", number: true, of: (r) => count(r.count) },
        { name: "Errors", number: true, of: (r) => r.errors ? span({ class: "tag bad" }, count(r.errors)) : "0" },
        { name: "p50", number: true, of: (r) => micros(r.p50Micros) },
        { name: "p99", number: true, of: (r) => micros(r.p99Micros) }]),
    table("Slowest requests", div({ class: "legend" },
      STAGES.map(([name]) => span({ key: name }, span({ class: "dot " + name }), name))), load.slowest, "None.", [
      { name: "Time", of: (r) => clock(r.time) },
      member,
      { name: "Kind", of: (r) => r.kind },
      { name: "Took", number: true, of: (r) => micros(r.totalMicros) },
      { name: "Stages", of: (r) => view(Stages, { of: r.stages }) },
      { name: "Key", wide: true, of: (r) => view(KeyLink, { base64: r.keyBase64, empty: "–" }) },
      { name: "Client", of: (r) => view(Client, { address: r.client, user: r.user }) }]),
    load.delays.length > 0 && table("Delayed clients", "last minute", load.delays, "None.", [
      { name: "Client", of: (d) => view(Client, d) },
      member,
      { name: "Waits for", of: (d) => d.waitsFor },
      { name: "Waiting requests", number: true, of: (d) => count(d.requests) },
      { name: "Longest wait", number: true, of: (d) => micros(d.micros) }]),
    table("Busiest clients", "last minute", load.clients, "No client in the last minute.", [
      { name: "Client", of: (c) => view(Client, c) },
      { name: "Requests", number: true, of: (c) => count(c.requests) },
      { name: "Errors", number: true, of: (c) => count(c.errors) },
      { name: "Data", number: true, of: (c) => size(c.bytes) },
      work(load.clients)]),
    table("Busiest prefixes", "last minute", load.prefixes, "No key was used in the last minute.", [
      { name: "Prefix", wide: true, of: (x) => view(KeyLink, { base64: x.prefixBase64, below: true, empty: "(empty)" }) },
      { name: "Reads", number: true, of: (x) => count(x.reads) },
      { name: "Writes", number: true, of: (x) => count(x.writes) },
      { name: "Sent", number: true, of: (x) => size(x.readBytes) },
      { name: "Received", number: true, of: (x) => size(x.writtenBytes) },
      { name: "Watchers", number: true, of: (x) => count(x.watchers) },
      work(load.prefixes)]));
}

export function Load({ polled: { members } }) {
  const [chosen, choose] = useState("");
  const now = useReports(members, "load", 3000);
  const histories = useHistories(members).data?.all.filter((one) => !chosen || one.member.id === chosen);
  if (!now.data) return view(Pending, { of: now, what: "the load" });
  const counted = {
    found: now.data.found.filter((one) => !one.data.uncounted),
    missing: [...now.data.missing,
      ...now.data.found.filter((one) => one.data.uncounted).map((one) => ({ ...one, why: "it counts no requests" }))],
  };
  const detail = (id) => {
    const { found } = only(counted, id);
    const rate = sum(found.flatMap((one) => one.data.requests), (r) => r.perSecond);
    return (id === summary(members).leader?.id ? ", leader" : "") + (found.length ? `: ${perSecond(rate)}` : "");
  };
  const { found, missing } = only(counted, chosen);
  const load = found.length > 0 && together(found);
  return div(
    view(Scope, { members, value: chosen, onChoose: choose, detail }),
    view(Missing, { missing }),
    load && view(Answer, { load }),
    histories && view(Section, { title: "Last hour", note: `times in ${zone()}` }, div({ class: "charts" },
      view(Chart, { label: "Requests per second", unit: RATE, lines: requests(histories) }),
      view(Chart, { label: "Time of requests, p99", unit: TIME, lines: histories.map((one) => line(one, "p99Micros")) }))),
    load && view(Tables, { load, several: !chosen && members.length > 1 }));
}
