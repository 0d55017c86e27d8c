import StoreConfiguration

/// Decides from samples of the keyspace's size when a defragmentation is worth its writes.
struct DefragmentationNeed {
  private let configuration: DefragmentationConfiguration
  private var wastefulSince: Duration?

  init(_ configuration: DefragmentationConfiguration) {
    self.configuration = configuration
  }

  var sampleInterval: Duration { min(configuration.delay / 4, .seconds(30)) }

  mutating func isDue(at now: Duration, fileBytes: Int, usedBytes: Int) -> Bool {
    let isWasteful = fileBytes - usedBytes >= max(configuration.minFreeBytes, usedBytes)
    wastefulSince = isWasteful ? wastefulSince ?? now : nil
    return wastefulSince.map { now - $0 >= configuration.delay } ?? false
  }

  /// Starts the delay again, so that an attempt that failed is not repeated at once.
  mutating func attempted() { wastefulSince = nil }
}
