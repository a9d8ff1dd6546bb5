// The view Cluster: the leader, the lag of each member, and the effect of one more failure.

import { api, Bar, clock, count, duration, micros, Pending, plural, Section, size, Table, tags, usePolled, view,
  zone } from "./lib.js";
import { elections, lineup, reason, summary, withNames } from "./members.js";
import { Chart, RATE, TIME } from "./chart.js";
import { Figures } from "./figures.js";
import { line, requests, useHistories, usual } from "./history.js";

const { div, p, span, strong } = tags;

// Members report one after the other, so a busy follower always seems to lack some entries.
const IN_STEP = 2000;

// The time of a disk sync, in microseconds, that fills its bar.
const SLOW_DISK = 100000;

function lag(member, leader) {
  if (!member.report || !leader?.report || member === leader) return 0;
  return Math.max(0, leader.report.commitIndex - member.report.appliedIndex);
}

// Every member reports the transfers of the whole cluster.
function Transfers({ members }) {
  const name = (id) => members.find((m) => m.id === id)?.name || id;
  const byReceiver = new Map(members.flatMap((m) => m.report?.transfers ?? []).map((one) => [one.to, one]));
  return [...byReceiver.values()].map((one) => p({ key: one.to, role: "status" },
    `${name(one.to)} fetches the store from ${name(one.from)}`,
    one.sizeBytes > 0 ? `: ${size(one.receivedBytes)} of ${size(one.sizeBytes)}` : ", which prepares it",
    one.remainingSeconds > 0 ? `, about ${duration(one.remainingSeconds)} left.` : "."));
}

// The findings that say why members which run do not answer.
const CAUSES = ["member-waits", "clusters-differ", "histories-differ"];

function Answer({ members, explained, hasBanner }) {
  const now = summary(members);
  const since = elections(members)[0];
  const silent = members.filter((m) => !m.report);
  const names = silent.map((m) => m.name || m.id).join(", ");
  const next = now.spare < 0
    ? `Clients cannot write: ${now.answering} of ${now.voters} voting members answer, and ${now.quorum} must. `
      + (explained ? "" : `Start ${names} again, or connect this member to those that run.`)
    : !now.leader ? "Clients cannot write until a leader is elected."
    : now.spare === 0
      ? now.voters === 1
        ? "This is the only member. If it fails, clients wait until it runs again."
        : "If one more member fails, clients can neither write nor read until it is back."
      : `If one more member fails, the cluster goes on. It can lose ${plural(now.spare, "member")}.`;
  const troubles = merged(members.flatMap((m) =>
    (m.report?.errors ?? []).map((text) => ({ member: m.name, text: withNames(text, members) }))));
  const tone = now.spare < 0 ? "bad" : (now.spare === 0 && now.voters > 1) || troubles.length + silent.length > 0 ? "fair" : "";
  return div({ class: "answer " + tone },
    p({ class: "big" }, now.leader
      ? [strong(now.leader.name || now.leader.id), " leads",
        since && since.to === now.leader.id
          ? [` since ${clock(since.time)}`, span({ class: "note" },
            ` ${duration((Date.now() - since.time) / 1000)}, term ${since.term}`)] : null]
      : "No member leads."),
    p(next),
    silent.length > 0 && now.spare >= 0 && !explained
      && p(`${names} ${silent.length > 1 ? "do" : "does"} not answer.`),
    (now.leader || !hasBanner) && troubles.map((one) => p({ key: one.text }, `${one.member}: ${one.text}`)));
}

// The critical findings of the view Health, and the members that wait. Each cause is one banner, with a line for each text.
function Banners({ urgent }) {
  return [...new Set(urgent.map((f) => f.id))].map((id) => {
    const same = urgent.filter((f) => f.id === id);
    return p({ key: id, class: same[0].severity === "critical" ? "problem" : "news", role: "alert" },
      merged(same).map((f, i) => [i > 0 && tags.br(), strong(f.member || "The cluster"), `: ${f.text} `]),
      tags.a({ href: "#health" }, "All findings"));
  });
}

