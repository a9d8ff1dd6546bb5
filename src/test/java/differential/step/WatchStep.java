package differential.step;

import java.util.ArrayList;
import java.util.List;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.mvccpb.Event;

/// Steps on the watch streams of a system.
public sealed interface WatchStep extends Step {

  /// The stream with a number, which is opened if necessary.
  private static WatchStream opened(ComparedSystem system, int number) {
    return system.open("watch " + number, WatchStream.class, () -> new WatchStream(system, ""));
  }

  private static EventRecorder recorder(ComparedSystem system) {
    return system.open("recorder", EventRecorder.class, () -> new EventRecorder(system));
  }

  /// Starts to record all events of the system.
  record StartRecording() implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      return recorder(system).awaitRevision(0);
    }
  }

  record Create(int stream, WatchCreateRequest watcher) implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      return opened(system, stream).create(watcher);
    }

    @Override
    public String toString() {
      return "stream " + stream + ": " + Text.of(watcher);
    }
  }

  record Cancel(int stream, long watcher) implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      return opened(system, stream).cancelWatcher(watcher);
    }
  }

  /// Requests progress after all watchers have received all events.
  record Progress(int stream) implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      recorder(system).awaitCaughtUp(system);
      return opened(system, stream).progress();
    }
  }

  /// Requests progress where the server must not answer: the stream has no watcher, or one that
  /// starts at a future revision.
  record UnansweredProgress(int stream) implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      opened(system, stream).askForProgress();
      return Answer.Done.DONE;
    }
  }

  /// Sends a message without a request.
  record EmptyRequest(int stream) implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      opened(system, stream).sendEmptyRequest();
      return Answer.Done.DONE;
    }
  }

  /// Half-closes a stream, which stays open for responses.
  record HalfClose(int stream) implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      opened(system, stream).halfClose();
      return Answer.Done.DONE;
    }
  }

  record Close(int stream) implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      opened(system, stream).cancel();
      system.forget("watch " + stream);
      return Answer.Done.DONE;
    }
  }

  /// Waits until every watcher that starts at a past revision is synced. A following compaction
  /// would cancel it otherwise.
  record AwaitCaughtUp() implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      recorder(system).awaitCaughtUp(system);
      return Answer.Done.DONE;
    }
  }

  /// Collects what the watchers of all streams have received since the last such step.
  ///
  /// @param revision of the last write
  /// @param compacted the oldest revision that can be read
  record CollectEvents(long revision, long compacted) implements WatchStep {
    @Override
    public Answer on(ComparedSystem system) {
      EventRecorder recorder = recorder(system);
      List<Answer> received = new ArrayList<>();
      received.add(recorder.awaitRevision(revision));
      List<Event> happened = recorder.events();
      system
          .allOpen(WatchStream.class)
          .forEach((name, stream) -> {
            List<Answer> ofStream = stream.collectEvents(happened, compacted);
            if (!ofStream.isEmpty()) {
              received.add(new Answer.Note(name));
              received.addAll(ofStream);
            }
          });
      return new Answer.Many(received);
    }
  }
}
