// The events of the cluster as one list: elections, outages, changes of members, alarms, and the last recovery.

import { clock, count, duration, Section, Table, view } from "./lib.js";
import { elections, nameOf, reason, useReports } from "./members.js";

/** @typedef {{time: number, millis: number, ended: boolean}} Outage */
/** @typedef {{uptimeSeconds: number, time: number, elections: {time: number}[], outages?: Outage[], recovery?: string, recoveryMillis: number}} Report */
/** @typedef {{id: string, name: string, report?: Report}} Member */
/** @typedef {{time: number, kind: string, member: string, name: string, detail: string, after: number, until: number}} Change */
/** @typedef {{member: Member, data: {since?: number, events: Change[]}}} Found */
/** @typedef {{time: number, what: string, detail: string}} Row */

// LeaderHistory.KEPT_CHANGES
const KEPT_ELECTIONS = 20;

// Members that are in step see a change within this time.
const IN_STEP = 2000;

/** The values of ClusterEvents.Kind. @type {Record<string, string>} */
const OF_MEMBER = {
  ADDED: "was added",
  ADDED_LEARNER: "was added without a vote",
  PROMOTED: "became a voter",
  REMOVED: "was removed",
  PEER_URLS: "got another peer URL",
  CLIENT_URLS: "got other client URLs",
};

/**
 * Each change once, with the time of the member that saw it first.
 * @param {Found[]} found
 */
function distinct(found) {
  /** @type {{change: Change, witnesses: string[]}[]} */
  const all = [];
  const seen = found.flatMap(({ member, data }) => data.events.map((change) => ({ change, by: member.id })));
  for (const { change, by } of seen.sort((x, y) => x.change.time - y.change.time)) {
    const same = all.find(({ change: first, witnesses }) => !witnesses.includes(by)
      && first.kind === change.kind && first.member === change.member && first.detail === change.detail
      && ((first.after < change.until && change.after < first.until) || change.time - first.time < IN_STEP));
    if (same) same.witnesses.push(by);
    else all.push({ change, witnesses: [by] });
  }
  return all.map((one) => one.change);
}

/**
 * @param {Member[]} members
 * @param {Found[]} found
 * @returns {Row[]} the newest first
 */
export function events(members, found) {
  const changes = distinct(found);
  const name = (/** @type {string} */ id) => members.find((m) => m.id === id)?.name
    || changes.find((one) => one.member === id && one.name)?.name || id;
  const recovered = members.map((m) => m.report).find((report) => report?.recovery);
  return [
    ...elections(members).map((/** @type {{time: number, to: string, term: number}} */ one) =>
      ({ time: one.time, what: `${name(one.to)} was elected in term ${count(one.term)}`, detail: reason(one, members) })),
    ...members.flatMap((m) => (m.report?.outages ?? []).map(({ time, millis, ended }) => ({ time,
      what: `${nameOf(m)} ${ended ? "had" : "has had"} no leader for ${duration(millis / 1000)}`,
      detail: `Its clients ${ended ? "could" : "can"} neither write nor read linearizably.` }))),
    ...changes.reverse().map(({ time, kind, member, detail }) => kind in OF_MEMBER
      ? { time, what: `${name(member)} ${OF_MEMBER[kind]}`, detail }
      : { time, what: `The alarm ${detail} was ${kind.toLowerCase()}`,
        detail: member === "0" || detail === "FENCE" ? "" : `It names ${name(member)}.` }),
    ...recovered ? [{ time: recovered.recoveryMillis, what: "Recovery", detail: recovered.recovery ?? "" }] : [],
  ].sort((x, y) => y.time - x.time);
}

/**
 * How far back the list is complete. A member forgets its events when it restarts.
 * @param {Member[]} members
 * @param {Found[]} found
 */
export function reach(members, found) {
  const ofElections = Math.min(...members.flatMap(({ report }) => !report ? []
    : report.elections.length < KEPT_ELECTIONS ? report.time - 1000 * report.uptimeSeconds : report.elections[0].time));
  const ofChanges = Math.min(...found.flatMap((one) => one.data.since ?? []));
  if (ofChanges < Infinity) return `known since ${clock(Math.max(ofElections, ofChanges))}; earlier ones may be missing`;
  return (ofElections < Infinity ? `elections since ${clock(ofElections)}; ` : "") + "changes of members and alarms are unknown";
}

/** @param {{members: Member[]}} props */
export function Events({ members }) {
  const polled = useReports(members, "events", 5000);
  const found = polled.data?.found ?? [];
  const without = members.filter((m) => polled.data && !found.some((/** @type {Found} */ one) => one.member.id === m.id));
  return view(Section, { title: "Last events", note: (polled.data || polled.error)
    && reach(members, found) + (without.length ? `; without the changes seen by ${without.map(nameOf).join(", ")}` : "") },
  view(Table, {
    label: "Last events", rows: events(members, found), brief: true, empty: "No member that answers has seen an event.",
    columns: [
      { name: "Time", of: (/** @type {Row} */ row) => row.time ? clock(row.time) : "unknown" },
      { name: "Event", of: (/** @type {Row} */ row) => row.what },
      { name: "Details", wide: true, of: (/** @type {Row} */ row) => row.detail },
    ],
  }));
}
