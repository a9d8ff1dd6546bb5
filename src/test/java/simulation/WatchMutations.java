package simulation;

import checkers.Property;
import java.util.List;
import java.util.stream.Stream;
import simulation.Mutation.Edit;

/// The bugs for runs with watches.
final class WatchMutations {

  private WatchMutations() {}

  static List<Mutation> all() {
    return Stream.of(ofEvents(), ofTime(), ofInterests(), ofProgress(), ofEnds(), ofRights())
        .flatMap(List::stream)
        .map(mutation -> mutation.in(Focus.WATCHES))
        .toList();
  }

  private static List<Mutation> ofEvents() {
    return List.of(
        Mutation.of(
            "an event of a batch is lost if the client is slow",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.WatchResponses",
            "    var whole = response.build();\n",
            "    if (!sink.isReady() && events.size() > 1) {\n"
                + "      response.removeEvents(events.size() - 1);\n"
                + "    }\n"
                + "    var whole = response.build();\n"),
        Mutation.of(
            "events that the event log has dropped are skipped",
            Property.WATCH_GUARANTEES,
            "sampo.state.mvcc.EventLog",
            "    if (from < oldest) {\n      return null;\n    }\n",
            ""),
        Mutation.of(
            "an event is sent twice after a watcher has caught up",
            Property.WATCH_GUARANTEES,
            new Edit(
                "sampo.state.watch.CatchUpScheduler",
                "store.readEvents(from, to,",
                "store.readEvents(Math.max(1, from - 1), to,"),
            new Edit(
                "sampo.state.watch.Watcher",
                "event.getKv().getModRevision() >= next\n",
                "event.getKv().getModRevision() >= Math.min(next, Math.max(start, next - 1))\n")),
        Mutation.of(
            "all members send only one event of each revision",
            Property.WATCH_GUARANTEES,
            "sampo.state.mvcc.RevisionEvents",
            "new Event[changes.size()]",
            "new Event[1]"),
        Mutation.of(
            "the previous pair of a deletion is missing",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.WatchResponses",
            "return previous == null ? event",
            "return previous == null || event.getType() == Event.EventType.DELETE ? event"),
        Mutation.of(
            "the previous pair is that of an earlier revision",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.WatchResponses",
            "view.previous(pair.getKey(), pair.getModRevision())",
            "view.previous(pair.getKey(), pair.getModRevision() - 1)"),
        Mutation.of(
            "responses are fragmented without a request for it",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.WatchResponses",
            "    if (watcher.wantsFragments\n        && whole",
            "    if (whole"),
        Mutation.of(
            "fragments do not say that more follow",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.WatchResponses",
            "sink.send(empty.toBuilder().setFragment(true).addAllEvents(part).build());",
            "sink.send(empty.toBuilder().addAllEvents(part).build());"));
  }

  private static List<Mutation> ofTime() {
    return List.of(
        Mutation.of(
            "a watcher of a future revision receives earlier events",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.WatchStream",
            "long first = start == 0 ? view.revision() + 1 : start;",
            "long first = Math.min(start == 0 ? Long.MAX_VALUE : start, view.revision() + 1);"),
        Mutation.of(
            "a watcher of a past revision begins at the current one",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.WatchStream",
            "long first = start == 0 ? view.revision() + 1 : start;",
            "long first = Math.max(start, view.revision() + 1);"));
  }

  private static List<Mutation> ofInterests() {
    return List.of(
        Mutation.of(
            "a filter of deletions is ignored",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.Watcher",
            "!request.getFiltersList().contains(FilterType.NODELETE)",
            "true"),
        Mutation.of(
            "the end of a range is one of its keys",
            Property.WATCH_GUARANTEES,
            new Edit(
                "sampo.etcd.KeyRange",
                "(to == null || isLess(key, to))",
                "(to == null || !isLess(to, key))"),
            new Edit(
                "sampo.state.watch.IntervalTree",
                "(node.reach != null && !KeyRange.isLess(key, node.reach))",
                "(node.reach != null && KeyRange.isLess(node.reach, key))")));
  }

  private static List<Mutation> ofProgress() {
    return List.of(
        Mutation.of(
            "progress is reported for all although a watcher is behind",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.StreamWatchers",
            "watchers.values().stream().allMatch(this::isUpToDate)",
            "watchers.values().stream().allMatch(w -> w.start <= position)"),
        Mutation.of(
            "progress is reported before the events",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.StreamWatchers",
            "watcher.quiet && isUpToDate(watcher)",
            "watcher.quiet && watcher.start <= position"),
        Mutation.of(
            "progress is reported to a watcher of a future revision",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.StreamWatchers",
            "watcher.quiet && isUpToDate(watcher)",
            "watcher.quiet && (watcher.start > position || isUpToDate(watcher))"));
  }

  private static List<Mutation> ofEnds() {
    return List.of(
        Mutation.of(
            "a watcher that was canceled is told more",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.StreamWatchers",
            "    synced.remove(watcher.keys, watcher);\n    unsynced.remove(watcher);\n"
                + "    sorted.remove(watcher);\n",
            ""),
        Mutation.of(
            "the id of a watcher that was canceled stays in use",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.StreamWatchers",
            "      remove(watcher);\n      responses.canceled",
            "      remove(watcher);\n      compacted.add(id);\n      responses.canceled"),
        Mutation.of(
            "a second watcher gets an id that is in use",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.WatchStream",
            "request.getWatchId() != 0 && watchers.isTaken(request.getWatchId())",
            "false"),
        Mutation.of(
            "a watcher is not told that a compaction has ended it",
            Property.WATCHERS_CATCH_UP,
            "sampo.state.watch.StreamWatchers",
            "    remove(watcher);\n    addCompacted(watcher.id, compactRevision);\n",
            "    remove(watcher);\n    compacted.add(watcher.id);\n"));
  }

  private static List<Mutation> ofRights() {
    return List.of(
        Mutation.of(
            "a watcher keeps the rights that its user has lost",
            Property.WATCH_RIGHTS,
            "sampo.state.watch.StreamWatchers",
            "if (!permission.stillCovers(watcher.keys)) {",
            "if (watcher.ended) {"),
        Mutation.of(
            "watchers are only checked when auth is switched on or off",
            Property.WATCH_RIGHTS,
            "sampo.service.ReadRights",
            "return permissions.state();",
            "return permissions.state().enabled();"),
        Mutation.of(
            "an idle watcher is not told that its user has lost rights",
            Property.WATCH_RIGHTS,
            "sampo.state.watch.Hub",
            "    all.forEach(StreamMark::wake);\n",
            ""));
  }
}
