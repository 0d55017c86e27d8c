/// Mistakes between the store and the clients of the Kubernetes API, one switch each. The checker of API histories
/// must find them in the cluster simulator.
public enum PlantedAPIBug: String, CaseIterable, ClusterBugSwitch {
  // The watch cache.
  /// A consistent list is served from the cache without waiting for the store's revision.
  case cacheSkipsRevisionWait = "cache-skips-revision-wait"
  /// A watcher that has caught up from the event window misses the first change of a batch of several.
  case cacheDropsEvent = "cache-drops-event"
  /// A watch that resumes at a resourceVersion gets the event of that resourceVersion again.
  case cacheRepeatsEvent = "cache-repeats-event"
  /// A later page of a list is read from the newest state, and carries the revision of the first.
  case cachePagesFromLaterState = "cache-pages-from-later-state"

  // The store's client.
  /// A watch of the store resumes one revision late on a new stream.
  case storeWatchResumesLate = "store-watch-resumes-late"
  /// A watch of the store resumes one revision early on a new stream, and the cache takes the change again.
  case storeWatchResumesEarly = "store-watch-resumes-early"
  /// A write whose response was lost is sent again, and the second response is taken for its outcome.
  case repeatsLostWrite = "repeats-lost-write"
  /// One change of the store is attributed to every lost write that has its bytes.
  case sharesChangeAmongLostWrites = "shares-change-among-lost-writes"
}
