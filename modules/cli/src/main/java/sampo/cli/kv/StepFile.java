package sampo.cli.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sampo.backup.undo.Action;
import sampo.backup.undo.UndoStep;
import sampo.etcd.mvccpb.KeyValue;

/// The steps of a plan, in a temporary file. An undo thus writes exactly what it has shown, even if
/// its source is compacted while the user reads the preview. The file is unlinked before it is
/// written, so that a killed process leaves no values behind.
final class StepFile implements Consumer<UndoStep>, AutoCloseable {

  private static final KeyValue ABSENT = KeyValue.getDefaultInstance();

  private final Path directory;
  private final FileChannel file;
  private final CodedOutputStream out;

  StepFile(Path directory) throws IOException {
    this.directory = directory;
    file =
        FileChannel.open(
            Files.createTempFile(directory, "undo", ".plan"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    out = CodedOutputStream.newInstance(Channels.newOutputStream(file), 1 << 16);
  }

  @Override
  public void accept(UndoStep step) {
    try {
      out.writeStringNoTag(step.action().name());
      out.writeBytesNoTag(step.key());
      out.writeMessageNoTag(Objects.requireNonNullElse(step.past(), ABSENT));
      out.writeMessageNoTag(
          step.current() == null ? ABSENT : step.current().toBuilder().clearValue().build());
    } catch (IOException failed) {
      throw new UncheckedIOException(
          new IOException(
              "the plan cannot be written to %s: %s. Set TMPDIR to another directory"
                  .formatted(directory, failed.getMessage()),
              failed));
    }
  }

  void clear() throws IOException {
    out.flush();
    file.truncate(0);
  }

  /// Passes all steps on, once no more are added. They lack the current values.
  void replay(Consumer<UndoStep> steps) throws IOException {
    out.flush();
    var in = CodedInputStream.newInstance(Channels.newInputStream(file.position(0)), 1 << 16);
    while (!in.isAtEnd()) {
      steps.accept(
          new UndoStep(Action.valueOf(in.readString()), in.readBytes(), read(in), read(in)));
      in.resetSizeCounter();
    }
  }

  private static @Nullable KeyValue read(CodedInputStream in) throws IOException {
    KeyValue keyValue = KeyValue.parseFrom(in.readBytes());
    return keyValue.equals(ABSENT) ? null : keyValue;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
