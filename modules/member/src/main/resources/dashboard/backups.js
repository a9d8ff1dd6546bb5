// The backups and the continuous archive of each member, with their age.

import { api, clock, count, duration, Pending, Section, size, Table, tags, usePolled, view } from "./lib.js";
import { lineup } from "./members.js";

const { p, span, strong } = /** @type {Record<string, (...content: unknown[]) => unknown>} */ (tags);

/**
 * The report `backups`, whose times are 0 if unknown.
 * @typedef {{destination: string, backupMillis: number, backupBytes: number, intervalMillis: number,
 *   continuous: boolean, archivedMillis: number, archivedRevision: number, oldestMillis: number, gap: boolean,
 *   failure: string, restorableMillis?: number, access?: "PENDING" | "FAILED" | "UNMOUNTED" | "READ"}} State
 */
/** @typedef {{id: string, name: string, report?: object}} Member */
/** @typedef {{id: string, name: string, state?: State, absent?: string}} Row */

/**
 * A member without a backup directory has no such report, nor has one of release 0.2.0, which names no version.
 * @param {Member} member
 * @returns {Promise<Row>}
 */
async function rowOf({ id, name, report }) {
  try {
    return report ? { id, name, state: await api("backups", { member: id }) } : { id, name, absent: "no response" };
  } catch (failure) {
    const { status } = /** @type {{status?: number}} */ (failure);
    if (status === 401 || status === 403) throw failure;
    return { id, name, absent: status !== 404 ? "no response"
      : report && "sampoVersion" in report ? "none" : "release 0.2.0 does not report backups" };
  }
}

export const age = (/** @type {number} */ millis) => `${duration((Date.now() - millis) / 1000)} ago`;
const note = (/** @type {string} */ text) => span({ class: "note under" }, text);

// The name of an archive's file takes several lines, and would hide the cause after it.
const problem = (/** @type {string} */ text) =>
  p({ class: "problem", title: text }, text.replace(/([^\s/]{16})[^\s/]{48,}(\.\w+)/g, "$1…$2"));

export const isLate = (/** @type {State} */ state) => Date.now() - state.backupMillis > 2 * state.intervalMillis;

const UNKNOWN = {
  PENDING: "the location has not been read yet",
  FAILED: "the location cannot be read",
  UNMOUNTED: "the disk of the location is not mounted",
  READ: "",
};

/**
 * Why the location may have backups although the times are 0; empty if it has none then.
 * @param {State} state
 */
export const whyUnknown = ({ access }) =>
  access ? UNKNOWN[access] : "an older release does not report whether it has read the location";

/**
 * @param {State} state
 * @param {string} none
 */
const noTime = (state, none) => whyUnknown(state)
  ? [span({ class: "tag fair" }, "unknown"), note(whyUnknown(state))] : span({ class: "tag fair" }, none);

/** @param {State} state */
function lastBackup(state) {
  const { backupMillis, backupBytes, intervalMillis } = state;
  if (!backupMillis) return noTime(state, "none yet");
  const late = isLate(state);
  return [span({ class: "tag " + (late ? "bad" : "good") }, age(backupMillis), late && ", overdue"),
    note(`${clock(backupMillis)}, ${size(backupBytes)}, every ${duration(intervalMillis / 1000)}`)];
}

/** @param {State} state */
function archive(state) {
  const { continuous, archivedMillis, archivedRevision, oldestMillis, gap, failure } = state;
  if (!continuous) return span({ class: "note" }, "off");
  if (!archivedMillis) return noTime(state, "nothing yet");
  return [span({ class: "tag " + (gap ? "bad" : failure ? "fair" : "good") }, age(archivedMillis), gap && ", has a gap"),
    note(`${oldestMillis ? `from ${clock(oldestMillis)} ` : ""}to revision ${count(archivedRevision)}`)];
}

export const useBackups = (/** @type {Member[]} */ members) =>
  usePolled(() => members.length ? Promise.all(members.map(rowOf)) : undefined, "backups", 5000, lineup(members));

/** @param {{members: Member[]}} props */
export function Backups({ members }) {
  const polled = useBackups(members);
  /** @type {Row[] | undefined} */
  const rows = polled.data;
  return view(Section, { title: "Backups" }, !rows || polled.error ? view(Pending, { of: polled, what: "the backups" })
    : view(Table, {
      label: "Backups",
      rows: rows.every((row) => row.absent === "none") ? [] : rows,
      empty: "No member saves backups. Start the members with --backup-dir.",
      columns: [
        { name: "Member", of: (/** @type {Row} */ row) => strong(row.name || row.id) },
        { name: "Last backup", of: (/** @type {Row} */ { state }) => state && lastBackup(state) },
        { name: "Archived until", of: (/** @type {Row} */ { state }) => state && archive(state) },
        { name: "Destination", wide: true, of: (/** @type {Row} */ { state, absent }) => state
          ? [span({ class: "key" }, state.destination), state.failure && problem(state.failure)]
          : span({ class: "note" }, absent) },
      ],
    }));
}
