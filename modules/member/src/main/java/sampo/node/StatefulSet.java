package sampo.node;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.ApplicationConf;
import sampo.config.HttpUrl;
import sampo.tls.ClientContext;

/// The StatefulSet of Kubernetes that a member's pod belongs to.
///
/// A pod cannot see whether it will come back after it has stopped, or which other pods may have a
/// cluster. So this class asks the API server for the replicas, as the service account of the pod.
/// That account needs the permission to `get` the StatefulSet.
public final class StatefulSet {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// The time for the connection, and again for the answer. The first TLS connection of a process
  /// takes seconds on a busy machine.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The name of a pod: that of its StatefulSet, and its ordinal.
  private static final Pattern POD = Pattern.compile("(.+)-(\\d+)");

  private static final String HOST = "KUBERNETES_SERVICE_HOST";

  private final Map<String, String> environment;
  private final Path account;

  /// @param environment the variables with which Kubernetes names the API server
  /// @param account the folder with the credentials of the service account
  StatefulSet(Map<String, String> environment, Path account) {
    this.environment = environment;
    this.account = account;
  }

  /// The StatefulSet of this process.
  public static StatefulSet ofThisPod() {
    return new StatefulSet(
        System.getenv(),
        Path.of(ApplicationConf.load().getString("sampo.kubernetes.service-account")));
  }

  /// Whether a pod is no longer wanted, because the StatefulSet has fewer replicas now. A
  /// StatefulSet without replicas is only suspended, so all its members stay in the cluster.
  ///
  /// @param pod the name of the pod
  public boolean hasScaledIn(String pod) {
    Matcher name = POD.matcher(pod);
    if (!name.matches()) {
      LOGGER.warn("--leave-on-scale-in has no effect: {} is not the name of a pod", pod);
      return false;
    }
    try {
      var wanted = ordinals(name.group(1));
      return !wanted.isEmpty() && Integer.parseInt(name.group(2)) > wanted.getLast();
    } catch (IOException | RuntimeException failed) {
      LOGGER.warn(
          "the API server of Kubernetes does not say whether {} will come back ({}): it stays a"
              + " member; if it will not, remove it with \"sampo member remove {}\"",
          pod,
          failed.getMessage(),
          pod);
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Whether a member with this name and peer URL is a pod of a StatefulSet.
  boolean has(String pod, HttpUrl url) {
    return environment.containsKey(HOST)
        && POD.matcher(pod).matches()
        && url.host().startsWith(pod + ".");
  }

  /// The peer URLs of all pods, running or not. Empty outside of a StatefulSet.
  ///
  /// @param url the peer URL of this pod, whose host name begins with the name of the pod
  /// @throws IOException if the API server does not tell
  List<HttpUrl> peerUrls(String pod, HttpUrl url) throws IOException, InterruptedException {
    Matcher name = POD.matcher(pod);
    if (!has(pod, url) || !name.matches()) {
      return List.of();
    }
    return ordinals(name.group(1)).stream()
        .map(ordinal -> "://%s-%d.".formatted(name.group(1), ordinal))
        .map(other -> HttpUrl.parse(url.text().replace("://" + pod + ".", other)))
        .toList();
  }

  private List<Integer> ordinals(String name) throws IOException, InterruptedException {
    JsonObject spec = spec(name);
    JsonElement ordinals = spec.get("ordinals");
    int start = ordinals == null ? 0 : ordinals.getAsJsonObject().get("start").getAsInt();
    return IntStream.range(start, start + spec.get("replicas").getAsInt()).boxed().toList();
  }

  private JsonObject spec(String name) throws IOException, InterruptedException {
    String host = environment.get(HOST);
    if (host == null) {
      throw new IOException(HOST + " is not set");
    }
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    var uri =
        "https://%s:%s/apis/apps/v1/namespaces/%s/statefulsets/%s"
            .formatted(host.contains(":") ? "[" + host + "]" : host, port, read("namespace"), name);
    var request =
        HttpRequest.newBuilder(URI.create(uri))
            .header("Authorization", "Bearer " + read("token"))
            .timeout(TIMEOUT)
            .build();
    var tls = ClientContext.of(account.resolve("ca.crt"), null, null, false).context();
    try (var client = HttpClient.newBuilder().sslContext(tls).connectTimeout(TIMEOUT).build()) {
      var response = client.send(request, BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException("%s answers %d".formatted(uri, response.statusCode()));
      }
      return JsonParser.parseString(response.body()).getAsJsonObject().getAsJsonObject("spec");
    }
  }

  private String read(String file) throws IOException {
    return Files.readString(account.resolve(file)).strip();
  }
}
