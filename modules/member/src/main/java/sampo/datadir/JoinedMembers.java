package sampo.datadir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.raft.Membership;
import sampo.raft.proposal.wire.ClusterMember;

/// The members of the cluster when this member joined it, in the file `joined`: one `ClusterMember`
/// in hexadecimal per line.
///
/// The ids of added members cannot be computed from `--initial-cluster`. The list counts only while
/// neither the file of [StoredMembers] nor the store names the members. It never changes, because
/// older releases read it after a rollback.
final class JoinedMembers {

  private static final String FILE = "joined";

  private JoinedMembers() {}

  static void write(Path member, Membership members) throws IOException {
    CheckedText.replace(member.resolve(FILE), encode(members));
  }

  static String encode(Membership members) {
    return members.encode().stream()
        .map(one -> HexFormat.of().formatHex(one.toByteArray()) + "\n")
        .collect(Collectors.joining());
  }

  /// The members; null if the file is missing or corrupt. Most startups do not need it.
  static @Nullable Membership read(Path member) throws IOException {
    String text = CheckedText.readIfIntact(member.resolve(FILE));
    return text == null ? null : decode(text);
  }

  static Membership decode(String text) throws IOException {
    var members = new ArrayList<ClusterMember>();
    for (String line : text.lines().toList()) {
      members.add(ClusterMember.parseFrom(HexFormat.of().parseHex(line)));
    }
    return Membership.decode(members);
  }
}
