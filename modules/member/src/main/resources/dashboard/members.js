// The members of the cluster with what each of them says about itself.

import { api, Choice, tags, usePolled, view } from "./lib.js";

export const nameOf = (member) => member.name || member.id;

async function askAll() {
  const members = await api("members");
  members.sort((x, y) => (x.name || x.id).localeCompare(y.name || y.id, "en", { numeric: true }));
  return Promise.all(members.map(async (member) => {
    try {
      return { ...member, report: await api("member", { member: member.id }) };
    } catch (error) {
      if (error.status === 401) throw error;
      return { ...member, error: error.message };
    }
  }));
}

export function useMembers() {
  const polled = usePolled(askAll, "members", 2500);
  return { ...polled, members: polled.data ?? [] };
}

// A report of each member: `found` has those that arrived, `missing` the members without one and why.
export async function reportsOf(members, name) {
  const all = await Promise.all(members.map(async (member) => {
    try {
      return member.report ? { member, data: await api(name, { member: member.id }) } : { member, why: "no response" };
    } catch (failure) {
      if (failure.status === 401 || failure.status === 403) throw failure;
      return { member, why: failure.status === 404 ? "no such report" : "no response" };
    }
  }));
  return { found: all.filter((one) => one.data), missing: all.filter((one) => !one.data) };
}

// Changes when a member joins, leaves, fails or returns.
export const lineup = (members) => members.map((m) => m.id + !!m.report).join();

export const useReports = (members, name, every) =>
  usePolled(() => members.length ? reportsOf(members, name) : undefined, name, every, lineup(members));

// The part of such reports that is of one member; all of them without one.
export const only = ({ found, missing }, id) => ({
  found: found.filter((one) => !id || one.member.id === id),
  missing: missing.filter((one) => !id || one.member.id === id),
});

// Names the members that a sum lacks.
export const Missing = ({ missing }) => missing.length > 0 && tags.p({ class: "news", role: "status" },
  `Not included: ${missing.map((one) => `${nameOf(one.member)} (${one.why})`).join(", ")}.`);

// Chooses a member by its id, or the whole cluster by "".
export const Scope = ({ members, value, onChoose, detail }) => members.length > 1 && view(Choice, {
  label: "Member", value, onChoose,
  options: [["", "Cluster"], ...members.map((m) => [m.id, nameOf(m)])]
    .map(([id, name]) => [id, name + (detail?.(id) ?? "")]) });

// A text of a member with names in the place of ids.
export const withNames = (text, members) =>
  text.replace(/\b[0-9a-f]{8,16}\b/g, (id) => members.find((m) => m.id === id)?.name || id);

// The leader, and the number of members that the cluster can lose.
export function summary(members) {
  const voters = members.filter((m) => !m.learner);
  const answering = voters.filter((m) => m.report);
  const voting = answering.filter((m) => !m.report.lostData);
  const quorum = Math.floor(voters.length / 2) + 1;
  const leaderId = members.map((m) => m.report)
    .filter((r) => r?.leader).sort((x, y) => y.term - x.term)[0]?.leader;
  const leader = members.find((m) => m.id === leaderId);
  return {
    voters: voters.length,
    answering: answering.length,
    quorum,
    voting: voting.length,
    spare: voting.length - quorum,
    leader: answering.length >= quorum ? leader : undefined,
  };
}

// The elections that any member has seen, the newest first.
export function elections(members) {
  const byTerm = new Map();
  for (const member of members) {
    for (const one of member.report?.elections ?? []) {
      const known = byTerm.get(one.term);
      if (!known || (!known.from && one.from) || (one.from && one.time < known.time)) {
        byTerm.set(one.term, one);
      }
    }
  }
  return [...byTerm.values()].sort((x, y) => y.term - x.term);
}

// The values of actors.ElectionCause, as what the former leader did.
const CAUSES = {
  TIMEOUT: "was silent for an election timeout: it was killed, paused, overloaded or cut off",
  TRANSFER: "handed over",
  STALLED_DISK: "gave up the lead, because its disk stalled",
  LOST_QUORUM: "gave up the lead, because no majority answered it",
  STANDSTILL: "gave up the lead, because the others answered but stored no entries",
};

// The reason for an election, as the former leader or else the new one has recorded it, and the fate of the former.
export function reason(election, members) {
  if (!election.from) return "The first leader that a running member has seen.";
  const all = elections(members);
  // The member that has reported the election may have missed the leader before it.
  const before = all.find((one) => one.term < election.term);
  const former = members.find((m) => m.id === (before?.to ?? election.from));
  if (!former) return "The former leader is no member any more.";
  const isAgain = former.id === election.to;
  const cause = CAUSES[former.report?.resigned[before?.term]
    ?? (isAgain ? undefined : members.find((m) => m.id === election.to)?.report?.stood[election.term])];
  // That a member is silent now explains nothing if it has led since, or has handed over.
  const maySpeak = former.report
    || ((!cause || cause === CAUSES.TIMEOUT) && !all.some((one) => one.term > election.term && one.to === former.id));
  const sentences = [cause, isAgain ? "led before, and was elected again"
    : maySpeak && fate(former.report, election)].filter(Boolean);
  return sentences.map((text) => `${former.name} ${text}.`).join(" ") || "No running member has recorded the reason.";
}

function fate(report, election) {
  if (!report) return "does not answer: it has stopped, or the network is cut";
  const remembers = report.elections.some((one) => one.term < election.term);
  return remembers ? undefined : "has started again since";
}
