// The view Cluster: the leader, the lag of each member, and the effect of one more failure.

import { api, Bar, clock, Command, count, duration, merged, micros, Pending, plural, Section, size, Table, tags, usePolled,
  view, withFlags, zone } from "./lib.js";
import { elections, lineup, summary, withNames } from "./members.js";
import { Chart, RATE, TIME } from "./chart.js";
import { Events } from "./events.js";
import { Figures } from "./figures.js";
import { line, requests, useHistories, usual } from "./history.js";

const { div, p, span, strong } = tags;

// Members report one after the other, so a busy follower always seems to lack some entries.
const IN_STEP = 2000;

// The time of a disk sync, in microseconds, that fills its bar.
const SLOW_DISK = 100000;

// The time before its end, in milliseconds, from which sampo doctor reports a certificate.
const SOON = 30 * 86400000;

function lag(member, leader) {
  return member === leader ? 0 : Math.max(0, leader.report.commitIndex - member.report.appliedIndex);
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
  const outage = now.spare < 0
    ? `: ${now.voting} of ${now.voters} voting members answer${now.voting < now.answering ? " with their data" : ""}, and ${now.quorum} must.`
    : !now.leader && " until a leader is elected.";
  const next = outage
    ? now.spare < 0 && !hasBanner && silent.length > 0 && `Start ${names} again, or connect this member to those that run.`
    : now.spare === 0
      ? now.voters === 1
        ? "This is the only member. If it fails, clients wait until it runs again."
        : "If one more member fails, clients can neither write nor read until it is back."
      : `If one more member fails, the cluster goes on. It can lose ${plural(now.spare, "member")}.`;
  const troubles = merged(members.flatMap((m) =>
    (m.report?.errors ?? []).map((text) => ({ member: m.name, text: withNames(text, members) }))));
  const tone = outage ? "bad" : (now.spare === 0 && now.voters > 1) || troubles.length + silent.length > 0 ? "fair" : "";
  return div({ class: "answer " + tone },
    p({ class: "big" }, outage ? [strong("Clients cannot write"), outage]
      : [strong(now.leader.name || now.leader.id), " leads",
        since && since.to === now.leader.id
          ? [` since ${clock(since.time)}`, span({ class: "note" },
            ` ${duration((Date.now() - since.time) / 1000)}, term ${since.term}`)] : null]),
    next && p(next),
    silent.length > 0 && now.spare >= 0 && !explained
      && p(`${names} ${silent.length > 1 ? "do" : "does"} not answer.`),
    (now.leader || !hasBanner) && troubles.map((one) => p({ key: one.text }, `${one.member}: ${one.text}`)));
}

// The critical findings of the view Health, and the members that wait. Each cause is one banner, with a line for each text.
function Banners({ urgent }) {
  return [...new Set(urgent.map((f) => f.id))].map((id) => {
    const same = urgent.filter((f) => f.id === id);
    const lines = merged(same);
    return div({ key: id, class: same[0].severity === "critical" ? "problem" : "news", role: "alert" },
      lines.map((f) => p(strong(f.member || "The cluster"), ": ", withFlags(f.text))),
      [...new Set(lines.flatMap((f) => f.commands))].map((text) => view(Command, { key: text, text })),
      tags.a({ href: "#health" }, "All findings"));
  });
}

// The end of the member's first certificate. An older release does not tell it.
function certificate({ report }) {
  if (!report?.certificates) return report ? "unknown" : "–";
  const ends = Object.entries(report.certificates).map(([side, end], _, all) => span({ key: side, class: "under" },
    span({ class: end - report.time < SOON ? "tag bad" : "" }, new Date(end).toLocaleDateString("sv")),
    (all.length > 1 || side === "peer") && span({ class: "note" }, ` ${side}s`)));
  return ends.length ? ends : "none";
}

// The restore or continuation with which the cluster began. It stands out for a day.
function Recovery({ report }) {
  return report?.recovery && p({ class: report.time - report.recoveryMillis < 86400000 ? "news" : "note", role: "status" },
    report.recovery);
}

export function Cluster({ polled, session }) {
  const { members } = polled;
  const histories = useHistories(members, session.monitor).data;
  const asked = usePolled(() => session.monitor ? api("findings") : undefined, "findings", 10000, lineup(members));
  const found = asked.data?.findings ?? [];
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
    { name: "Behind", number: true, of: (m) => !m.report || !leader?.report ? "–" : lag(m, leader) > IN_STEP
      ? span({ class: "tag bad" }, `${count(lag(m, leader))} entries`) : "in step" },
    session.monitor && { name: "Disk sync p99", number: true, of: (m) => disk(m) === undefined ? "–"
      : [view(Bar, { share: disk(m) / SLOW_DISK, tone: disk(m) > SLOW_DISK ? "bad" : "" }), micros(disk(m))] },
    { name: "Round trip", number: true, of: (m) => micros(roundTrip(m)) },
    { name: "Data", number: true, of: (m) => size(m.report?.bytesInUse) },
    { name: "Heap", number: true, of: (m) => m.report
      ? `${size(m.report.heapBytes)} of ${size(m.report.heapLimit)}` : "–" },
    { name: "Resident", number: true, of: (m) => size(m.report?.residentBytes || undefined) },
    { name: "Version", of: (m) => m.report ? m.report.sampoVersion ?? "0.2.0" : "–" },
    members.some((m) => Object.keys(m.report?.certificates ?? {}).length) && { name: "Certificate ends", of: certificate },
    { name: "Runs for", number: true, of: (m) => m.report ? duration(m.report.uptimeSeconds) : "–" },
  ];
  const urgent = found.filter((f) => f.severity === "critical" || f.id === "member-waits");
  return div(
    view(Answer, { members, explained, hasBanner: urgent.length > 0 }),
    view(Banners, { urgent }),
    asked.error && !polled.error && p({ class: "news", role: "status" }, `The current findings are unknown: ${asked.error.message}`),
    view(Recovery, { report: members.find((m) => m.self)?.report }),
    view(Figures, { members, histories, session }),
    view(Transfers, { members }),
    view(Section, { title: "Members" },
      view(Table, { label: "Members", columns, rows: members, empty: "The cluster has no member yet." })),
    histories && view(Section, { title: "Last hour", note: `times in ${zone()}` }, div({ class: "charts" },
      view(Chart, { label: "Requests per second", unit: RATE, lines: requests(histories.all) }),
      view(Chart, { label: "Disk syncs, p99", unit: TIME,
        lines: histories.all.map((one) => line(one, "diskSyncP99Micros")) }))),
    view(Events, { members }));
}
