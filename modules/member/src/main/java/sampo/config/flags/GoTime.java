package sampo.config.flags;

import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;
import sampo.config.GoDuration;
import sampo.config.InvalidSettings;

/// Converts the value of a flag to a duration.
final class GoTime implements ITypeConverter<Duration> {

  @Override
  public Duration convert(String text) {
    try {
      return GoDuration.parse(text);
    } catch (InvalidSettings e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }
}
