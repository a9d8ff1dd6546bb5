package sampo.client.transport;

import com.typesafe.config.Config;
import org.apache.pekko.actor.typed.ActorSystem;

/// The threads and the settings that a client runs with: those of the application's actor system
/// ([SystemThreads]), of an actor system of the client ([OwnSystem]), or of none ([OwnThreads]).
///
/// Pekko may be missing on the class path. Classes that a client of [OwnThreads] loads may name its
/// types in signatures, but must not convert or catch them, or the JVM's verifier would load them.
public interface ClientHost {

  ClientThreads threads();

  /// Has the section `sampo.client`.
  Config config();

  /// The actor system for remoting and for streams.
  ///
  /// @throws IllegalStateException if the host has ended without one
  ActorSystem<?> system();

  /// Ends the threads that only this client uses, and waits for that.
  void close();
}
