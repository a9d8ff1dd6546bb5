package sampo.cli.syntax;

import picocli.CommandLine.IVersionProvider;
import sampo.config.SampoVersion;

/// The output of `--version`.
public final class VersionText implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {"sampo " + SampoVersion.CURRENT};
  }
}
