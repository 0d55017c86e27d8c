internal import KubeHelpers
internal import KubeObject

extension ReconcilePacer {
  /// A pass that writes many pods costs little for each of them, so the next one may follow at once.
  mutating func recordPass(of key: ObjectKey, reads: Int, writes: Int, at uptime: Duration) {
    if writes < 100 { record(key, objectCount: reads, at: uptime) }
  }
}
