package sampo.config;

import java.util.List;

/// A library of a member, whose version an application that embeds the member may choose.
///
/// @param oldest the oldest version that a member works with
/// @param essential whether a member cannot serve with an older version; otherwise only some of its
///   features may fail
/// @param newClass a class that versions before `oldest` may lack, or empty. It reveals them in a
///   repackaged application, whose jars have no names
/// @param artifacts the artifacts that a member uses, which are released with one version. Their
///   names lack the version of Scala
record Library(
    String name,
    String oldest,
    boolean essential,
    String newClass,
    String remedy,
    List<String> artifacts) {

  private static final String SAMPO_BOM =
      "import sampo:sampo-bom in dependencyManagement, before any other BOM";

  static final List<Library> ALL =
      List.of(
          essential(
              "Netty",
              "4.2.5",
              "io/netty/channel/SingleThreadIoEventLoop.class",
              SAMPO_BOM,
              "netty-buffer netty-codec-base netty-codec-http netty-codec-http2 netty-common"
                  + " netty-handler netty-transport netty-transport-classes-epoll"
                  + " netty-transport-native-epoll netty-transport-native-unix-common"),
          // A member still serves with 1.60, but the client does not connect.
          new Library(
              "gRPC",
              "1.68.1",
              false,
              "io/grpc/StatusOr.class",
              SAMPO_BOM,
              List.of(
                  "grpc-api",
                  "grpc-core",
                  "grpc-inprocess",
                  "grpc-netty",
                  "grpc-protobuf",
                  "grpc-services",
                  "grpc-stub",
                  "grpc-util")),
          // Generated classes reject a runtime that is older than their generator.
          essential(
              "protobuf",
              "4.33.6",
              "com/google/protobuf/RuntimeVersion.class",
              SAMPO_BOM,
              "protobuf-java"),
          essential(
              "Pekko",
              "1.3.0",
              "org/apache/pekko/actor/typed/javadsl/AbstractMatchingBehavior.class",
              "import org.apache.pekko:pekko-bom_2.13 or pekko-bom_3 in dependencyManagement, and"
                  + " give no Pekko module another version",
              "pekko-actor pekko-actor-typed pekko-cluster pekko-cluster-typed pekko-persistence"
                  + " pekko-persistence-typed pekko-remote pekko-slf4j pekko-stream"),
          essential(
              "Prometheus' client",
              "1.3.6",
              "",
              "import io.prometheus:prometheus-metrics-bom 1.3.10 or later in"
                  + " dependencyManagement, before any other BOM",
              "prometheus-metrics-core prometheus-metrics-exposition-textformats"
                  + " prometheus-metrics-model"),
          other("org.slf4j", "slf4j-api", "2.0.0"),
          other("com.google.code.gson", "gson", "2.11.0"),
          other("com.google.guava", "guava", "32.1.3"),
          other("com.github.ben-manes.caffeine", "caffeine", "2.9.3"),
          other("com.nimbusds", "nimbus-jose-jwt", "9.37.3"),
          other("info.picocli", "picocli", "4.6.3"),
          other("org.bouncycastle", "bcpkix-jdk18on", "1.72"),
          other("org.bouncycastle", "bcprov-jdk18on", "1.72"),
          other("org.hdrhistogram", "HdrHistogram", "2.1.12"),
          other("org.jctools", "jctools-core", "3.3.0"),
          other("org.yaml", "snakeyaml", "1.33"));

  private static Library essential(
      String name, String oldest, String newClass, String remedy, String artifacts) {
    return new Library(name, oldest, true, newClass, remedy, List.of(artifacts.split(" ")));
  }

  private static Library other(String group, String artifact, String oldest) {
    var remedy = "set the version of " + group + ":" + artifact + " in dependencyManagement";
    return new Library(artifact, oldest, false, "", remedy, List.of(artifact));
  }
}
