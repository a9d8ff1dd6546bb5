// The view Watches and leases: the watchers with their lag, and the leases in the order of their ends.

import { api, Client, count, duration, KeyLink, Pending, plural, Range, Section, sum, Table, tags, usePolled,
  useState, view } from "./lib.js";
import { Missing, nameOf, only, Scope, useReports } from "./members.js";

const { div, p, span } = tags;

function Watchers({ members }) {
  const [chosen, choose] = useState("");
  const polled = useReports(members, "watchers", 3000);
  if (!polled.data) return view(Section, { title: "Watchers" }, view(Pending, { of: polled, what: "the watchers" }));
  const { found, missing } = only(polled.data, chosen);
  const all = sum(found, (one) => one.data.watchers);
  const rows = found.flatMap(({ member, data }) => data.list.map((watcher) => ({ ...watcher, member })))
    .sort((x, y) => y.behind - x.behind).slice(0, 100);
  const detail = (id) => {
    const some = only(polled.data, id).found;
    return some.length ? `: ${count(sum(some, (one) => one.data.watchers))}` : "";
  };
  return view(Section, { title: "Watchers", note: found.length > 0 &&
      `${plural(all, "watcher")} in ${plural(sum(found, (one) => one.data.streams), "stream")}` },
  view(Scope, { members, value: chosen, onChoose: choose, detail }),
  view(Missing, { missing }),
  found.length > 0 && view(Table, {
    label: "Watchers", rows, brief: true,
    empty: `Nobody watches keys at ${found.map((one) => nameOf(one.member)).join(", ")}.`,
    columns: [
      { name: "Client", of: (w) => view(Client, { address: w.client || "the member's process", user: w.user }) },
      members.length > 1 && { name: "Member", of: (w) => nameOf(w.member) },
      { name: "Keys", wide: true, of: (w) => view(Range, { of: w }) },
      { name: "Behind", number: true, of: (w) => w.behind > 0
        ? span({ class: w.behind > 1000 ? "tag bad" : "tag" }, plural(w.behind, "revision")) : "up to date" },
    ],
  }),
  all > rows.length && p({ class: "note" }, `The ${rows.length} farthest behind are listed.`));
}

export function Watches({ polled, session }) {
  const leases = usePolled(() => session.stale ? undefined : api("leases"), "leases", 3000);
  return div(
    session.root && view(Watchers, { members: polled.members }),
    !session.stale && view(Section, { title: "Leases that end next", note: leases.data && `${plural(leases.data.count, "lease")} in all` },
      view(Pending, { of: leases, what: "the leases" }),
      leases.data && view(Table, {
        label: "Leases", rows: leases.data.leases, empty: "There is no lease.", brief: true,
        columns: [
          { name: "Ends in", number: true, of: (l) => duration(l.seconds) },
          { name: "Time to live", number: true, of: (l) => duration(l.granted) },
          { name: "Lease", of: (l) => span({ class: "key" }, l.id) },
          { name: "Keys that go with it", wide: true, of: (l) => l.keyCount === 0 ? span({ class: "note" }, "none")
            : [l.keys.slice(0, 5).map((k) => div({ key: k }, view(KeyLink, { base64: k }))),
              l.keyCount > 5 && span({ class: "note" }, `and ${count(l.keyCount - 5)} more`)] },
        ],
      }),
      leases.data && !leases.data.exact && p({ class: "note" },
        "Only the leader knows the exact order of so many leases: open its page to see it.")));
}
