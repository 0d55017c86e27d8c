internal import KubeStorage
internal import Synchronization

/// Serves a resuming watcher the `EvictedChanges` from the store's history.
extension StoreCache {
  /// Advances a subscriber that is behind the window by one bounded step, or fails it.
  ///
  /// The replays of a namespace run one at a time, so its watchers can neither flood the store nor delay those of
  /// another namespace.
  func replay(to subscriber: Subscriber, after start: Int64) async {
    let selection = subscriber.selection
    let (oldest, end, partition, isConcerned) = state.withLock { state in
      let evicted = state.window.evicted
      return (
        state.window.floor(resuming: selection), state.window.floor, evicted.partition(of: selection.prefix),
        evicted.mayConcern(selection.prefix, after: start)
      )
    }
    // Another watcher may have extended the window meanwhile.
    guard start < end else { return }
    guard subscriber.isResuming, start >= oldest else { return subscriber.fail(.tooSlow) }
    guard isConcerned else { return subscriber.replay([], upTo: end) }
    let task = history.withLock { history in
      let task = Task.detached(executorPreference: runtime.executor) {
        [before = history.replays[partition]] in
        await before?.value
        if !subscriber.hasEnded { await self.replayFromStore(to: subscriber, after: start, upTo: end) }
      }
      history.replays[partition] = task
      return task
    }
    await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      subscriber.cancel()
    }
    history.withLock { if $0.replays[partition] == task { $0.replays[partition] = nil } }
  }

  private func replayFromStore(to subscriber: Subscriber, after start: Int64, upTo end: Int64) async {
    let selection = subscriber.selection
    do throws(StoreFailure) {
      let (found, reached) = try await storedChanges(selection.prefix, after: start, upTo: end)
      var versions: [[UInt8]: CachedObject] = [:]
      var events: [CacheEvent] = []
      var (bytes, last) = (0, start)
      for change in found where selection.contains(change.object.key) {
        let (key, revision) = (change.object.key, change.object.modRevision)
        // Previous versions count too: a deletion is small, but its event is not.
        if bytes > limits.windowBytes / 2, revision > last { return subscriber.replay(events, upTo: last) }
        last = revision
        let object = change.kind == .put ? CachedObject(change.object, reader) : nil
        var previous = exchange(&versions[key], with: object)
        if previous == nil, object?.createRevision != revision {
          // Without a selector, an update's event depends only on the existence of a previous version.
          previous = selection.isByKey && object != nil ? object : try await objects([key], at: start)[key]
          if previous !== object { bytes += previous?.valueCount ?? 0 }
        }
        bytes += object?.valueCount ?? 0
        let seen = selection.event(of: Change(revision: revision, object: object, previous: previous))
        if let seen { events.append(seen) }
      }
      subscriber.replay(events, upTo: reached)
    } catch .compacted(let oldest) {
      subscriber.expire(oldest: oldest)
    } catch .refused(let reason) {
      subscriber.fail(.store(.refused(reason)))
    } catch {
      // This ends the watch without an error event, so its client resumes and does not list.
      subscriber.fail(.tooSlow)
    }
  }
}
