package application;

import sampo.client.SampoClient;

/// An application with a protobuf that cannot work. It learns the remedy before its first request.
///
/// The arguments are a name, the address of a member, and its URL for clients.
public final class Application {

  private Application() {}

  public static void main(String[] arguments) {
    try {
      SampoClient.connect(arguments[2]).close();
      throw new AssertionError("the client accepts this protobuf");
    } catch (IllegalStateException expected) {
      if (!expected.getMessage().contains("com.google.protobuf:protobuf-java")) {
        throw expected;
      }
    }
    System.out.println("ok: " + arguments[0] + " Java " + Runtime.version().feature());
  }
}
