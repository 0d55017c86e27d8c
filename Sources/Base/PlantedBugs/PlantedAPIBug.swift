/// Mistakes that are easy to make in a watch cache, one switch each. The checker of API histories must find them in
/// the cluster simulator.
public enum PlantedCacheBug: String, CaseIterable, ClusterBugSwitch {
  /// A consistent list is served from the cache without waiting for the store's revision.
  case skipsRevisionWait = "cache-skips-revision-wait"
  /// A live watcher misses the first change of a batch of several.
  case dropsEvent = "cache-drops-event"
  /// A watch that resumes at a resourceVersion gets the event of that resourceVersion again.
  case repeatsEvent = "cache-repeats-event"
  /// A later page of a list is read from the newest state, and carries the revision of the first.
  case pagesFromLaterState = "cache-pages-from-later-state"
}

/// Mistakes in the API server's client of the store. A real API server of a debug build takes one from
/// `TERN_PLANTED_BUG`, and the checker must find it in the history of its clients.
public enum PlantedStoreClientBug: String, CaseIterable, ClusterBugSwitch {
  /// A watch of the store resumes one revision late on a new stream.
  case watchResumesLate = "watch-resumes-late"
  /// A watch of the store resumes one revision early on a new stream, and the cache takes the change again.
  case watchResumesEarly = "watch-resumes-early"
  /// A write whose response was lost is sent again, and the second response is taken for its outcome.
  case repeatsLostWrite = "repeats-lost-write"
}

/// Mistakes in finding out what became of a lost write. The checker of API histories must find them in the cluster
/// simulator.
public enum PlantedWriteBug: String, CaseIterable, ClusterBugSwitch {
  /// A lost update counts as applied if the store has its bytes, which another client may have written.
  case claimsEqualWrite = "write-claims-equal-write"
  /// A lost creation is not voided, so it can apply after its client was told that it had not.
  case creationIgnoresEpoch = "creation-ignores-epoch"
}
