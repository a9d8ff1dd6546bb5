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
import java.util.function.Consumer;
import sampo.undo.Action;
import sampo.undo.Step;

/// The steps of a plan, in a temporary file. An undo thus writes exactly what it has shown, even if
/// its source is compacted while the user reads the preview. The file is unlinked before it is
/// written, so that a killed process leaves no values behind.
final class StepFile implements Consumer<Step>, AutoCloseable {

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
  public void accept(Step step) {
    try {
      out.writeStringNoTag(step.action().name());
      out.writeBytesNoTag(step.key());
      out.writeBytesNoTag(step.value());
      out.writeInt64NoTag(step.lease());
      out.writeInt64NoTag(step.modRevision());
    } catch (IOException failed) {
      throw new UncheckedIOException(
          new IOException(
              "the plan cannot be written to %s: %s. Set TMPDIR to another directory"
                  .formatted(directory, failed.getMessage()),
              failed));
    }
  }

  /// Passes all steps on, once no more are added.
  void replay(Consumer<Step> steps) throws IOException {
    out.flush();
    var in = CodedInputStream.newInstance(Channels.newInputStream(file.position(0)), 1 << 16);
    while (!in.isAtEnd()) {
      steps.accept(
          new Step(
              Action.valueOf(in.readString()),
              in.readBytes(),
              in.readBytes(),
              in.readInt64(),
              in.readInt64()));
      in.resetSizeCounter();
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
