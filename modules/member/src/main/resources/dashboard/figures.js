// The main figures of the whole cluster, at the top of the first view.

import { api, clock, count, perSecond, size, tags, usePolled } from "./lib.js";
import { age, isLate, useBackups, whyUnknown } from "./backups.js";
import { last, requests } from "./history.js";
import { nameOf } from "./members.js";

const { dd, div, dl, dt } = /** @type {Record<string, (...content: unknown[]) => unknown>} */ (tags);

/** @typedef {{revision?: number, bytesInUse: number, quota: number}} Report */
/** @typedef {{id: string, name: string, self: boolean, report?: Report}} Member */
/** @typedef {{all: import("./history.js").History[], missing: {member: Member}[]}} Histories */

/**
 * @param {string} name
 * @param {string} value
 * @param {string[]} notes
 * @param {string} [tone]
 */
const figure = (name, value, notes, tone = "") => div({ key: name, class: tone, "aria-label": name },
  dt(name), dd(value), dd({ class: "note" }, notes.filter(Boolean).join("; ")));

const without = (/** @type {{id: string, name: string}[]} */ members) =>
  members.length ? `without ${members.map(nameOf).join(", ")}` : "";

/** @param {Histories | undefined} histories */
function rate(histories) {
  const [reads, writes] = requests(histories?.all.filter((one) => one.live) ?? []).map(last);
  const missing = histories?.missing.map((one) => one.member) ?? [];
  return reads === undefined || writes === undefined ? figure("Requests", "–", [without(missing)])
    : figure("Requests", perSecond(reads + writes),
      [`reads ${perSecond(reads)}, writes ${perSecond(writes)}`, without(missing)]);
}

/**
 * The reasons for which backups may exist that no row shows.
 * @param {import("./backups.js").Row[]} rows
 */
const doubts = (rows) => [...new Set(rows.map(({ state }) => state ? whyUnknown(state) : "")),
  without(rows.filter((row) => !row.state && row.absent !== "none"))].filter(Boolean);

/** @param {import("./backups.js").Row[] | undefined} rows */
function backup(rows) {
  if (!rows) return figure("Last backup", "–", []);
  const unknown = without(rows.filter((row) => !row.state && row.absent !== "none"));
  const [newest] = rows.flatMap(({ state }) => state ?? []).sort((x, y) => y.backupMillis - x.backupMillis);
  if (!newest) return figure("Last backup", unknown ? "unknown" : "none", [unknown || "no --backup-dir"], "fair");
  const fails = rows.some(({ state }) => state?.access === "UNMOUNTED") ? "a disk is not mounted"
    : rows.some(({ state }) => state?.failure) ? "the last attempt failed" : "";
  if (!newest.backupMillis) {
    const why = doubts(rows);
    return figure("Last backup", why.length ? "unknown" : "none yet", why.length ? why : [fails], fails ? "bad" : "fair");
  }
  return figure("Last backup", age(newest.backupMillis),
    [`${clock(newest.backupMillis)}, ${size(newest.backupBytes)}`, isLate(newest) ? "overdue" : "", fails, unknown],
    isLate(newest) ? "bad" : fails ? "fair" : "");
}

/**
 * The age of the newest state that the backups and the archive restore: the loss if all disks failed now.
 * @param {import("./backups.js").Row[] | undefined} rows
 */
function restorable(rows) {
  const times = (rows ?? []).flatMap(({ state }) => state?.restorableMillis ?? []);
  if (!times.length) return null;
  const newest = Math.max(...times);
  const why = doubts(rows ?? []);
  return newest ? figure("Restorable until", age(newest), [clock(newest)])
    : figure("Restorable until", why.length ? "unknown" : "nothing", why, "fair");
}

/**
 * A user sees only the figures that the user's permissions cover.
 * @param {{members: Member[], histories?: Histories, session: {monitor: boolean, root: boolean}}} props
 */
export function Figures({ members, histories, session: { monitor, root } }) {
  const [ahead] = members.filter((m) => m.report?.revision)
    .sort((x, y) => (y.report?.revision ?? 0) - (x.report?.revision ?? 0));
  const store = ahead?.report;
  const counts = usePolled(() => monitor && ahead ? api("counts", { member: ahead.id }) : undefined,
    "counts", 2500, ahead?.id);
  const backups = useBackups(root ? members : []);
  return dl({ class: "figures" },
    monitor && rate(histories),
    monitor && figure("Keys", count(counts.data?.keys), []),
    figure("Revision", count(store?.revision), [], (store?.revision ?? 0) >= 1e9 ? "digits" : ""),
    figure("Data", size(store?.bytesInUse), [store ? `of a quota of ${size(store.quota)}` : ""]),
    root && backup(backups.data),
    root && restorable(backups.data));
}
