package sampo.coordination;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/// A reentrant lock that one thread of all processes holds. Thread-safe.
///
/// ```java
/// FencedLock lock = session.reentrantLock("locks/report");
/// lock.lock();
/// try {
///   storage.write(report, lock.fence().token());
/// } finally {
///   lock.unlock();
/// }
/// ```
///
/// - Threads get the lock in the order of their arrival at the members. All locks of one session
///   with the same name are the same lock.
/// - A wait that times out or is interrupted leaves the queue.
/// - A thread that waits runs no other task, also in a `ForkJoinPool`.
/// - No other thread takes the lock away by closing the session or the client: the session lives on
///   until the last [#unlock].
/// - A thread **loses** the lock when its session ends or its key is deleted. That completes
///   [#lost], and is logged unless the thread has closed the session. Then [#fence] and the last
///   [#unlock] throw a [LockLostException].
/// - The thread's next acquisition throws one too, unless an exception or [#isHeldByCurrentThread]
///   has told it of the loss. Once it is told, it locks anew, whether or not it has unlocked.
///
/// The methods that acquire the lock throw a `sampo.client.ClientException` if the session or the
/// client is closed, and a `sampo.etcd.EtcdException` if the members reject the request, for
/// example for a missing permission.
///
/// A lock whose thread has ended stays taken until its session is closed. Each acquisition writes
/// two revisions, and so does a timed wait that fails in the queue.
public interface FencedLock extends Lock {

  /// Waits for the lock without a time limit, also while no member responds. An interrupt does not
  /// end the wait, and stays set.
  @Override
  void lock();

  /// As [#lock], until the thread is interrupted.
  @Override
  void lockInterruptibly() throws InterruptedException;

  /// Gets the lock if it is free, which takes a request, and writes nothing otherwise. If no member
  /// responds within the timeout of the client, it throws the failure of that request.
  ///
  /// @return false if another thread has the lock or waits for it
  @Override
  boolean tryLock();

  /// Waits for other owners for at most this time, and ends within a twentieth more.
  ///
  /// A free lock is granted however short the time is. So unless all members are unreachable, the
  /// call waits `sampo.client.knock-timeout` (1 s) for their response; and the timeout of the
  /// client until the first session has opened. `sampo.client.strict-lock-timeout` turns that off.
  /// Without a response, it throws as [#tryLock()] does. In a burst of the client's own lock calls,
  /// it waits for its response as long as the others get theirs.
  ///
  /// After two of its waits for one owner have failed, a thread stays outside the queue until that
  /// owner has gone, unless it asks for more time. So polling writes nothing, but later callers can
  /// pass the thread.
  ///
  /// @return false if, by the last response of a member, another thread has the lock or waits for
  ///   it; or if the time was spent behind other requests of the client
  @Override
  boolean tryLock(long time, TimeUnit unit) throws InterruptedException;

  /// Undoes one acquisition. The last one blocks until the lock is free, for less than the timeout
  /// of the client; after that the client goes on trying. It also does so, with a warning, if the
  /// members reject the release.
  ///
  /// @throws LockLostException from the last one, if the lock was lost
  /// @throws IllegalMonitorStateException if this thread has not acquired the lock
  @Override
  void unlock();

  /// Whether this thread has acquired the lock, and has not lost it. It sends no request.
  boolean isHeldByCurrentThread();

  /// The key and the fencing token of this thread. They stay the same when it locks again.
  ///
  /// @throws LockLostException if the lock is lost
  /// @throws IllegalMonitorStateException if this thread has not acquired the lock
  Fence fence();

  /// Completes when this thread loses the lock, and never if it unlocks before. It never fails.
  ///
  /// @throws IllegalMonitorStateException if this thread has not acquired the lock
  CompletionStage<Void> lost();

  /// This lock has no conditions.
  ///
  /// @throws UnsupportedOperationException always
  @Override
  Condition newCondition();
}
