package sampo.cli;

import org.jspecify.annotations.Nullable;
import sampo.cli.admin.AlarmCommand;
import sampo.cli.admin.AuthCommand;
import sampo.cli.admin.Defrag;
import sampo.cli.admin.DowngradeCommand;
import sampo.cli.admin.EndpointCommand;
import sampo.cli.admin.MemberCommand;
import sampo.cli.admin.Members;
import sampo.cli.admin.RoleCommand;
import sampo.cli.admin.Status;
import sampo.cli.admin.UserCommand;
import sampo.cli.diagnose.Doctor;
import sampo.cli.diagnose.Top;
import sampo.cli.kv.Compaction;
import sampo.cli.kv.Del;
import sampo.cli.kv.ElectCommand;
import sampo.cli.kv.Get;
import sampo.cli.kv.HistoryCommand;
import sampo.cli.kv.LeaseCommand;
import sampo.cli.kv.LockCommand;
import sampo.cli.kv.Put;
import sampo.cli.kv.Txn;
import sampo.cli.kv.UndoCommand;
import sampo.cli.kv.Watch;
import sampo.cli.server.InitCommand;
import sampo.cli.transfer.MakeMirror;
import sampo.cli.transfer.SnapshotCommand;

/// Finds the client command that a command line begins with. A program with this command only
/// starts sooner than one that knows all commands and the flags of a member.
final class OneCommand {

  private OneCommand() {}

  /// @return null for another word, which needs the whole program
  static @Nullable Class<?> named(String word) {
    return switch (word) {
      case "put" -> Put.class;
      case "get" -> Get.class;
      case "del" -> Del.class;
      case "txn" -> Txn.class;
      case "watch" -> Watch.class;
      case "history" -> HistoryCommand.class;
      case "undo" -> UndoCommand.class;
      case "lock" -> LockCommand.class;
      case "elect" -> ElectCommand.class;
      case "compaction" -> Compaction.class;
      case "defrag" -> Defrag.class;
      case "version" -> VersionCommand.class;
      case "status" -> Status.class;
      case "top" -> Top.class;
      case "doctor" -> Doctor.class;
      case "members" -> Members.class;
      case "lease" -> LeaseCommand.class;
      case "user" -> UserCommand.class;
      case "role" -> RoleCommand.class;
      case "auth" -> AuthCommand.class;
      case "alarm" -> AlarmCommand.class;
      case "endpoint" -> EndpointCommand.class;
      case "member" -> MemberCommand.class;
      case "move-leader" -> MemberCommand.MoveLeader.class;
      case "downgrade" -> DowngradeCommand.class;
      case "make-mirror" -> MakeMirror.class;
      case "snapshot" -> SnapshotCommand.class;
      case "init" -> InitCommand.class;
      default -> null;
    };
  }
}
