package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import process.fixture.Member;
import process.fixture.MemberFlags;

/// Two members that run through all trials, and the flags of a third one, which is tried.
final class Trio {

  private final MemberFlags third;
  private final TriedMember first;
  private final TriedMember second;
  private int keys;

  /// Leaves the third member stopped, with a log that no longer begins at the first entry.
  Trio(Path directory) throws Exception {
    Copies.delete(directory.resolve("trio"));
    Path own = Files.createDirectory(directory.resolve("trio"));
    List<MemberFlags> all =
        MemberFlags.together(
            Stream.of("m1", "m2", "m3")
                .map(name -> MemberFlags.alone(own, name))
                .map(flags -> flags.with("--heartbeat-interval=30", "--election-timeout=300"))
                .toList());
    var starts = all.stream().map(flags -> new FutureTask<>(() -> new TriedMember(flags))).toList();
    starts.forEach(start -> Thread.ofPlatform().daemon().start(start));
    this.third = all.getLast();
    this.first = starts.getFirst().get();
    this.second = starts.get(1).get();
    try (var member = starts.getLast().get()) {
      put(60);
      assertThat(member.serves(keys)).isTrue();
    }
  }

  MemberFlags third() {
    return third;
  }

  /// The number of acknowledged keys.
  int keys() {
    return keys;
  }

  void close() {
    first.close();
    second.close();
  }

  /// Writes more keys, also through an election.
  void put(int count) {
    int end = keys + count;
    Awaitility.await("acknowledged writes")
        .atMost(Member.TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(() -> {
          keys = first.put(keys, end - keys);
          return keys == end;
        });
  }
}
