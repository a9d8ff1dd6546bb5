package sampo.api.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientLibraryTest {

  @ParameterizedTest
  @CsvSource({
    "GO, user-agent=grpc-go/1.83.2&client-api-version=3.7",
    "JAVA, user-agent=grpc-java-netty/1.85.1&hasleader=true",
    "SAMPO, user-agent=grpc-java-netty/1.85.1&hasleader=true&grpc-timeout=5S",
    "OTHER, user-agent=grpc-java-netty/1.39.0",
    "OTHER, user-agent=grpc-python/1.76.0 grpc-c/51.0.0&hasleader=true&grpc-timeout=5S",
    "OTHER, user-agent=tonic/0.14.2&client-api-version=3.7",
    "OTHER, user-agent=grpc-node-js/1.14.0",
    "SAMPO, user-agent=tonic/0.14.2&sampo-when-withdrawn=reject",
    "OTHER, te=trailers"
  })
  void onlyTestedLibrariesAreKnown(ClientLibrary expected, String sent) {
    var headers = new Metadata();
    for (String header : sent.split("&", -1)) {
      String[] nameAndValue = header.split("=", 2);
      headers.put(
          Metadata.Key.of(nameAndValue[0], Metadata.ASCII_STRING_MARSHALLER), nameAndValue[1]);
    }
    assertThat(ClientLibrary.of(headers)).isEqualTo(expected);
  }
}
