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
/// - A thread **loses** the lock when its session ends or its key is deleted. That completes
///   [#lost], and is logged unless the application has closed the session. Then [#fence], each
///   further acquisition and the last [#unlock] throw a [LockLostException]. After that `unlock`,
///   the thread can lock again.
///
/// The methods that acquire the lock throw a `sampo.client.ClientException` if the session or the
/// client is closed, and a `sampo.etcd.EtcdException` if the members reject the request, for
/// example for a missing permission.
public interface FencedLock extends Lock {

  /// Waits for the lock without a time limit, also while no member responds. An interrupt does not
  /// end the wait, and stays set.
  @Override
  void lock();

  /// As [#lock], until the thread is interrupted.
  @Override
  void lockInterruptibly() throws InterruptedException;

  /// Gets the lock if it is free, which takes a request. If no member responds within the timeout
  /// of the client, it throws the failure of that request.
  ///
  /// @return false if another thread has the lock or waits for it
  @Override
  boolean tryLock();

  /// Waits for other owners for at most this time. A free lock is granted however short the time
  /// is.
  ///
  /// While no member responds, it retries until the timeout of the client is over too (or, with
  /// `sampo.client.strict-lock-timeout`, only this time), and then throws as [#tryLock()] does.
  ///
  /// @return false if, by the last response of a member, another thread has the lock or waits for
  ///   it
  @Override
  boolean tryLock(long time, TimeUnit unit) throws InterruptedException;

  /// Undoes one acquisition. The last one blocks until the lock is free, at most for the timeout of
  /// the client; after that the client goes on trying.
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