// Members that say the same share a line. The first text may end with the effect on the cluster.
function merged(said) {
  const lines = [];
  for (const { member, text } of said) {
    const same = lines.find((one) => one.text.startsWith(text));
    if (same) same.member += `, ${member}`;
    else lines.push({ member, text });
  }
  return lines;
}

// The restore or continuation with which the cluster began. It stands out for a day.
function Recovery({ report }) {
  return report?.recovery && p({ class: report.time - report.recoveryMillis < 86400000 ? "news" : "note", role: "status" },
    report.recovery);
}

export function Cluster({ polled, session }) {
  const { members } = polled;
  const histories = useHistories(members, session.monitor).data;
  const found = usePolled(() => session.monitor ? api("findings") : undefined, "findings", 10000, lineup(members))
    .data?.findings ?? [];
  const explained = found.some((f) => CAUSES.includes(f.id));
  if (!polled.data) return view(Pending, { of: polled, what: "the members" });
  const { leader } = summary(members);
  const disk = (m) => usual(histories?.all.find((one) => one.member.id === m.id), "diskSyncP99Micros");
  const roundTrip = (m) => m === leader ? undefined : leader?.report?.roundTrips[m.id];
  const waits = (m) => found.some((f) => f.id === "member-waits" && f.member === (m.name || m.id));
  const columns = [
    { name: "Member", of: (m) => [strong(m.name || m.id), m.name && span({ class: "note" }, ` ${m.id}`),
      span({ class: "note under" }, m.clientUrls.join(" "))] },
    { name: "Role", of: (m) => m.error ? span({ class: "tag bad" }, waits(m) ? "waits" : "no answer")
      : m === leader ? span({ class: "tag good" }, "leader") : m.learner ? "learner" : m.report.role },
    { name: "Behind", number: true, of: (m) => !m.report ? "–" : lag(m, leader) > IN_STEP
      ? span({ class: "tag bad" }, `${count(lag(m, leader))} entries`) : "in step" },
    session.monitor && { name: "Disk sync p99", number: true, of: (m) => disk(m) === undefined ? "–"
      : [view(Bar, { share: disk(m) / SLOW_DISK, tone: disk(m) > SLOW_DISK ? "bad" : "" }), micros(disk(m))] },
    { name: "Round trip", number: true, of: (m) => micros(roundTrip(m)) },
    { name: "Data", number: true, of: (m) => size(m.report?.bytesInUse) },
    { name: "Heap", number: true, of: (m) => m.report
      ? `${size(m.report.heapBytes)} of ${size(m.report.heapLimit)}` : "–" },
    { name: "Resident", number: true, of: (m) => size(m.report?.residentBytes || undefined) },
    { name: "Version", of: (m) => m.report ? m.report.sampoVersion ?? "0.2.0" : "–" },
    { name: "Runs for", number: true, of: (m) => m.report ? duration(m.report.uptimeSeconds) : "–" },
  ];
  const urgent = found.filter((f) => f.severity === "critical" || f.id === "member-waits");
  return div(
    view(Banners, { urgent }),
    view(Recovery, { report: members.find((m) => m.self)?.report }),
    view(Answer, { members, explained, hasBanner: urgent.length > 0 }),
    view(Figures, { members, histories, session }),
    view(Transfers, { members }),
    view(Section, { title: "Members" },
      view(Table, { label: "Members", columns, rows: members, empty: "The cluster has no member yet." })),
    histories && view(Section, { title: "Last hour", note: `times in ${zone()}` }, div({ class: "charts" },
      view(Chart, { label: "Requests per second", unit: RATE, lines: requests(histories.all) }),
      view(Chart, { label: "Disk syncs, p99", unit: TIME,
        lines: histories.all.map((one) => line(one, "diskSyncP99Micros")) }))),
    view(Section, { title: "Last elections" },
      view(Table, {
        label: "Last elections",
        rows: elections(members).slice(0, 10),
        brief: true,
        empty: "No member has seen an election.",
        columns: [
          { name: "Time", of: (e) => clock(e.time) },
          { name: "Leader", of: (e) => members.find((m) => m.id === e.to)?.name ?? e.to },
          { name: "Term", of: (e) => count(e.term) },
          { name: "Why", wide: true, of: (e) => reason(e, members) },
        ],
      })));
}
