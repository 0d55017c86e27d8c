internal import Keyspace
package import NIOCore
internal import PlantedBugs

/// Waiting for work of the checkpointer. It is rare and takes milliseconds at least, so the store is polled.
extension ServingMember {
  /// For a member without a checkpointer, which does the work on the calling thread.
  package func checkpointNow() {
    _ = try? keyspace.store.checkpoint()
    while (try? keyspace.store.compactStep(maxRevisions: 512)) == true {}
  }

  /// Completes once the last checkpoint, which is what a snapshot copies, holds every write that any member
  /// had acknowledged before this call. `timeout` limits the wait for a quorum.
  package func prepareSnapshot(
    timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Void, RequestError>) -> Void
  ) {
    confirmRead(timeout: timeout, on: eventLoop) { [self] confirmed in
      guard case .success = confirmed, !Planted.has(.snapshotSkipsCheckpoint) else {
        return completion(confirmed)
      }
      let store = keyspace.store
      let index = store.position.appliedIndex
      checkpointNow()
      poll(on: eventLoop, until: eventLoop.now + .seconds(60), completion) {
        store.checkpointPosition.appliedIndex >= index
      }
    }
  }

  /// Completes once everything that this member has applied is checkpointed, and the versions that its
  /// compactions made unreadable are gone from the file. It needs no quorum.
  package func awaitCompaction(
    timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Void, RequestError>) -> Void
  ) {
    let store = keyspace.store
    let position = store.position
    checkpointNow()
    let deadline = eventLoop.now + timeout
    eventLoop.execute {
      poll(on: eventLoop, until: deadline, completion) {
        store.checkpointPosition.appliedIndex >= position.appliedIndex
          && store.hasFinishedCompaction(at: position.compactRevision)
      }
    }
  }
}

private func poll(
  on eventLoop: any EventLoop, until deadline: NIODeadline,
  _ completion: @escaping @Sendable (Result<Void, RequestError>) -> Void,
  isDone: @escaping @Sendable () -> Bool
) {
  if isDone() { return completion(.success(())) }
  guard eventLoop.now < deadline else { return completion(.failure(.timedOut)) }
  eventLoop.scheduleTask(in: .milliseconds(5)) {
    poll(on: eventLoop, until: deadline, completion, isDone: isDone)
  }
}
