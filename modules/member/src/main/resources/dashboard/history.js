// The last hour of each member, as lines for charts. A member that is down or has restarted has lost its own history,
// so the copies of the other members complete it.

import { api, usePolled } from "./lib.js";
import { lineup, nameOf, reportsOf } from "./members.js";

/** @typedef {{id: string, name: string, self: boolean, report?: {uptimeSeconds: number}}} Member */
/** @typedef {{stepSeconds: number, from: number, series: Record<string, number[]>}} Run Points without a gap. */
/** @typedef {{member: Member, color: number, runs: Run[], live?: Run}} History `live` is the member's own report. */
/** @typedef {{name: string, color: number, points: Map<number, number>, ended: boolean}} Line By seconds since 1970. */

const HOUR = 3600;

/**
 * The copies of the serving member, and of the other member that has run longest.
 * @param {Member[]} members
 * @returns {Promise<Record<string, Run[]>[]>}
 */
async function copies(members) {
  const uptime = (/** @type {Member} */ member) => member.report?.uptimeSeconds ?? 0;
  if (members.every((member) => uptime(member) > HOUR)) return [];
  const oldest = members.filter((m) => m.report && !m.self).sort((x, y) => uptime(y) - uptime(x)).slice(0, 1);
  return Promise.all([...members.filter((m) => m.self), ...oldest]
    .map((member) => api("copies", { member: member.id }).catch(() => ({}))));
}

/** @param {Member[]} members */
async function askAll(members) {
  const [{ found, missing }, copied] = await Promise.all([reportsOf(members, "history"), copies(members)]);
  /** @type {History[]} */
  const all = members.map((member, color) => {
    const live = found.find((one) => one.member === member)?.data;
    return { member, color, live, runs: [...copied.flatMap((copy) => copy[member.id] ?? []), ...live ? [live] : []] };
  });
  return { all, missing };
}

/**
 * @param {Member[]} members
 * @param {boolean} [allowed] whether the user may read histories
 */
export const useHistories = (members, allowed = true) =>
  usePolled(() => allowed && members.length ? askAll(members) : undefined, "histories", 10000, lineup(members));

/**
 * A series of one member. A time or a size of 0 means that nothing was measured, and is left out.
 * @param {History} history
 * @param {string} series
 * @returns {Line}
 */
export function line({ member, color, runs, live }, series) {
  const isMeasured = (/** @type {number} */ value) => value > 0 || !/Micros$|^residentBytes$/.test(series);
  const points = new Map();
  for (const { stepSeconds, from, series: all } of runs) {
    const first = Math.round(from / 1000 / stepSeconds);
    (all[series] ?? []).forEach((value, i) => points.set((first + i) * stepSeconds, isMeasured(value) ? value : null));
  }
  return { name: nameOf(member), color, points, ended: !live };
}

/**
 * The sum of a series over members. It ends where all running members have a point: they measure at different moments.
 * @param {History[]} histories
 * @param {string} series
 * @param {string} name
 * @param {number} color
 * @returns {Line}
 */
export function total(histories, series, name, color) {
  const lines = histories.map((history) => line(history, series));
  const ends = lines.filter((one) => !one.ended && one.points.size).map((one) => Math.max(...one.points.keys()));
  const end = Math.min(...ends);
  const points = new Map();
  for (const [time, value] of lines.flatMap((one) => [...one.points])) {
    if (time <= end) points.set(time, (points.get(time) ?? 0) + value);
  }
  return { name, color, points, ended: lines.every((one) => one.ended) };
}

/** @param {History[]} histories */
export const requests = (histories) =>
  [total(histories, "readsPerSecond", "reads", 0), total(histories, "putsPerSecond", "writes", 1)];

/** The value at the latest time of a line. @param {Line} line */
export const last = ({ points }) => points.get(Math.max(...points.keys()));

/**
 * The median of the last minute, without the steps in which nothing was measured.
 * @param {History | undefined} history
 * @param {string} series
 */
export function usual(history, series) {
  const values = (history?.live?.series[series] ?? []).slice(-6).filter((v) => v > 0).sort((x, y) => x - y);
  return values.at(values.length >> 1);
}
